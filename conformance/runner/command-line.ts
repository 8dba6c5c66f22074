/**
 * Commands as a reader can type them: `npm run ktck -- …` in a clone, `npx ktck …` where the package is installed.
 *
 * Shape   pure functions of the command line that started the run.
 */

/** A clone runs the sources, the package a bundle. */
const isClone = import.meta.url.endsWith('.ts');

/** `ktck …` with the words that start it here. */
export const asTyped = (command: string): string =>
  command.replace(/^ktck /, isClone ? 'npm run ktck -- ' : 'npx ktck ');

/** The command line of a whole run. */
export const runCommand = (argv: readonly string[]): string => asTyped(`ktck ${argv.map(quoted).join(' ')}`);

/** Flags of a run that decide whether a single case can run at all. */
const carried = [
  '--adapter',
  '--subject',
  '--cases',
  '--command-config',
  '--allow-remote',
  '--timeout-scale',
];

/** Where a repeated case writes its report, so that the report of the whole run stays. */
export const repeatFolder = '.ktck/repeat';

/** The command that repeats one case of a run, from `repro.command` of its result. */
export function repeatCommand(command: string, argv: readonly string[]): string {
  const flags = ['run', 'fuzz', 'smoke'].includes(argv[0] ?? '') ? carriedFlags(argv) : [];
  return asTyped([command, ...flags.map(quoted), '--out', repeatFolder].join(' '));
}

/** Both forms, `--flag value` and `--flag=value`. */
const carriedFlags = (argv: readonly string[]): string[] =>
  argv.flatMap((word, i) => {
    if (carried.includes(word)) return [word, argv[i + 1] ?? ''];
    return carried.some((flag) => word.startsWith(`${flag}=`)) ? [word] : [];
  });

/** A word as a shell reads it back. */
export const quoted = (word: string): string =>
  /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
