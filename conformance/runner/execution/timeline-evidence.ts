/**
 * A failure after a fault is hard to understand from one response. So the report also shows a timeline of the
 * faults, elections and writes that have led to it. This file chooses the failures that get one, and stores
 * each timeline with its picture and with the output of the nodes.
 */
import { consequenceOfObservation } from '../../driver/checks/consequences.ts';
import type { Observation } from '../../driver/checks/expectations.ts';
import { consequences } from '../../driver/checks/meaning.ts';
import { unreadableKey } from '../../judging/acknowledged/unreadable.ts';
import { checkedFrames } from '../../judging/diagnosis/checked-field.ts';
import { isCutShort } from '../../judging/diagnosis/checks.ts';
import { failedObservations, wrongResponse } from '../../judging/diagnosis/first-cause.ts';
import type { Evidence, Verdict } from '../../judging/result.ts';
import { harmKeyOf, type MarkedEvent } from '../../judging/timeline/account.ts';
import type { Suspicion } from '../../judging/timeline/focus.ts';
import { type Timeline, timelineOf } from '../../judging/timeline/timeline.ts';
import { type FrameStore, storeText } from './evidence.ts';
import { requestBeforeExit } from './request-before-exit.ts';
import type { JudgedRun } from './run-options.ts';

const withoutFailure: readonly Verdict[] = ['pass', 'inapplicable', 'untestable'];

/**
 * Builds and stores the timeline of a case, and returns it as evidence. A case that has not gone wrong has
 * none, unless `everything` is set.
 */
export function timelineEvidence(run: JudgedRun, store: FrameStore, everything: boolean): Evidence[] {
  const { verdict, ending } = run.judgement;
  const hasNoFailure = withoutFailure.includes(verdict) || ending?.cause === 'dismissed';
  if (hasNoFailure && !everything) return [];

  const suspicions = hasNoFailure ? [{}] : suspicionsOf(run);
  const requestBefore = (exitMs: number): MarkedEvent[] =>
    verdict === 'crash' ? requestBeforeExit(run.executed.frames, exitMs) : [];
  return storedTimeline(timelineOf(run.observed, suspicions, everything, requestBefore), store);
}

/** Stores the pictures and the output of the nodes, and returns them as evidence. */
export function storedTimeline({ accounts, outputs }: Timeline, store: FrameStore): Evidence[] {
  return [
    ...accounts.map(
      ({ account, picture }): Evidence => ({
        kind: 'plot',
        ...storeText(JSON.stringify(picture), store),
        account,
      }),
    ),
    ...outputs.map(
      ({ name, text }): Evidence => ({
        kind: 'stderr',
        ...storeText(text, store),
        label: `output of ${name}`,
        of: name,
      }),
    ),
  ];
}

export const isOfTimeline = ({ kind, of }: Evidence): boolean => kind === 'plot' || of !== undefined;

/**
 * Returns the failures that get a timeline: the worst failed check of each requirement or symptom, the worst
 * first; then checks with another consequence in another partition; and last the early end of the case.
 */
function suspicionsOf({ executed: { trace }, judgement: { checks } }: JudgedRun): Suspicion[] {
  const counts = ({ passed, requirement }: Observation): boolean =>
    !passed && checks.some(({ req, verdict }) => req === requirement && !withoutFailure.includes(verdict));
  const severityOf = (each: Observation): number =>
    each.diagnosis === wrongResponse ? -1 : consequences.indexOf(consequenceOfObservation(each));
  const failed = failedObservations(trace, checks)
    .filter(counts)
    .sort((a, b) => severityOf(a) - severityOf(b));
  const firstOfEach = (keyOf: (each: Observation) => string): Observation[] =>
    [...Map.groupBy(failed, keyOf).values()].map(([first]) => first!);
  const worst = firstOfEach((each) => symptomOf(each) ?? each.requirement);
  // An entry of the report may show a milder failure, which then needs the timeline of its own partition.
  const milder = firstOfEach((each) => harmKeyOf(each.requirement, consequenceOfObservation(each))).filter(
    ({ requirement, partition }) =>
      !worst.some((each) => each.requirement === requirement && each.partition === partition),
  );
  const ofChecks = [...worst, ...milder].map(suspicionOf);
  const { ending, after = [] } = trace;
  if (ofChecks.length > 0 && (ending === undefined || ending.kind === 'stopped')) return ofChecks;
  const cutShort = checks.find(isCutShort);
  const exchanges = (ending?.kind === 'unexpected' && ending.after) || after;
  return [...ofChecks, { requirement: cutShort?.req, consequence: cutShort?.consequence, exchanges }];
}

const symptomOf = ({ key }: Observation): string | undefined => (key === unreadableKey ? key : undefined);

/** Extracts from a failed check the facts by which the timeline chooses its focus. */
const suspicionOf = (observation: Observation): Suspicion => ({
  requirement: observation.requirement,
  symptom: symptomOf(observation),
  consequence: consequenceOfObservation(observation),
  difference: observation.difference,
  partition: observation.partition,
  exchanges: [checkedFrames(observation), ...(observation.after ?? [])],
});
