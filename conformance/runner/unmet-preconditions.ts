/**
 * Takes out of a trace what depends on a topic setting that was not in effect, on background work that did not
 * happen, or on a wait that was shortened.
 */

import { type RequirementId, requirements } from '../../spec/requirements/index.ts';
import type { CaseContext, CaseDefinition } from '../case.ts';
import { isAboutData } from '../driver/consequences.ts';
import type { Ending } from '../driver/endings.ts';
import type { Observation } from '../driver/expectations.ts';
import type { UnmetSetting } from '../driver/preconditions.ts';
import { auxiliarySettings } from '../driver/topic-settings.ts';
import type { Overdue } from '../driver/waits.ts';
import { requireWork } from '../testkit/records/control-topics.ts';
import { consequenceOfObservation } from './checks.ts';
import { mechanismOfRequirement } from './mechanisms.ts';
import type { Trace } from './verdicts.ts';

/** The requirements about configurations apply to every setting. */
export const isAboutSetting = (id: RequirementId, name: string): boolean =>
  id.startsWith('CFG-') || requirements[id].text.includes(name);

/** By auxiliary setting, the requirements that hold with any value of it. */
const independent: Readonly<Record<string, readonly RequirementId[]>> = {
  'min.insync.replicas': [
    'ISR-001',
    'ISR-003',
    'ISR-008',
    'GUA-064',
    'ELE-001',
    'ELE-005',
    'REG-006',
    'REG-043',
    'TXN-042',
  ],
  'min.cleanable.dirty.ratio': ['VAL-001'],
};

/**
 * A requirement that names the setting is judged if the subject has accepted it, and gets no verdict otherwise. The others can still pass,
 * or fail by wrong data, if the setting is auxiliary. Independent ones can fail in any way.
 */
export function withoutSetting(trace: Trace, { name, isRefused }: UnmetSetting): Trace {
  const { ending, fault, counters, leftOut = [], unchecked = [] } = trace;
  if (ending?.kind === 'gone' || fault?.of === 'harness') return trace;
  const isAuxiliary = auxiliarySettings.includes(name);
  const isIndependent = (id?: RequirementId): boolean =>
    independent[name]?.some((each) => each === id) ?? false;
  const counts = (one: Observation): boolean =>
    isAboutSetting(one.requirement, name)
      ? !isRefused
      : isAuxiliary &&
        (one.passed || isIndependent(one.requirement) || isAboutData(consequenceOfObservation(one)));
  const unjudged = new Set(
    trace.observations.filter((one) => !counts(one)).map(({ requirement }) => requirement),
  );
  const observations = trace.observations.filter(
    (one) => counts(one) && !(one.passed && unjudged.has(one.requirement)),
  );
  const lack = `${name}, which the subject ${isRefused ? 'refuses' : 'accepts and describes with another value'}`;
  if (!ending && !fault && isAuxiliary && observations.length > 0)
    return { ...trace, observations, leftOut: [...leftOut, lack], unchecked: [...unchecked, ...unjudged] };
  const isJudged =
    ending?.kind === 'unexpected' &&
    (isIndependent(ending.requirement) ||
      (isAuxiliary && isAboutData(ending.consequence)) ||
      (!isRefused && ending.requirement && isAboutSetting(ending.requirement, name)));
  return {
    observations,
    counters,
    ending: isJudged
      ? ending
      : { kind: 'untestable', cause: 'setting', reason: `the case needs the topic setting ${lack}` },
  };
}

/** Replaces a failure if the work that the case waits for does not happen, or only with larger segments. Lost records always count. */
export async function withoutWork(
  trace: Trace,
  { waitsFor = [] }: CaseDefinition,
  context: CaseContext,
  endingOf: (proof: Promise<void>) => Promise<Ending | undefined>,
): Promise<Trace> {
  if (!mayLackWork(trace)) return trace;
  for (const work of waitsFor.filter((each) => each !== 'tiering')) {
    const ending = await endingOf(requireWork(context, work));
    const isCause = ending?.kind === 'unexpected' ? ending.requirement : context.client.preconditions.again;
    if (ending && isCause)
      return { observations: trace.observations.filter(isFailedValidation), counters: {}, ending };
  }
  return trace;
}

/** Whether a batch is accepted does not depend on background work. */
const isFailedValidation = ({ passed, requirement }: Observation): boolean =>
  !passed && mechanismOfRequirement(requirement) === 'validation';

function mayLackWork({ observations, ending }: Trace): boolean {
  const failed = observations.filter(({ passed }) => !passed);
  if (failed.some((each) => consequenceOfObservation(each) === 'lost')) return false;
  if (ending?.kind === 'unexpected') return ending.diagnosis === 'timed-out';
  if (ending?.kind === 'inconclusive') return ending.cause === 'not-reached';
  return failed.length > 0 && (ending === undefined || ending.kind === 'stopped');
}

/** The part of the trace that counts if its case must run again. `checksBefore`: those before a shortened wait ended. */
export function untilShortenedWait(
  trace: Trace,
  checksBefore: number | undefined,
  overdue: Overdue = {},
): Trace | undefined {
  const { observations, counters, ending } = trace;
  if (checksBefore === undefined || ending?.kind === 'gone') return undefined;
  const violated = [
    ...observations.slice(checksBefore).filter(({ passed }) => !passed),
    ...(ending?.kind === 'unexpected' ? [ending] : []),
  ];
  if (violated.length > 0 && violated.every(({ requirement = '' }) => requirement in overdue))
    return undefined;
  return {
    observations: observations.slice(0, checksBefore),
    counters,
    ending: { kind: 'inconclusive', cause: 'dismissed', reason: 'the runner had shortened a wait' },
  };
}
