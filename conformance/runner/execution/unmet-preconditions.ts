/**
 * A case assumes that the cluster serves requests, that its topic settings are in effect, and that retention
 * and compaction happen at all. If one of these is untrue, its failed checks say nothing about their
 * requirements. This file finds such preconditions, and asks the subject only after a case has gone wrong.
 * judging/verdict/preconditions.ts decides which checks depend on them.
 */
import type { RequirementId } from '../../../spec/requirements/index.ts';
import { consequenceOfObservation } from '../../driver/checks/consequences.ts';
import type { Ending } from '../../driver/endings.ts';
import { outage } from '../../driver/subject/session.ts';
import { stallOf } from '../../driver/subject/stalls.ts';
import type { UnmetSetting } from '../../driver/topics/preconditions.ts';
import { auxiliarySettings } from '../../driver/topics/topic-settings.ts';
import { checksOf } from '../../judging/diagnosis/checks.ts';
import type { Trace } from '../../judging/verdict/attempt.ts';
import { isFirstTest } from '../../judging/verdict/first-tests.ts';
import { isAboutSetting, type UnmetPrecondition } from '../../judging/verdict/preconditions.ts';
import { areLateOrExpired } from '../../judging/verdict/retry-rule.ts';
import { requireBackgroundWork } from '../../testkit/records/control-topics.ts';
import { mechanismOfRequirement } from '../mechanisms.ts';
import { outcomeOf } from './case-outcome.ts';
import type { CaseRun } from './case-run.ts';
import { ignoredSettings } from './ignored-settings.ts';
import { lastingError } from './lasting-error.ts';

/** Another value of these settings can remove records. */
const retentionSettings: readonly string[] = [
  'cleanup.policy',
  'min.compaction.lag.ms',
  'retention.bytes',
  'retention.ms',
];

/**
 * Returns the preconditions that the case has lacked: the first one found in its cluster or its waits, and
 * each topic setting that was not in effect. To find them it may probe the cluster and create topics.
 */
export async function unmetPreconditionsOf(run: CaseRun, seen: Trace): Promise<UnmetPrecondition[]> {
  const first =
    (await undoneStop(run)) ??
    (await clusterOutage(run, seen)) ??
    shortenedWait(run, seen) ??
    restriction(run, seen);
  const settings = (): UnmetPrecondition[] => run.client.preconditions.unmetSettings.map(unmetSetting);
  if (first) return [first, ...settings()];

  // The ignored settings come last, so that their violation is the ending of the case.
  const ignored = wentWrong(seen) ? await ignoredSettings(run) : undefined;
  if (ignored) return [...settings(), ignored];

  const work = await missingWork(run, seen);
  return work ? [work, ...settings()] : settings();
}

const hasFailed = ({ observations }: Trace): boolean => observations.some(({ passed }) => !passed);

/** Whether the case has ended badly or failed a check, other than by losing the subject. */
function wentWrong(seen: Trace): boolean {
  const kind = seen.ending?.kind;
  return kind === 'unexpected' || kind === 'inconclusive' || (kind !== 'gone' && hasFailed(seen));
}

/** Returns an unmet precondition if something else has started a node that the case had stopped. */
async function undoneStop({ caseSubject }: CaseRun): Promise<UnmetPrecondition | undefined> {
  const ending = await caseSubject.undoneStop();
  return ending && { label: 'undone-stop', ending, changesLog: true, explainsLostNode: true };
}

/**
 * Returns an unmet precondition if a case without faults has missed responses, and a probe shows that the
 * cluster has stopped serving.
 */
async function clusterOutage(run: CaseRun, seen: Trace): Promise<UnmetPrecondition | undefined> {
  const { execution, watched, caseSubject, client, transcript, names } = run;
  if (execution.definition.destructive || caseSubject.hasDisturbed || client.restrictions.throttledMs > 0)
    return undefined;
  if (!wentWrong(seen) || !transcript.frames.some(({ what }) => what === 'timeout' || what === 'closed'))
    return undefined;

  const message = await outage(watched);
  const ending: Ending | undefined =
    message === undefined
      ? (execution.loss?.() ?? (await stallOf(watched, transcript.frames, () => names.next('probe'))))
      : { kind: 'gone', how: 'timeout', cause: 'stopped-serving', message };
  return ending && { label: 'outage', ending, mayBeDown: true };
}

/**
 * Returns an unmet precondition that makes the case run again if the runner has shortened one of its waits.
 * There is none if the case has only violated what a full wait has shown before.
 */
function shortenedWait(
  { client, session }: CaseRun,
  { observations, ending }: Trace,
): UnmetPrecondition | undefined {
  const checksBefore = client.waits.ended.find(({ outcome }) => outcome === 'shortened')?.checksBefore;
  if (checksBefore === undefined || ending?.kind === 'gone') return undefined;

  const violated = [
    ...observations.slice(checksBefore).filter(({ passed }) => !passed),
    ...(ending?.kind === 'unexpected' ? [ending] : []),
  ];
  if (violated.length > 0 && violated.every(({ requirement = '' }) => requirement in (session.overdue ?? {})))
    return undefined;

  return {
    label: 'shortened-wait',
    needsFullWaits: true,
    checksBefore,
    isConditionOf: () => true,
    ending: { kind: 'inconclusive', cause: 'dismissed', reason: 'the runner had shortened a wait' },
  };
}

/**
 * Returns an unmet precondition if a restriction, such as a quota or a missing permission, or a read ahead of
 * the replicas explains why the case went wrong.
 */
function restriction({ client, execution, context }: CaseRun, seen: Trace): UnmetPrecondition | undefined {
  if (!wentWrong(seen) && seen.error?.of !== 'kit') return undefined;
  const { isAheadOfReplicas } = client.restrictions;
  const last = seen.ending && { after: seen.after ?? [], ...seen.ending };
  const checked = { ...seen, definition: execution.definition, ending: last, enforces: context.enforces };
  const ending = client.restrictions.excuse(() => areLateOrExpired(checksOf(checked)));
  if (ending === undefined) return undefined;
  return { label: isAheadOfReplicas ? 'early-read' : 'restriction', ending, changesLog: isAheadOfReplicas };
}

/**
 * Returns an unmet precondition if a fresh topic shows that the awaited retention or compaction does not
 * happen, or only with larger segments. It tests that on the cluster, and only if missing work could explain
 * the trace.
 */
async function missingWork(run: CaseRun, seen: Trace): Promise<UnmetPrecondition | undefined> {
  const { id, waitsFor = [] } = run.execution.definition;
  if (run.caseSubject.hasStoppedNode() || !mayLackWork(seen)) return undefined;
  for (const work of waitsFor.filter((each) => each !== 'tiering')) {
    const { ending } = await outcomeOf(requireBackgroundWork(run.context, work), run);
    if (lastingError(run, ending)) return undefined;
    // The first test of a feature reports the missing work by its own check, which needs no retry.
    const isCause =
      ending?.kind === 'unexpected' ? !isFirstTest(id) && ending.requirement : run.client.preconditions.again;
    if (ending && isCause)
      return { label: 'no-background-work', ending, changesLog: true, spares: isOfValidation };
  }
  return undefined;
}

const isOfValidation = (id: RequirementId): boolean => mechanismOfRequirement(id) === 'validation';

/**
 * Whether absent background work could explain the trace: a wait has timed out or a check has failed, and no
 * data was lost.
 */
function mayLackWork({ observations, ending }: Trace): boolean {
  const failed = observations.filter(({ passed }) => !passed);
  if (failed.some((each) => consequenceOfObservation(each) === 'lost')) return false;
  if (ending?.kind === 'unexpected') return ending.diagnosis === 'timed-out';
  if (ending?.kind === 'inconclusive') return ending.cause === 'not-reached';
  return failed.length > 0 && (ending === undefined || ending.kind === 'stopped');
}

/** For each setting that a case can do without, the requirements that hold with any value of it. */
const independentRequirements: Readonly<Record<string, readonly RequirementId[]>> = {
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
 * Turns a topic setting that is not in effect into an unmet precondition. A broker that accepts a setting
 * must honour it, so the requirements about the setting still count.
 */
export function unmetSetting({ name, isRefused }: UnmetSetting): UnmetPrecondition {
  const lack = `${name}, which the subject ${isRefused ? 'refuses' : 'accepts and describes with another value'}`;
  const common = {
    ending: { kind: 'untestable', cause: 'setting', reason: `the case needs the topic setting ${lack}` },
    isConditionOf: (id: RequirementId) => isAboutSetting(id, name),
    spares: (id: RequirementId) =>
      isAboutSetting(id, name) ? !isRefused : (independentRequirements[name]?.includes(id) ?? false),
  } as const;
  if (auxiliarySettings.includes(name)) return { ...common, label: 'auxiliary-setting', leftOut: lack };
  const label = retentionSettings.includes(name) ? 'retention-setting' : 'setting';
  return { ...common, label, changesLog: true };
}
