/**
 * Runs the code of a case once, and returns its *trace*: the checks that it has made, and how it has ended.
 *
 * A failed check does not always mean that the broker violates its requirement. A node may have crashed, or
 * the broker may ignore a topic setting that the case relies on. So after a case has gone wrong, this file
 * asks the cluster for such causes, and notes them in the trace. Then it deletes the topics of the case.
 */
import type { Transcript, TranscriptFrame } from '../../driver/client/transcript.ts';
import { removeSecurityChanges } from '../../driver/security/remove-security-changes.ts';
import { type Learnt, Preconditions } from '../../driver/topics/preconditions.ts';
import type { EndedWait } from '../../driver/waits.ts';
import type { Trace } from '../../judging/verdict/attempt.ts';
import { withExit } from '../../judging/verdict/crashes.ts';
import { withUnmetPrecondition } from '../../judging/verdict/preconditions.ts';
import { crashEnding, outcomeOf } from './case-outcome.ts';
import { CaseRun, type Execution } from './case-run.ts';
import { CutOff, cutOffEnding } from './cut-off.ts';
import { lastingError } from './lasting-error.ts';
import { deleteTestTopics } from './topic-deletion.ts';
import { unmetPreconditionsOf } from './unmet-preconditions.ts';

/** The trace of a case, and the transcript of its requests and responses. */
export interface Executed {
  readonly trace: Trace;
  /**
   * The position in the transcript at which each observation was made, in the order of `trace.observations`.
   */
  readonly positions: readonly number[];
  readonly frames: readonly TranscriptFrame[];
  readonly transcript: Transcript;
  readonly leftovers: readonly string[];
  readonly waits?: readonly EndedWait[];
  /** What the case was waiting for when it was ended. */
  readonly awaited?: string | undefined;
  /** A wait was shortened, and the case must run again. */
  readonly needsFullWaits?: boolean;
  /** The steps that lead to each failure of a generated case. */
  readonly scenarios?: readonly { readonly model: string }[];
}

/**
 * Runs the case, and again if it has found another way to set up its topics (driver/topics/preconditions.ts).
 * An exception of the case becomes part of the trace.
 */
export async function execute(execution: Execution): Promise<Executed> {
  const { session } = execution;
  const leftovers: string[] = [];
  let next = execution;
  let known: Learnt | undefined;
  // Each new start has learnt what the subject lacks, or where it has placed the replicas of a topic, so
  // there are few.
  for (;;) {
    const preconditions = new Preconditions(session.learnt, known);
    const executed = await executeOnce(next, preconditions);
    leftovers.push(...executed.leftovers);
    if (!preconditions.again) return { ...executed, leftovers };

    // With `roles` the nodes are ordered as the subject has placed the replicas. Otherwise the topics are
    // new.
    const { roles } = preconditions.again;
    const nodes = roles?.nodes.map((id) => session.nodes.find((node) => node.id === id)!) ?? session.nodes;
    next = {
      ...next,
      session: { ...session, nodes, roles },
      prefix: roles ? next.prefix : `${next.prefix}b-`,
    };
    known = preconditions.learnt;
  }
}

/**
 * Runs the case once, excuses the checks of unmet preconditions, and cleans up. It clears
 * `preconditions.again` if the case may not start again. The hooks that check the data or hold the cluster
 * run only if no new start follows.
 */
async function executeOnce(execution: Execution, preconditions: Preconditions): Promise<Executed> {
  const run = new CaseRun(execution, preconditions);
  const { caseSubject, client, transcript, session } = run;
  const traced = await runAndTrace(run);
  const seen = await withUnreadError(run, withExit(traced, execution.exitAfterSteps?.()));
  const awaited = client.waits.describeOpen?.();

  const { cutOff = new CutOff() } = execution;
  const unmet = await cutOff.limit(unmetPreconditionsOf(run, seen), [
    { label: 'outage', ending: cutOffEnding, mayBeDown: true },
  ]);
  const trace = unmet.reduce(withUnmetPrecondition, seen);

  if (!mayStartAgain(run, trace)) preconditions.again = undefined;
  if (preconditions.again?.roles) run.names.given.delete(preconditions.again.roles.topic);
  if (!preconditions.again) await cutOff.limit(callHooksAfterCase(run, trace), undefined);

  const mayBeDown = unmet.some((each) => each.mayBeDown) || (cutOff.isDue && caseSubject.hasDisturbed);
  const isDiscarded = mayBeDown && session.subject.capabilities.has('restart');
  const deletesTopics = execution.tidy && !caseSubject.isHalted && !isDiscarded;
  const created = deletesTopics ? [...run.names.given].filter((name) => client.hasCreated(name)) : [];
  return {
    trace,
    positions: run.positions,
    frames: transcript.frames,
    transcript,
    leftovers: await cutOff.limit(cleanUp(run, deletesTopics), created),
    scenarios: run.scenarios,
    waits: client.waits.ended,
    awaited,
    needsFullWaits: unmet.some((each) => each.needsFullWaits),
  };
}

/**
 * Runs the body of the case, and returns its trace with the ending, which may be a lasting error or a crash
 * that explains its failures.
 */
async function runAndTrace(run: CaseRun): Promise<Trace> {
  const { definition } = run.execution;
  const { waits } = run.client;
  const running = run.examples.runCase(() => definition.run(run.context));
  const outcome = await outcomeOf(running, run, () => run.conclude());
  run.examples.restoreDeadlines();
  if (outcome.ending?.kind === 'unexpected' && outcome.ending.requirement)
    waits.noteCheck(outcome.ending.requirement, false);

  // If a broker has ended, the missing responses in the examples of the case are no violations.
  const violations = outcome.ending?.kind === 'gone' ? [] : run.examples.violations;
  const earlierEndings = [...violations, ...run.failedRequests.values()].filter(
    (ending) => ending !== outcome.ending,
  );
  const seen = { ...run.trace, ...outcome, earlierEndings };

  const last = run.examples.endingAfterLastExchange(outcome.ending);
  const failure = lastingError(run, last) ?? (last && run.withFailedSetup(last));
  if (failure !== last) return { ...seen, ending: failure! };
  if (outcome.error || (outcome.ending && outcome.ending.kind !== 'stopped')) return seen;
  if (seen.observations.every(({ passed }) => passed))
    return waits.unchecked ? { ...seen, ending: waits.unchecked } : seen;
  // If the broker has ended, perhaps because of a case that ran at the same time, a failed check is reported
  // as a crash.
  const crash = definition.destructive ? undefined : await crashEnding(run);
  return crash ? { ...seen, ending: crash } : seen;
}

/**
 * Marks the failed checks that follow a request with a retriable error, which the case has taken to be still
 * waiting. To find that error it may first read the pending responses of a rebalance.
 */
async function withUnreadError(
  { client, transcript, execution, positions }: CaseRun,
  seen: Trace,
): Promise<Trace> {
  const hasGoneWrong = seen.ending !== undefined || seen.observations.some(({ passed }) => !passed);
  if (!hasGoneWrong || execution.definition.isDrawn) return seen;

  // An inconclusive case may still be running, and reading from its connections.
  const mayPoll = seen.ending?.kind !== 'inconclusive' && seen.ending?.kind !== 'gone';
  if (mayPoll) await client.pollRebalances().catch(() => undefined);
  if (!transcript.responses.unsettled) return seen;

  const { error: unsettledError, sent } = transcript.responses.unsettled;
  const observations = seen.observations.map((each, at) =>
    each.passed || positions[at]! <= sent.ordinal ? each : { ...each, unsettledError },
  );
  return { ...seen, observations, unsettledError };
}

/**
 * Calls the hooks `isHeldAfter` and `afterCase` while the case is halted: one that has exceeded its time
 * limit is still running, and must not disturb the cluster. On a held cluster it stays halted, and
 * `afterCase` is not called.
 */
async function callHooksAfterCase(
  { execution, caseSubject, names, client }: CaseRun,
  trace: Trace,
): Promise<void> {
  caseSubject.isHalted = true;
  if (await execution.debugging?.isHeldAfter(execution, trace)) return;
  await execution.afterCase?.(trace, names.given, client.preconditions.unmetSettings);
  caseSubject.isHalted = false;
}

/**
 * Whether the case may start again with another setup: that would hide no failure, and the cluster is whole.
 */
function mayStartAgain({ caseSubject, session, failedRequests }: CaseRun, { observations }: Trace): boolean {
  if (failedRequests.size > 0) return false;
  const mayBeCut = caseSubject.hasDisturbed && session.nodes.length > 1;
  return (
    !caseSubject.hasStoppedNode() && !mayBeCut && observations.every((each) => each.passed || each.excusedBy)
  );
}

/**
 * Undoes the case's changes of security, deletes its topics if asked to, and closes its client. Returns the
 * topics that could not be deleted.
 */
async function cleanUp(
  { session, client, names, caseSubject }: CaseRun,
  deletesTopics: boolean,
): Promise<string[]> {
  await removeSecurityChanges(session, client).catch(() => undefined);
  const leftovers = deletesTopics ? await deleteTestTopics(session, client, names.given) : [];
  await client.dispose().catch(() => undefined);
  caseSubject.close();
  return leftovers;
}
