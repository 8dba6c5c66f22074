/** Performs `ktck run`. It is apart from the definition of the command, whose help needs no runner. */
import { digest } from '../../conformance/driver/chance.ts';
import { comparisonText } from '../../conformance/reports/baseline/comparison-text.ts';
import { EarlyFailures } from '../../conformance/reports/early-failures.ts';
import { failedCases } from '../../conformance/reports/open-entries.ts';
import { Progress } from '../../conformance/reports/progress.ts';
import { standardScreen } from '../../conformance/reports/terminal.ts';
import { canonical } from '../../conformance/runner/canonical.ts';
import { durationsOf } from '../../conformance/runner/durations.ts';
import type { Selection } from '../../conformance/runner/selection.ts';
import { summarise } from '../../conformance/runner/summary.ts';
import { readBaseline } from '../io/baseline-file.ts';
import { readReport, readReportSoFar } from '../io/read-report.ts';
import { prepareTargets, resultScreen, writeTargets } from '../io/write-formats.ts';
import { type Choice, chosenAdapter, type Described } from '../subjects/chosen-adapter.ts';
import { isClientAddress } from '../subjects/client-address.ts';
import { requireOwnCasesOf } from '../subjects/own-case-kinds.ts';
import { choiceOf } from '../subjects/subject-flags.ts';
import { keepOpenFailures, settleOpenFailures } from './open-failures.ts';
import { endingText } from './run-ending.ts';
import { type RunFlags, refuseUnused } from './run-flags.ts';
import { type RunRequest, runSubject } from './run-subject.ts';
import { selectionOf } from './selection-flags.ts';
import { whileInterruptible } from './stop-signal.ts';

/** Runs the subject that the flags name, prints the ending, and sets the exit code. */
export async function runAction(named: string | undefined, flags: RunFlags): Promise<void> {
  const screen = resultScreen(flags.format);
  const {
    cases: _cases,
    level: _level,
    req: _req,
    select: _select,
    skip: _skip,
    profile,
    subject,
    format,
    baseline,
    durations,
    rerunFailed,
    continue: continued,
    adapter: file,
    commandConfig,
    connectTo,
    verbose,
    ...rest
  } = flags;
  const isClient = isClientAddress(named);
  refuseUnused(flags, isClient);
  if (isClient) requireOwnCasesOf('clients');
  else requireOwnCasesOf('brokers', 'libraries');
  const choice: Choice = isClient
    ? { address: named }
    : choiceOf(named, {
        ...(file && { adapter: file }),
        ...(subject && { subject }),
        ...(commandConfig !== undefined && { commandConfig }),
        connectTo,
      });
  const described = choice.described?.file;
  const claims = described?.claims;
  const known = baseline === undefined ? undefined : { path: baseline, baseline: readBaseline(baseline) };
  const chosen = isClient || named?.startsWith('dir:') ? { address: named! } : await chosenAdapter(choice);
  prepareTargets(format);
  const earlier = rerunFailed === undefined ? undefined : readReport(rerunFailed);
  const select = earlier ? failedCases(earlier) : flags.select;
  const selection = selectionOf({ ...flags, select });
  if (earlier && select.length === 0) {
    screen.write(`No case failed in ${rerunFailed}: nothing has to run again.\n`);
    // Unlike a selection that tests nothing, this is a pass.
    const { exitReason: _, ...empty } = summarise([], [], false);
    writeTargets(format, { ...earlier, cases: [], summary: { ...empty, exitCode: 0 } });
    return;
  }
  const progress = new Progress(standardScreen(), { verbose });
  const early = new EarlyFailures(screen, progress);
  const request: RunRequest = {
    ...chosen,
    selection,
    ...(earlier ? { seed: earlier.header.invocation.seed } : {}),
    ...(claims?.profiles ? { profiles: claims.profiles } : {}),
    ...(claims?.features ? { features: claims.features } : {}),
    ...(claims?.release ? { release: claims.release } : {}),
    ...(described ? { name: described.name, version: described.version } : {}),
    ...(choice.described && { subjectFile: fileFacts(choice.described) }),
    ...(profile ? { profiles: profile } : {}),
    ...(known ? { known } : {}),
    ...(durations ? { durations: durationsOf(readReport(durations)) } : {}),
    ...rest,
    progress,
    early,
    argv: process.argv.slice(2),
  };
  keepOpenFailures(request);
  const outcome = await whileInterruptible(
    async (signal) =>
      await (continued === undefined
        ? runSubject({ ...request, signal })
        : (await import('./continued-run.ts')).continuedRun(
            { ...request, signal, selection: { ...selection, ...selectionIn(continued) } },
            continued,
          )),
  );
  if (outcome.report) writeTargets(format, outcome.report);
  screen.write(
    endingText(outcome, screen, {
      comparison: outcome.report && comparisonText(outcome.report),
      earlier: settleOpenFailures(outcome),
      verbose,
    }),
  );
  process.exitCode = outcome.exitCode;
  // Cases that were running may wait for minutes.
  if (outcome.report?.footer.complete === false) process.exit();
}

/** Identifies a subject file by its path and a digest. Comments and layout do not count. */
const fileFacts = ({ path, file }: Described): NonNullable<RunRequest['subjectFile']> => ({
  path,
  sha256: digest(canonical(file)),
});

/** Reads the patterns of `--select` and `--skip` with which a report was made. */
function selectionIn(report: string): Pick<Selection, 'select' | 'skip'> {
  const { select, skip } = readReportSoFar(report).header.invocation;
  return { select, skip };
}
