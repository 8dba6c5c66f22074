/**
 * Implements `ktck recheck`: a case may have been corrected since a report was written, and the broker may no
 * longer be at hand. So today's case runs against the recording that the report has kept of each attempt
 * (replay.ts), and is judged again. The outcome is a new result, or the reason why there can be none.
 */
import type { CaseDefinition } from '../../../case.ts';
import { isUndecided } from '../../../driver/gaps.ts';
import { rememberDefaults } from '../../../driver/topics/defaults.ts';
import { hasFailed, isGone } from '../../../judging/attempts.ts';
import { requirementIn } from '../../../judging/diagnosis/check-names.ts';
import { isViolation } from '../../../judging/diagnosis/checks.ts';
import type { Header } from '../../../judging/report.ts';
import { type CaseResult, type CheckResult, type Evidence, restartTest } from '../../../judging/result.ts';
import { withVerdict } from '../../../judging/verdict/change-result.ts';
import { isOfChecker, withDataChecks } from '../../../judging/verdict/data-checks.ts';
import { isVoid, resultOf } from '../../../judging/verdict/result-of.ts';
import { caseResult } from '../../case-result.ts';
import type { AxisValues } from '../../parameters.ts';
import { evidenceOf, type FrameStore } from '../evidence.ts';
import { type Executed, execute } from '../execute.ts';
import type { JudgedRun } from '../run-options.ts';
import { isOfTimeline } from '../timeline-evidence.ts';
import { judgeExecution, type OpenReference } from '../unusable-answers.ts';
import { recheckJournal } from './recheck-journal.ts';
import { BadRecording, Replay } from './replay.ts';

/** A stored result, with the header and the files of its report. */
export interface RecordedCase {
  readonly result: CaseResult;
  readonly header: Header;
  /** The stored bytes, by their path. */
  readonly frames: ReadonlyMap<string, Uint8Array>;
}

/** A recording answers at once, so only a case that waits for an answer that never came takes this long. */
const limitMs = 5_000;

/**
 * Judges each attempt of the case that has a recording, stores its evidence anew, and decides between them
 * again. If the attempt that the result shows cannot be judged, it returns the reason instead.
 */
export const recheck: typeof recheckAttempt = async (recorded, ...rest) => {
  const shown = await recheckAttempt(recorded, ...rest);
  if (typeof shown === 'string') return shown;

  const {
    reason: _reason,
    ending: _ending,
    exchange: _exchange,
    disturbance: _disturbance,
    knownFault: _knownBug,
    shownFaults: _shown,
    ...facts
  } = shown;
  const attempts = [withBlameOf(recorded.result, shown)];
  for (const attempt of recorded.result.otherAttempts ?? []) {
    const result = { ...facts, ...attempt };
    // An attempt that the run itself has ended stays as it is, because the recording does not say why.
    const again = isVoid(result) ? result : await recheckAttempt({ ...recorded, result }, ...rest);
    attempts.push(typeof again === 'string' ? result : withBlameOf(result, again));
  }

  const { readBack, faults, whyUnread, work } = recorded.result;
  const result = resultOf(attempts.sort((a, b) => a.attempt - b.attempt).map((own) => ({ own })));
  return {
    ...result,
    ...(readBack && { readBack }),
    ...(faults && { faults }),
    ...(whyUnread && { whyUnread }),
    ...(work && { work }),
  };
};

/**
 * Copies the ending of a crash, the marks of the checks and the disturbance from the recorded result to the
 * new one. The recording of one case shows neither which case has ended the subject, nor what the run has
 * observed beside it. If a crash was blamed on another case, or the case has not asked for the node that
 * ended, it returns the recorded result.
 */
function withBlameOf(recorded: CaseResult, again: CaseResult): CaseResult {
  const { ending, disturbance } = recorded;
  if (ending !== undefined && isGone(again))
    return ending.cause === 'neighbour' ? recorded : { ...again, ending };
  if (recorded.verdict === 'crash' && ending?.exit !== undefined) return recorded;

  const checks = again.checks.map((check): CheckResult => {
    const before = recorded.checks.find(({ checkId, req }) => checkId === check.checkId && req === check.req);
    if (before?.excusedBy === 'loss') return { ...check, verdict: before.verdict, excusedBy: 'loss' };
    return before?.isTransient ? { ...check, isTransient: true } : check;
  });
  return { ...again, checks, ...(disturbance && { disturbance }) };
}

/**
 * Replays one attempt from its recording and judges it anew. Returns its result, or the reason why there is
 * none.
 */
async function recheckAttempt(
  { result, header: ofRun, frames }: RecordedCase,
  definition: CaseDefinition | undefined,
  store: FrameStore,
  openReference?: OpenReference,
): Promise<CaseResult | string> {
  const header = headerOfCase(ofRun, result);
  if (result.surface !== 'wire') return 'only cases on brokers can be re-evaluated';
  if (result.caseId === restartTest) return 'a restart has no record';
  if (definition === undefined) return 'this version of ktck has no such case';
  const evidence = result.evidence.find(({ kind }) => kind === 'history');
  if (evidence === undefined) return hasRun(result) ? 'the report has no record of them' : 'they did not run';
  const recording = frames.get(evidence.path);
  if (recording === undefined) return 'a file of the evidence is missing';
  if (definition.isOpenEnded) return recheckJournal(result, recording, definition, header.subject.claims);

  try {
    // Only one case of a cluster asks for the defaults of its topics; the recording does not say which.
    const withDefaults = await replayed({ result, header }, definition, recording, true);
    const { replay, executed } =
      withDefaults.replay.missing === undefined
        ? withDefaults
        : await replayed({ result, header }, definition, recording, false);
    if (replay.missing !== undefined) return 'the case now sends something else';

    const { claims } = header.subject;
    const judged = {
      definition,
      axis: inOrder(result.axes, definition),
      claims,
      seed: header.invocation.seed,
    };
    const judgement = await judgeExecution(judged, executed, openReference);
    // The recording ends with the case, so the checks of the final read stay as they are.
    const dataChecks = result.checks.filter(isOfChecker);
    const own = replayedResult({ result, header }, definition, { executed, judgement }, [
      ...evidenceOf(executed, judgement, store, false),
      // The recording has neither times nor output.
      ...(judgement.verdict === result.verdict || dataChecks.some(isViolation)
        ? result.evidence.filter(isOfTimeline)
        : []),
      evidence,
    ]);

    const cause = result.ending?.cause;
    // The recording does not show what the runner has seen after the case either.
    if (cause === 'not-repeated' || (cause === 'not-read' && !hasFailed(own))) return result;
    const held = Object.entries(result.held ?? {}).filter(([name]) =>
      dataChecks.some(({ req }) => req === requirementIn(name)),
    );
    const again = {
      ...withDataChecks(own, dataChecks, Object.fromEntries(held), header.subject.derivedFrom?.basis),
      ...(result.shown && { shown: result.shown }),
    };
    return result.testedAs ? { ...again, testedAs: result.testedAs } : again;
  } catch (error) {
    if (error instanceof BadRecording) return 'the record cannot be read';
    throw error;
  }
}

/** Returns the header with the address, release and mode as which this result was tested. */
function headerOfCase(header: RecordedCase['header'], { testedAs }: CaseResult): RecordedCase['header'] {
  if (testedAs === undefined) return header;
  const { address, release, mode } = testedAs;
  const { subject } = header;
  return { ...header, subject: { ...subject, address, claims: { ...subject.claims, release, mode } } };
}

type Recorded = Pick<RecordedCase, 'result' | 'header'>;

/** Executes the case against its recording in place of a subject. */
async function replayed(
  { result, header }: Recorded,
  definition: CaseDefinition,
  recording: Uint8Array,
  knowsDefaults: boolean,
): Promise<{ replay: Replay; executed: Executed }> {
  const replay = new Replay(recording);
  const { prefix, defaults } = replay.facts;
  const session = replay.session(header.subject, header.subject.claims.release);
  if (knowsDefaults && defaults) rememberDefaults(session, defaults);
  const { seed } = header.invocation;
  const axis = inOrder(result.axes, definition);
  const { claims } = header.subject;
  return {
    replay,
    executed: await execute({ definition, axis, session, seed, claims, prefix, tidy: false, limitMs }),
  };
}

/** Builds the result of a replay, with the timing of the recorded attempt. */
function replayedResult(
  { result, header }: Recorded,
  definition: CaseDefinition,
  { executed, judgement }: Pick<JudgedRun, 'executed' | 'judgement'>,
  evidence: readonly Evidence[],
): CaseResult {
  const { subject, invocation } = header;
  const { claims } = subject;
  const { startedAt, durationMs, attempt } = result;
  const release = subject.derivedFrom?.release ?? subject.version;
  const hasBug = (result.knownFault ?? result.shownFaults) !== undefined;
  const isStated = subject.derivedFrom?.basis !== 'apis';
  const known = hasBug && isStated && { knownAs: `apache-kafka@${release}` };
  return caseResult({
    definition,
    axis: inOrder(result.axes, definition),
    judgement,
    evidence,
    timing: { startedAt, durationMs, attempt },
    counters: executed.trace.counters,
    run: {
      subject: { ...subject, ...known },
      recognisedAs: hasBug ? release : undefined,
      seed: invocation.seed,
      claims,
    },
  });
}

/**
 * Puts parameters into the order in which the case declares them. Reports sort them, but names of topics and
 * random numbers come from their order in the case.
 */
const inOrder = (axes: AxisValues, definition: CaseDefinition): AxisValues =>
  Object.fromEntries(
    Object.keys({ ...definition.axes, ...definition.optionalAxes }).flatMap((name) =>
      name in axes ? [[name, axes[name]!]] : [],
    ),
  );

const hasRun = ({ verdict, checks }: CaseResult): boolean =>
  checks.length > 0 || (verdict !== 'untestable' && verdict !== 'inapplicable');

/**
 * Returns what remains of a result that cannot be judged again. A pass becomes untestable, and loses its
 * checks. Any other result keeps what it has seen.
 */
export function notRechecked(result: CaseResult, reason: string): CaseResult {
  if (result.verdict !== 'pass' || result.gaps?.some(isUndecided)) return result;
  const text = `it cannot be judged from the stored evidence: ${reason}`;
  return withVerdict(result, 'untestable', { checks: [], reason: text });
}
