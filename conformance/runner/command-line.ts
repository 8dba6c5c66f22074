/**
 * Builds the commands that a report offers, such as the one that repeats a case, from the arguments of its
 * run.
 */
import { quoted } from '../../spec/protocol/shell-word.ts';
import { asTyped } from '../driver/as-typed.ts';
import { publicAddress } from '../driver/security/public-address.ts';

/** Returns the command line with these arguments, as the user would type it. */
export const runCommand = (argv: readonly string[]): string => asTyped(`ktck ${argv.map(quoted).join(' ')}`);

/** Removes these flags and their values from the arguments, as `--flag value` and as `--flag=value`. */
export const withoutFlags = (argv: readonly string[], flags: readonly string[]): string[] =>
  argv.filter((word, at) => !flags.includes(word.split('=')[0]!) && !flags.includes(argv[at - 1] ?? ''));

/** Returns the command of a run for readers who lack the report from which it took its selection and seed. */
export function wholeRunCommand(
  invocation: Readonly<
    Record<'argv' | 'select' | 'skip', readonly string[]> & {
      seed: number;
      quick?: boolean;
      npmStart?: { hasAllCases: boolean };
    }
  >,
): string {
  const { argv, select, skip, seed, quick, npmStart } = invocation;
  if (npmStart) return npmStart.hasAllCases ? 'npm start -- --all' : 'npm start';
  const own = withoutFlags(argv, ['--continue', '--rerun-failed']);
  if (own.length === argv.length) return runCommand(argv);
  return runCommand([
    ...withoutFlags(own, ['--budget', '--select', '--skip', '--seed']),
    ...(quick && !own.includes('--quick') ? ['--quick'] : []),
    ...select.flatMap((pattern) => ['--select', pattern]),
    ...skip.flatMap((pattern) => ['--skip', pattern]),
    `--seed=${seed}`,
  ]);
}

/** Flags of a run that decide whether a single case can run at all. */
const carried = [
  '--adapter',
  '--subject',
  '--cases',
  '--command-config',
  '--connect-to',
  '--allow-remote',
  '--timeout-scale',
  '--derived-from',
  '--max-wait',
];

/** The commands in which these flags mean the same. */
const carrying = ['run', 'fuzz', 'smoke', 'verify'];

/** The folder to which a repeated test writes its report, so that the report of the whole run stays. */
export const repeatFolder = '.ktck/repeat';

/** Returns the command that repeats one test of a run, from `repro.command` of its result. */
export function repeatCommand(command: string, argv: readonly string[]): string {
  // The test of a known bug may be one that `ktck run` cannot select.
  if (argv[0] === 'repro' && argv.some((word) => /^FAULT-\d+$/i.test(word))) return runCommand(argv);

  const flags = carrying.includes(argv[0] ?? '') ? carriedFlags(argv) : [];
  return asTyped([command, ...flags.map(quoted), '--out', repeatFolder].join(' '));
}

const longestName = 100;

/** Returns the folder to which a run without `--out` writes its report. */
export const defaultFolder = (address: string): string =>
  `.ktck/${publicAddress(address)
    .replace(/[^A-Za-z0-9.-]+/g, '-')
    .slice(0, longestName)}`;

/**
 * Returns the command that checks one entry of a report again, or all, without the words that it assumes
 * anyway. Returns `undefined` if the run names no report folder, or its command is not in `carrying`.
 */
export function verifyCommandOf(
  entry: string | undefined,
  address = '',
  { argv = [], out }: { readonly argv?: readonly string[]; readonly out?: string } = {},
): string | undefined {
  if (out === undefined || !carrying.includes(argv[0] ?? '')) return undefined;
  const isInAddress = (flag: string): boolean => flag === '--subject' && address.startsWith('file:');
  const words = [
    ...(address === 'file:ktck.subject.yaml' ? [] : [address]),
    ...carriedFlags(
      argv,
      [...carried, '--cluster'].filter((flag) => !isInAddress(flag)),
    ),
    ...argv.filter((word) => word === '--allow-crash'),
    ...(out === defaultFolder(address) ? [] : ['--report', out]),
  ];
  return runCommand(['verify', ...(entry ? [entry] : []), ...words]);
}

/** Picks these flags and their values from the arguments, as `--flag value` and as `--flag=value`. */
export const carriedFlags = (argv: readonly string[], flags: readonly string[] = carried): string[] =>
  argv.flatMap((word, i) => {
    if (flags.includes(word)) return [word, argv[i + 1] ?? ''];
    return flags.some((flag) => word.startsWith(`${flag}=`)) ? [word] : [];
  });
