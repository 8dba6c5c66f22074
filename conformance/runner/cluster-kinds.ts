/**
 * Many cases need a broker setting, and a cluster for each of them would cost a start each. So settings that
 * concern different features are joined into a few *kinds* of cluster, and one start serves all their cases.
 *
 * A simulated cluster costs no start, so there each case gets only its own settings. That shows that no case
 * depends on the other settings of its kind.
 */
import { type CaseOutline, isOwnCase } from '../case.ts';

type Config = Readonly<Record<string, string>>;

const threeDirectories = { 'log.dirs': 'data,data-2,data-3' };
/** A case that waits for compaction gets this setting anyway. */
const frequentCleaning = { 'log.cleaner.backoff.ms': '100' };

export const clusterKinds: Readonly<Record<string, Config>> = {
  'other defaults': {
    'auto.create.topics.enable': 'true',
    'num.partitions': '3',
    'transaction.abort.timed.out.transaction.cleanup.interval.ms': '500',
    'transaction.state.log.num.partitions': '5',
    ...threeDirectories,
  },
  'small limits': {
    'auto.create.topics.enable': 'false',
    'group.consumer.max.size': '2',
    'group.max.size': '2',
    'log.cleaner.io.buffer.size': '4096',
    'max.incremental.fetch.session.cache.slots': '16',
    'producer.id.expiration.check.interval.ms': '500',
    'producer.id.expiration.ms': '6000',
    ...frequentCleaning,
  },
  'short timers': {
    'group.consumer.heartbeat.interval.ms': '500',
    'group.consumer.min.heartbeat.interval.ms': '500',
    'group.consumer.min.session.timeout.ms': '1000',
    'group.consumer.session.timeout.ms': '4000',
    'group.initial.rebalance.delay.ms': '2000',
    'log.cleaner.dedupe.buffer.size': '1100000',
    'replica.fetch.max.bytes': '4096',
    'transaction.remove.expired.transaction.cleanup.interval.ms': '500',
    'transactional.id.expiration.ms': '2000',
    ...frequentCleaning,
    ...threeDirectories,
  },
  expiry: {
    'authorizer.class.name': '',
    'connections.max.idle.ms': '600000',
    'log.cleaner.dedupe.buffer.size': '1100000',
    'log.cleaner.io.buffer.load.factor': '0.01',
    'max.incremental.fetch.session.cache.slots': '8',
    'offsets.retention.check.interval.ms': '500',
    'offsets.retention.minutes': '1',
    ...frequentCleaning,
  },
  'other algorithms': {
    'group.consumer.assignors': 'range',
    'group.consumer.migration.policy': 'downgrade',
    'transaction.partition.verification.enable': 'false',
  },
};

/** A case with one of these settings gets no others, because it would disturb the cases of any kind. */
const disturbingSettings: readonly string[] = [
  // They refuse or delay ordinary requests.
  ...['max.connections', 'max.connections.per.ip', 'max.connection.creation.rate', 'connections.max.idle.ms'],
  ...['num.io.threads', 'message.max.bytes', 'delete.topic.enable', 'default.replication.factor'],
  ...['offsets.topic.replication.factor', 'producer.id.expiration.ms'],
  // They hold up the work of the whole broker.
  ...['log.cleaner.io.max.bytes.per.second', 'replica.fetch.response.max.bytes'],
  // They decide when leaders and ISRs change.
  ...['broker.session.timeout.ms', 'replica.lag.time.max.ms', 'auto.leader.rebalance.enable'],
];

const settingsOf = ({ config, optionalConfig }: Partial<CaseOutline>): [string, string][] =>
  Object.entries({ ...optionalConfig, ...config });

/**
 * Whether the case has settings, and needs nothing else that gives it a cluster of its own, such as a fault,
 * separate controllers, security or the files of a node.
 */
function needsKind(outline: Partial<CaseOutline>): boolean {
  const { destructive, mayCrash, mayDamage, controllers, needs = [] } = outline;
  const isHarmless = !destructive && !mayCrash && !mayDamage && controllers === undefined;
  const needsOnlySettings = needs.every((need) => need === 'config' || need === 'time');
  return isHarmless && needsOnlySettings && settingsOf(outline).length > 0;
}

/** Returns the settings of the first kind that has all those of the case, or `undefined` if it gets none. */
export function kindOf(outline: Partial<CaseOutline>): Config | undefined {
  if (!needsKind(outline) || isOwnCase(outline.id ?? '')) return undefined;
  return Object.values(clusterKinds).find((kind) =>
    settingsOf(outline).every(([name, value]) => kind[name] === value),
  );
}

/** Returns a sentence for each case whose settings fit no kind, although they would disturb none. */
export function checkClusterKinds(cases: readonly CaseOutline[]): string[] {
  const fitsNone = (form: Partial<CaseOutline>): boolean =>
    needsKind(form) && !kindOf(form) && !settingsOf(form).some(([name]) => disturbingSettings.includes(name));
  return cases
    .filter((each) => [each, each.fallback ?? {}].some(fitsNone))
    .map(({ id }) => `conformance/suites/${id}.case.ts: its broker settings fit no kind of cluster`);
}
