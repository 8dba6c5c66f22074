/**
 * Chooses the command in the row `Next` of a run's summary, such as the one that checks a fix or that runs
 * the remaining tests.
 */

import { asTyped } from '../../conformance/driver/as-typed.ts';
import type { Report } from '../../conformance/judging/report.ts';
import { selectingFlags } from '../../conformance/judging/verdict/assessment.ts';
import { isSkipped } from '../../conformance/judging/verdict/first-tests.ts';
import { openProblemsOf } from '../../conformance/judging/verdict/problems/problems.ts';
import type { Entry } from '../../conformance/reports/entry.ts';
import { notRunNotice } from '../../conformance/reports/not-run.ts';
import {
  repeatCommand,
  repeatFolder,
  runCommand,
  withoutFlags,
} from '../../conformance/runner/command-line.ts';

/** Exit codes of `ktck run`. */
const [failed, undecided, knownFailureGone] = [1, 2, 3];

/**
 * Appends the purpose to a command as a comment that a shell ignores, so that the whole line can be pasted.
 */
const line = (command: string, purpose: string): string => `${command}  # ${purpose}`;

/** The flags that `--continue` does not need, because the report has the selection that they have made. */
const selecting = ['--budget', '--select', '--skip', '--rerun-failed', '--continue'];

/**
 * Returns the most useful command after this run. `failures` are the entries of the report (its causes of
 * failures) that have decided its exit code, and `folder` has its report.
 */
export function nextCommand(report: Report, failures: readonly Entry[], folder: string): string | undefined {
  const { header, summary } = report;
  const { argv, shard, npmStart } = header.invocation;
  const verify = summary.exitCode === failed && failures.find(({ command }) => command)?.command;
  const withSubjectFile = notRunNotice(summary, header.subject)?.command;
  const staleBaseline = summary.exitCode === knownFailureGone && header.baseline?.path;

  const isRepeatable = argv[0] === 'run' && shard === undefined && !npmStart;
  const isUnfinished = summary.leftOut !== undefined || summary.notRun !== undefined;
  const isUndecided = summary.exitCode === undecided && failures.length > 0;
  const commands = [
    withSubjectFile && line(withSubjectFile, 'lets ktck start the broker again'),
    verify && line(verify, 'checks your fix'),
    staleBaseline &&
      line(
        runCommand(['baseline', 'prune', folder, '--baseline', staleBaseline]),
        'removes the fixed failures',
      ),
    isRepeatable &&
      (isUnfinished || isUndecided) &&
      line(
        runCommand([...withoutFlags(argv, selecting), '--continue', folder]),
        isUnfinished ? 'runs the rest' : 'repeats the undecided tests',
      ),
    summary.exitCode === undecided && !isUnfinished && failures.length === 0 && afterGap(report),
    summary.exitCode === 0 && npmStart && line(asTyped('ktck run tcp:127.0.0.1:9092'), 'tests your broker'),
    summary.exitCode === 0 && isRepeatable && !isUnfinished && afterPass(report),
  ];
  return commands.find((command): command is string => !!command);
}

/**
 * Proposes the command for a run that is undecided only because a part of a test did not run or could not be
 * decided. The report has no entry for that.
 */
function afterGap({ header, cases }: Report): string | undefined {
  const { argv } = header.invocation;
  const open = cases.find((result) => openProblemsOf(result).some(({ kind }) => kind !== 'fixed'));
  if (open === undefined) return undefined;

  const { requirement } = openProblemsOf(open).find(({ kind }) => kind === 'wrong-answer') ?? {};
  if (requirement === undefined || argv[0] !== 'run')
    return line(repeatCommand(open.repro.command, argv), 'repeats the undecided test');
  const rest = withoutFlags(withoutSelection(argv), ['--shard', '--out']);
  return line(
    runCommand([...rest, '--req', requirement, '--out', repeatFolder]),
    'decides the open requirement',
  );
}

/** Removes the flags that limit a run to some of its tests. */
const withoutSelection = (argv: readonly string[]): string[] =>
  withoutFlags(
    argv.filter((word) => word !== '--quick'),
    [...selecting, '--req', '--level'],
  );

/** Proposes the run that tests more than this complete one: the quick tests, all tests, or another seed. */
function afterPass(report: Report): string | undefined {
  const { argv, seed, quick } = report.header.invocation;
  if (report.cases.every(isSkipped)) return undefined;

  const whole = withoutSelection(argv);
  const isSelection = selectingFlags(report).some((flag) => flag !== '--quick');
  if (isSelection && report.cases.every(({ surface }) => surface === 'wire'))
    return line(runCommand([...whole, '--quick']), 'runs the quick tests');
  if (isSelection || quick) return line(runCommand(whole), 'runs all tests');
  if (!report.cases.some(({ isDrawn }) => isDrawn)) return undefined;
  return line(
    runCommand([...withoutFlags(whole, ['--seed']), '--seed', `${seed + 1}`]),
    'tries other random inputs',
  );
}
