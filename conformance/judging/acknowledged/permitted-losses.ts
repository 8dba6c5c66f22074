/**
 * Says which acknowledged data a correct cluster may lose. A test may wipe the last replica, cut the power
 * before a sync, or allow unclean elections, and such a loss is no bug of the broker.
 * `state/partition-log.ts` covers deletion, retention and compaction.
 */
import type { ControlCall } from './state/cluster-watch.ts';
import { byTime } from './state/events.ts';
import type { Holders } from './state/holders.ts';
import type { PartitionScope } from './state/partition-scope.ts';

/** What the runner has done to the cluster during one case. */
export interface Conditions {
  readonly calls: readonly ControlCall[];
  readonly brokers: readonly number[];
  /** The names of the broker settings that the runner has set. */
  readonly settings: readonly string[];
  /** The case has sent requests as a node of the cluster, or has written to ZooKeeper. */
  readonly hasFakeNode: boolean;
  readonly hasSentRawBytes: boolean;
  /** The subject claims that it syncs every write before it acknowledges it. */
  readonly syncsEveryWrite?: boolean | undefined;
  readonly elapsedMs: number;
}

const damages: readonly string[] = [
  'disk.write',
  'disk.truncate',
  'disk.remove',
  'disk.fail',
  'remote.write',
  'remote.remove',
];
/** By default no broker forgets offsets or producers earlier than this. */
const expiryMs = 3_600_000;

const wipesOf = ({ calls }: Conditions): ControlCall[] =>
  calls.filter(({ operation }) => operation === 'node.wipe');

/** Returns the power losses that may remove acknowledged data. */
const powerLossesOf = ({ calls, syncsEveryWrite }: Conditions): ControlCall[] =>
  syncsEveryWrite ? [] : calls.filter(({ args }) => args.powerLoss !== undefined);

/** Returns the time at which the node of a wipe or power loss was started again. */
const startAfter = ({ args, atMs }: ControlCall, { calls }: Conditions): number =>
  calls.find((call) => call.atMs > atMs && call.operation === 'node.start' && call.args.node === args.node)
    ?.atMs ?? Infinity;

/**
 * Whether the partition has at least three replicas, and all were in sync again between each two of these
 * wipes or power losses. The other replicas then had all records each time that one node lost some.
 */
function isReplicatedThrough(
  losses: readonly ControlCall[],
  conditions: Conditions,
  partition: PartitionScope,
): boolean {
  const isInSyncBefore = (next: ControlCall, loss: ControlCall): boolean => {
    const startMs = startAfter(loss, conditions);
    return [...partition.inSyncAfterMs].some((ms) => ms >= startMs && ms < next.atMs);
  };
  return (
    (partition.fewestReplicas ?? 0) >= 3 &&
    losses.slice(1).every((next, at) => isInSyncBefore(next, losses[at]!))
  );
}

/** With another value of these settings a node has other directories or roles, or may remove data. */
const removingSettings =
  /^(log\.dirs?$|metadata\.log\.dir$|process\.roles$|(node|broker)\.id$|zookeeper\.metadata\.|controller\.quorum\.(voters|bootstrap)|log\.(retention|cleanup)\.|offsets\.retention\.|unclean\.|remote\.)/;

/** Why the cluster need not keep anything, or `undefined`. */
export function whyAnythingMayBeLost(
  conditions: Conditions,
  partitions: readonly PartitionScope[],
): string | undefined {
  const { calls, brokers, hasFakeNode } = conditions;
  if (hasFakeNode) return 'the case impersonates a broker or controller';
  if (calls.some(({ operation }) => damages.includes(operation))) return 'the case has damaged files';
  const setting = calls
    .flatMap(({ args }) => Object.keys(args.config ?? {}))
    .find((name) => removingSettings.test(name));
  if (setting !== undefined) return `a node was started with another ${setting}`;
  const wipes = wipesOf(conditions);
  const hasOtherCopies =
    wipes.every(({ args }) => brokers.includes(args.node!)) &&
    partitions.some((each) => isReplicatedThrough(wipes, conditions, each));
  return wipes.length > 0 && !hasOtherCopies ? 'a wipe may have removed the last copy' : undefined;
}

/**
 * Whether a correct cluster may lose records of this partition: after an invalid batch, a possible unclean
 * election, or wipes and power losses that its replicas do not cover.
 */
export function mayLoseRecords(conditions: Conditions, partition: PartitionScope): boolean {
  // The state of transactions is not flushed.
  const isFlushed = partition.topic.isFlushed && partition.related.size === 0;
  const losses = [...wipesOf(conditions), ...(isFlushed ? [] : powerLossesOf(conditions))].sort(byTime);
  return (
    partition.hasInvalidBatch ||
    (partition.mayElectUncleanly && conditions.calls.length > 0) ||
    (losses.length > 0 && !isReplicatedThrough(losses, conditions, partition))
  );
}

/**
 * Whether a correct cluster may lose committed offsets: by expiry, or after any wipe or power loss. The
 * runner does not know how many replicas the log of a coordinator has.
 */
export const mayLoseCommits = (conditions: Conditions): boolean =>
  wipesOf(conditions).length + powerLossesOf(conditions).length > 0 ||
  mayExpire(conditions, 'offsets.retention.minutes');

/**
 * Whether a correct cluster may lose one commit in this period, if nodes lose their data one at a time. It
 * may not if other nodes took over while each such node was down: they must have had the commit.
 */
export function mayLoseCommit(
  conditions: Conditions,
  holders: readonly Holders[],
  fromMs: number,
  toMs: number = Infinity,
): boolean {
  const wasTakenOver = (loss: ControlCall): boolean => {
    const node = loss.args.node!;
    const stop = conditions.calls.findLast(
      ({ operation, args, atMs }) => operation === 'node.stop' && args.node === node && atMs <= loss.atMs,
    );
    return holders.some((each) =>
      each.wereWithout(node, stop?.doneMs ?? loss.atMs, startAfter(loss, conditions)),
    );
  };
  // A response that the node has sent before it stopped may be read until it is started again.
  const isInPeriod = (loss: ControlCall): boolean =>
    loss.atMs < toMs && fromMs < startAfter(loss, conditions);

  const losses = [...wipesOf(conditions), ...powerLossesOf(conditions)].filter(isInPeriod);
  return !losses.every(wasTakenOver) || mayExpire(conditions, 'offsets.retention.minutes');
}

/**
 * Whether a record may be stored twice, because the case has sent raw bytes or producers may have expired.
 */
export const mayRepeatRecords = (conditions: Conditions): boolean =>
  conditions.hasSentRawBytes ||
  mayExpire(conditions, 'producer.id.expiration.ms', 'transactional.id.expiration.ms');

/** Whether state may have expired: the case has lasted over an hour, or one of these settings was set. */
const mayExpire = ({ settings, elapsedMs }: Conditions, ...names: readonly string[]): boolean =>
  elapsedMs > expiryMs || names.some((name) => settings.includes(name));
