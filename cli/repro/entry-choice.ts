/**
 * Finds the test, the seed and the subject with which a command such as `ktck repro 7` repeats an entry of a
 * report: one numbered cause of failures.
 *
 * Errors  `CommandError` 64 for an entry that has no test, or whose case is not loaded.
 */
import type { Command } from 'commander';
import { isOwnCase } from '../../conformance/case.ts';
import { testsToRepeat } from '../../conformance/judging/result.ts';
import { patternOfCell } from '../../conformance/reports/client-cells.ts';
import { carriedFlags } from '../../conformance/runner/command-line.ts';
import { CommandError, exitCodes } from '../exit.ts';
import { entriesIn, entryAt } from '../run/numbered-entries.ts';
import type { ReproChoice } from '../run/repro-choice.ts';

export interface EntryChoice extends ReproChoice {
  /** The subject of the report. */
  readonly address: string;
  /** The arguments of the run that has written the report. */
  readonly argv: readonly string[];
}

/** Chooses the test that shows an entry most quickly, with the seed and the claims of its report. */
export function entryChoice(
  number: number,
  { report, cases }: { report?: string; cases: readonly string[] },
): EntryChoice {
  const entries = entriesIn(report);
  const { sample, cells, title, hint = '' } = entryAt(number, entries);
  // An entry has a sample of its failed tests, or else cells of the table of client libraries.
  const select = sample ? testsToRepeat(sample.result) : cells.slice(0, 1).map(patternOfCell);
  if (select.length === 0)
    throw new CommandError(
      exitCodes.usage,
      `Entry ${number} has no test to repeat: ${title}. ${hint}`.trim(),
    );
  if (select.some(isOwnCase) && cases.length === 0)
    throw new CommandError(
      exitCodes.usage,
      `Entry ${number} is from your case ${select[0]}: add --cases FILE.`,
    );

  const { subject, invocation } = entries.header;
  return {
    select,
    seed: invocation.seed,
    profiles: subject.claims.profiles,
    release: subject.claims.release,
    debugged: sample?.requirement ? [sample.requirement] : [],
    note: `Repeating entry ${number} of ${entries.folder}`,
    address: subject.address,
    argv: invocation.argv,
  };
}

/**
 * The flags that reach a subject. `--allow-remote` is not among them, because only the user can allow that.
 */
const subjectFlags = [
  '--adapter',
  '--subject',
  '--command-config',
  '--connect-to',
  '--cluster',
  '--timeout-scale',
  '--derived-from',
  '--max-wait',
];

/** Gives a command those flags of an earlier run that its subject needs, unless the user has typed them. */
export function adoptFlags(command: Command, argv: readonly string[]): void {
  const typed = command.options.filter(
    (each) => command.getOptionValueSource(each.attributeName()) === 'cli',
  );
  const wanted = subjectFlags.filter((flag) => !typed.some(({ long }) => long === flag));
  command.parseOptions([...carriedFlags(argv, wanted), ...argv.filter((word) => word === '--allow-crash')]);
}
