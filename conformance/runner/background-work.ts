/**
 * Retention, compaction and tiering run in the background of a broker, by default only every few minutes. A
 * case that waits for such work gets broker settings that make it frequent. If the subject takes no settings,
 * the case waits as long as the subject file states. Times are milliseconds of the subject's clock.
 */
import type { BackgroundWork, CaseOutline } from '../case.ts';
import { remoteTierSetting, type Subject, type Waits } from '../driver/subject/subject.ts';
import { thresholds } from '../driver/thresholds.ts';
import type { Durations } from './durations.ts';

type Config = Readonly<Record<string, string>>;
type Offers = Pick<Subject, 'capabilities' | 'waits' | 'excessiveWaits' | 'configFault' | 'remoteTier'>;

// A broker that does not know the second setting keeps its own initial delay.
const frequentRetention = { 'log.retention.check.interval.ms': '200', 'log.initial.task.delay.ms': '200' };

/**
 * For each kind of work, its key under `waits`, and the settings that make it frequent, the interval first.
 */
const kinds: Readonly<Record<BackgroundWork, { readonly wait: keyof Waits; readonly config: Config }>> = {
  retention: { wait: 'retentionMs', config: frequentRetention },
  compaction: { wait: 'compactionMs', config: { 'log.cleaner.backoff.ms': '100' } },
  tiering: {
    wait: 'tieringMs',
    config: { 'remote.log.manager.task.interval.ms': '200', ...frequentRetention },
  },
};

export const acceptsSetting = (subject: Offers, name: string): boolean =>
  subject.capabilities.has('config') && subject.configFault?.(name) === undefined;

const needsTier = ({ needs = [] }: CaseOutline): boolean => needs.includes('remote');

/** Returns the work that the case waits for. */
export const workOf = (definition: CaseOutline): readonly BackgroundWork[] => [
  ...(definition.waitsFor ?? []),
  ...(needsTier(definition) ? (['tiering'] as const) : []),
];

/** Returns the broker settings that the case itself needs on this subject. */
export function configOf(definition: CaseOutline, subject: Offers): Config {
  const { config = {}, optionalConfig = {} } = definition;
  const quicker = workWithoutStatedWait(definition, subject).flatMap((work) =>
    Object.entries(kinds[work].config),
  );
  const optional = [...quicker, ...Object.entries(optionalConfig)].filter(([name]) =>
    acceptsSetting(subject, name),
  );
  const asksForTier = needsTier(definition) && subject.remoteTier === undefined;
  return { ...Object.fromEntries(optional), ...(asksForTier && { [remoteTierSetting]: 'true' }), ...config };
}

/** Returns the keys under `waits` that the subject file must state for this case, and lacks. */
export const missingWaits = (definition: CaseOutline, subject: Offers): string[] =>
  workWithoutStatedWait(definition, subject)
    .filter(
      (work) => isUnseen(work, subject) || !acceptsSetting(subject, Object.keys(kinds[work].config)[0]!),
    )
    .map((work) => `waits.${kinds[work].wait}`);

/** Returns the `--max-wait` that the case needs, such as `5m`, if that flag alone would let it run. */
export function neededMaxWait(definition: CaseOutline, subject: Offers): string | undefined {
  const waitsMs = workWithoutStatedWait(definition, subject).map(
    (work) => subject.excessiveWaits?.[kinds[work].wait],
  );
  if (waitsMs.length === 0 || !waitsMs.every((ms) => ms !== undefined)) return undefined;
  return maxWaitText(Math.max(...waitsMs));
}

/** Writes a time as a value of `--max-wait`, rounded up. */
export function maxWaitText(ms: number): string {
  const seconds = Math.ceil(ms / 1_000);
  return seconds < 60 ? `${seconds}s` : `${Math.ceil(seconds / 60)}m`;
}

/** A case that waits so long for each pass of the work is idle nearly all the time. */
const slowWorkMs = 10_000;

/** Whether the case waits for work that the subject does only rarely. */
export const waitsForSlowWork = ({ waitsFor = [] }: CaseOutline, { waits = {} }: Offers): boolean =>
  waitsFor.some((work) => (waits[kinds[work].wait] ?? 0) > slowWorkMs);

/** Adds the waits for slow work to the recorded durations, which were measured with frequent work. */
export function withSlowWork(
  durations: Durations,
  cases: readonly CaseOutline[],
  subject: Offers,
): Durations {
  const slow = cases.filter((each) => waitsForSlowWork(each, subject));
  // An average case waits half as often as the longest one.
  const addedMs = new Map(slow.map((each) => [each.id, waitingMsOf(each, subject) / 2]));
  return { ...durations, of: (caseId) => durations.of(caseId) + (addedMs.get(caseId) ?? 0) };
}

/** Whether no request shows that the work is done, so that a case must wait for the whole time. */
const isUnseen = (work: BackgroundWork, { remoteTier }: Offers): boolean =>
  work === 'tiering' && remoteTier?.boundary === 'hidden';

const workWithoutStatedWait = (definition: CaseOutline, { waits = {} }: Offers): BackgroundWork[] =>
  workOf(definition).filter((work) => waits[kinds[work].wait] === undefined);

/** Returns by how much the subject's stated waits extend the time limit of the case. */
function waitingMsOf(definition: CaseOutline, { waits = {} }: Offers): number {
  const { destructive = false, nodes = 1 } = definition;
  const failoversMs =
    destructive && nodes > 1 ? thresholds.statedFailoversPerCase * (waits.failoverMs ?? 0) : 0;
  return workOf(definition).reduce(
    (sum, work) => sum + thresholds.statedWaitsPerCase * (waits[kinds[work].wait] ?? 0),
    failoversMs,
  );
}

/** Returns the time limit of a case, extended by the subject's stated waits and by a scale above 1. */
export const timeLimitOf = (definition: CaseOutline, subject: Offers, timeoutScale: number): number =>
  (thresholds.caseMs + waitingMsOf(definition, subject)) * Math.max(1, timeoutScale);

/**
 * Returns the longest time that the subject needs for a failover, or for the work that the case waits for.
 */
export const usualWaitMsOf = (definition: CaseOutline, { waits = {} }: Offers): number =>
  Math.max(
    waits.failoverMs ?? thresholds.failoverMs,
    // A pass of the work may have begun just before the case wrote its records.
    ...workOf(definition).map((work) => 2 * (waits[kinds[work].wait] ?? 0)),
  );
