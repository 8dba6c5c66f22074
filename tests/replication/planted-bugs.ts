/**
 * Bugs that a cluster must not have, from the history of Apache Kafka and of the reference, each as a change of one decision in the source code.
 *
 *     node tests/replication/planted-bugs.ts truncate-to-high-watermark 1
 *     node tests/replication/planted-bugs.ts log-start-lost-in-kill 1 zk
 *
 * Shape   simulates with the bug, from the given seed on, until a check fails, and prints the violation. `npm run planted-bugs` looks for all
 *         of them with new seeds.
 * Errors  exit code 1 if nothing was found.
 */
import { fileURLToPath } from 'node:url';
import { type Replacement, replaceWhenLoaded } from '../../adapters/reference/replace-when-loaded.ts';
import type { VariantName } from '../../conformance/model/replication/variants.ts';
import type { ClientName } from '../../reference/simulation/clients/client-node.ts';
import type { FaultKind } from '../../reference/simulation/planned-fault.ts';

export interface PlantedBug extends Replacement {
  /** A second place that would prevent the same. */
  readonly also?: Replacement;
  /** What shows it soonest. */
  readonly kinds: readonly FaultKind[];
  /** Seeds without this client are passed over, but count. If none is named, the clients of groups are left out, which saves half of the time. */
  readonly client?: ClientName;
  /** One that finds it at once: for `npm run test:long`. */
  readonly seed?: number;
  /** So many seeds, whichever they are, find it; nothing if only the model has found it. */
  readonly within?: number;
  /** That of the simulation. Cases run in KRaft mode. */
  readonly mode?: 'zk' | 'quorum';
  /** The simulated brokers have a remote tier. */
  readonly isTiered?: boolean;
  /** The replication rules with the same mistake: their counterexample loses a record here too. */
  readonly model?: VariantName;
  /** The case that fails on it. */
  readonly killedBy?: string;
}

const PARTITIONS = 'reference/partitions';
const TIERED = 'reference/storage/tiered';
const QUORUM = 'reference/cluster/quorum';
const COORDINATORS = 'reference/coordinators';

export const plantedBugs: Readonly<Record<string, PlantedBug>> = {
  // KAFKA-1211: a follower trusted its high watermark and not the epochs of its records.
  'truncate-to-high-watermark': {
    file: `${PARTITIONS}/followers/followed-partition.ts`,
    from: 'if (latestEpoch !== undefined || highWatermark === logEndOffset) return',
    to: 'if (highWatermark === logEndOffset) return',
    kinds: ['crash', 'pause'],
    seed: 1,
    within: 40,
    model: 'truncate-to-high-watermark',
    killedBy: 'replication/unknown-high-watermark',
  },
  // Before KIP-279: a follower trusted its high watermark if the leader did not know its last epoch.
  'unknown-epoch-to-high-watermark': {
    file: `${PARTITIONS}/followers/followed-partition.ts`,
    from: 'const own = log.endOffsetForEpoch(leaderEpoch(epoch));',
    to: `if (epoch < (log.latestEpoch ?? -1)) return log.highWatermark;
    const own = log.endOffsetForEpoch(leaderEpoch(epoch));`,
    kinds: ['crash', 'pause', 'cut'],
    within: 100,
    model: 'truncate-to-end-of-epoch',
    killedBy: 'replication/common-epoch',
  },
  // Before KIP-320: a Fetch did not say in which epoch the follower follows, and followers took records of later epochs (KAFKA-18723).
  'fetch-without-epoch': {
    file: `${PARTITIONS}/followers/followed-partition.ts`,
    from: 'currentLeaderEpoch: this.epoch,',
    to: 'currentLeaderEpoch: -1,',
    also: {
      file: 'reference/storage/log/append-fetched.ts',
      from: 'if (isNew && partitionLeaderEpoch(records, at) > epoch) return at;',
      to: '',
    },
    kinds: ['late'],
    within: 100,
    mode: 'zk',
    model: 'unfenced-high-watermark',
    killedBy: 'replication/requests-of-a-follower',
  },
  // Before KIP-320: a leader answered everybody, in whatever epoch he took it for the leader.
  'unchecked-leader-epoch': {
    file: `${PARTITIONS}/replication/partition.ts`,
    from: "fenced('currentLeaderEpoch', currentLeaderEpoch, this.#leaderEpoch)",
    to: "fenced('currentLeaderEpoch', -1, this.#leaderEpoch)",
    kinds: ['late'],
    seed: 26,
    within: 100,
    killedBy: 'fetch/leader-epochs',
  },
  // Before KIP-497 was complete: a replica that joins was not counted until the leader had heard of it.
  'committed-isr-only': {
    file: `${PARTITIONS}/isr/partition-leader.ts`,
    from: 'if (counts) ends',
    to: 'if (this.isr.includes(id)) ends',
    kinds: ['crash', 'pause', 'cut', 'slow'],
    within: 100,
  },
  // KAFKA-15583: records on fewer replicas than min.insync.replicas were shown to consumers.
  'high-watermark-below-min-isr': {
    file: `${PARTITIONS}/isr/high-watermark.ts`,
    from: 'if (leader.isrSize < leader.effectiveMinIsr) return undefined;',
    to: '',
    kinds: ['crash', 'pause', 'cut'],
    seed: 2,
    within: 40,
    killedBy: 'isr/below-minimum',
  },
  // KAFKA-7128: a follower joined before it had the first record of the current leader.
  'join-before-epoch-start': {
    file: `${PARTITIONS}/isr/partition-leader.ts`,
    from: 'fetchOffset >= log.highWatermark && fetchOffset >= this.startOffset;',
    to: 'fetchOffset >= log.highWatermark;',
    kinds: ['late', 'pause', 'cut'],
    seed: 89,
    within: 100,
    model: 'expand-without-waiting',
    killedBy: 'isr/joining-follower',
  },
  'join-below-high-watermark': {
    file: `${PARTITIONS}/isr/partition-leader.ts`,
    from: 'fetchOffset >= log.highWatermark && fetchOffset >= this.startOffset;',
    to: 'true;',
    kinds: ['crash', 'pause', 'cut'],
    seed: 1,
    within: 40,
    model: 'expand-below-high-watermark',
    killedBy: 'isr/joining-follower',
  },
  // KAFKA-18991: an answer from the time of an earlier leader epoch changed the log.
  'answer-of-earlier-epoch': {
    file: `${PARTITIONS}/followers/replica-fetcher.ts`,
    from: 'this.#session.doubt(key); // REP-013\n      return;',
    to: '',
    kinds: ['late'],
    seed: 1,
    within: 100,
    killedBy: 'replication/late-answer',
  },
  // KAFKA-2334: a new leader showed its own, older high watermark as the latest offset.
  'latest-offset-of-new-leader': {
    file: `${PARTITIONS}/replication/partition.ts`,
    from: 'this.#leadership === undefined || this.highWatermark >= this.#leadership.startOffset',
    to: 'true',
    kinds: ['crash', 'pause', 'late'],
    seed: 1,
    within: 40,
  },
  // KAFKA-18106: a broker that had lost records stayed eligible as leader.
  'unclean-broker-stays-eligible': {
    file: 'reference/cluster/membership/register-broker.ts',
    from: 'return isClean ||',
    to: 'return true ||',
    kinds: ['crash', 'pause', 'cut'],
    seed: 21,
    within: 40,
  },
  // KAFKA-13916: a fenced broker that still fetched came back in sync (before KIP-841).
  'fenced-replica-rejoins': {
    file: 'reference/cluster/controller/alter-partition.ts',
    from: 'return isCurrent && isr.every(view.isActive) ?',
    to: 'return isCurrent ?',
    also: {
      file: `${PARTITIONS}/isr/partition-leader.ts`,
      from: 'if (broker === undefined || broker.fenced || broker.inControlledShutdown) return false;',
      to: 'if (broker === undefined) return false;',
    },
    kinds: ['cut', 'pause'],
    seed: 1,
    within: 40,
    killedBy: 'election/alter-partition',
  },
  // KAFKA-6082: a controller that was replaced without noticing wrote over the decisions of its successor.
  'unfenced-controller': {
    file: 'reference/cluster/zk-controller/control.ts',
    from: 'path: CONTROLLER_EPOCH_PATH, version: epochVersion',
    to: 'path: CONTROLLER_EPOCH_PATH, version: Math.min(epochVersion, -1)',
    kinds: ['pause', 'slow', 'late'],
    within: 40,
    mode: 'zk',
  },
  // The default before Kafka 0.11: a replica outside the ISR leads rather than none.
  'leader-outside-isr': {
    file: 'reference/cluster/state-machines/elections.ts',
    from: 'offline: (partition, before, cluster) => electOnline(partition, before, cluster, false)',
    to: 'offline: (partition, before, cluster) => electOnline(partition, before, cluster, true)',
    kinds: ['crash', 'pause', 'cut'],
    within: 100,
    mode: 'zk',
  },
  'vote-for-shorter-log': {
    file: `${QUORUM}/election.ts`,
    from: 'const isUpToDate = lastEpoch > epoch ||',
    to: 'const isUpToDate = true || lastEpoch > epoch ||',
    mode: 'quorum',
    within: 100,
    kinds: ['crash', 'cut', 'pause'],
    seed: 1,
  },
  'fetch-before-flush': {
    file: `${QUORUM}/metadata-log.ts`,
    from: 'if (position > 0) this.flush();',
    to: '',
    mode: 'quorum',
    within: 100,
    kinds: ['crash', 'cut'],
    seed: 37,
  },
  'high-watermark-of-one-voter-less': {
    file: `${QUORUM}/leader-state.ts`,
    from: 'ends[this.#parts.voters().majority - 1]',
    to: 'ends[this.#parts.voters().majority - 2]',
    mode: 'quorum',
    within: 100,
    kinds: ['crash', 'cut', 'pause'],
    seed: 2,
  },
  // A lower min.insync.replicas left replicas eligible that lacked what was committed after it.
  'eligible-after-lower-minimum': {
    file: 'reference/cluster/controller/alter-configs.ts',
    from: '...clearElrRecords(records, image)',
    to: '',
    client: 'min-isr-operator',
    kinds: ['crash', 'pause', 'cut'],
    within: 100,
  },
  // StopReplica read the settings of a deleted topic again, and the next topic of its name got them.
  'settings-of-deleted-topic': {
    file: 'reference/node/zookeeper/zk-broker-apis.ts',
    from: 'const isNew = IS_NEW[name];',
    to: "const isNew = (_, topic) => !control.cache.image.configs.has('2:' + topic);",
    also: {
      file: 'reference/node/zookeeper/zk-broker-apis.ts',
      from: 'of body.ungroupedPartitionStates)',
      to: 'of body.ungroupedPartitionStates ?? [])',
    },
    kinds: ['pause'],
    seed: 1460,
    within: 40,
    mode: 'zk',
  },
  // The replay of a deleted group record dropped the offsets of open transactions.
  'replay-drops-pending-offsets': {
    file: `${COORDINATORS}/groups/group-shard.ts`,
    from: 'value === null && group.offsets.isEmpty',
    to: 'value === null && group.offsets.size === 0',
    client: 'offset-keeper',
    kinds: ['crash'],
    within: 40,
  },
  // DeleteGroups wrote no tombstones for the offsets of open transactions, which came back with the next replay.
  'deleted-group-keeps-pending-offsets': {
    file: `${COORDINATORS}/apis/delete-groups.ts`,
    from: 'group.offsets.partitions()',
    to: '[...group.offsets.entries()].map(([topic, partition]) => [topic, partition])',
    client: 'offset-keeper',
    kinds: ['crash'],
    within: 40,
  },
  // A member that dropped its expression began no new assignment, so that nobody read its partitions.
  'expression-without-new-epoch': {
    file: `${COORDINATORS}/consumer-groups/update-member.ts`,
    from: 'former === undefined || readsOther ||',
    to: 'former === undefined || !isSameList(topics, subscription.topics) ||',
    client: 'consumer-0',
    kinds: ['slow'],
    within: 100,
  },
  // A copy counts as finished though one of its objects could not be written.
  'copy-without-all-objects': {
    file: `${PARTITIONS}/tiered/segment-writer.ts`,
    from: 'if (failure === undefined && isWanted())',
    to: 'if (isWanted())',
    isTiered: true,
    kinds: ['remote'],
    within: 10,
  },
  // KAFKA-15241: after an unclean election the segments of the former leader counted as copies of the new leader's records.
  'copies-of-another-lineage': {
    file: 'reference/storage/tiered/remote-segments.ts',
    from: 'Math.max(end, agreedEndOffset(segment, log))',
    to: 'Math.max(end, Math.min(segment.endOffset, log.endOffset))',
    isTiered: true,
    kinds: ['crash', 'cut', 'pause'],
    within: 40,
  },
  // A default of all brokers, or of one, turned tiering off for a moment, and the log start moved to the local start.
  'default-turns-tiering-off': {
    file: 'reference/core/config/topic-config.ts',
    from: 'return { ...config, compact: false };',
    to: 'return { ...config, tiered: false };',
    isTiered: true,
    client: 'default-changer',
    kinds: [],
    within: 20,
  },
  'default-of-one-broker-turns-tiering-off': {
    file: 'reference/core/config/topic-config.ts',
    from: 'return { ...config, compact: false };',
    to: "return broker.layers.own.has('log.cleanup.policy') ? { ...config, tiered: false } : { ...config, compact: false };",
    isTiered: true,
    client: 'default-changer',
    kinds: [],
    within: 20,
  },
  // Only a new leader restored lost epochs, and only at its local start. Otherwise it took its remote segments for those of another log.
  'lost-epochs-move-log-start': {
    file: `${TIERED}/remote-extent.ts`,
    from: 'log.epochAt(start) === undefined || agreedEndOffset',
    to: 'agreedEndOffset',
    also: {
      file: `${PARTITIONS}/tiered/tiered-replica.ts`,
      from: 'if (log.config.tiered) log.restoreEpochs(',
      to: 'if (isLeader && log.epochs[0]?.startOffset === log.localLogStartOffset) log.restoreEpochs(',
    },
    isTiered: true,
    kinds: ['files'],
    within: 20,
  },
  'remote-metadata-on-fewer-replicas': {
    file: `${PARTITIONS}/remote-metadata/metadata-topic.ts`,
    from: "stated.has('replicationFactor')",
    to: 'false',
    isTiered: true,
    kinds: ['start'],
    within: 20,
  },
  'coordinators-on-fewer-replicas': {
    file: 'reference/node/apis/creatable-topic.ts',
    from: 'config.texts.has(internal.replicas)',
    to: 'false',
    isTiered: true,
    kinds: ['start'],
    within: 20,
  },
  // Transaction indexes were rebuilt without the producers at the local start.
  'lost-snapshot-shows-aborted-records': {
    file: 'reference/storage/log/load-log.ts',
    from: 'isSnapshotLost ? baseOffset : undefined',
    to: 'undefined',
    isTiered: true,
    kinds: ['files'],
    within: 60,
  },
  // The log start waited for the next interval of its checkpoint, so that a kill brought deleted records back.
  'log-start-lost-in-kill': {
    file: 'reference/storage/log/log-start.ts',
    from: 'if (state.config.tiered) state.logDir.hasMovedLogStart = true;',
    to: '',
    isTiered: true,
    kinds: ['crash'],
    within: 20,
  },
  // A log start that was lost came back at the base of a segment that was copied after DeleteRecords, and has no epoch there.
  'log-start-before-first-epoch': {
    file: `${TIERED}/remote-extent.ts`,
    from: 'Math.max(from, segment.leaderEpochs[0]!.startOffset)',
    to: 'Math.max(from, segment.startOffset)',
    isTiered: true,
    kinds: ['files'],
    within: 60,
  },
  // A remote segment went as soon as the log start was in it.
  'deletion-without-reason': {
    file: `${TIERED}/deletion-reason.ts`,
    from: 'segment.endOffset <= log.logStartOffset',
    to: 'segment.startOffset < log.logStartOffset',
    isTiered: true,
    kinds: [],
    within: 10,
  },
  // A broker did not report a failed log directory, and stayed the leader of its partitions.
  'unreported-directory': {
    file: 'reference/node/kraft/broker-lifecycle.ts',
    from: 'offlineLogDirs: this.#offlineLogDirs,',
    to: 'offlineLogDirs: [],',
    kinds: ['directory'],
    seed: 1,
    within: 10,
    killedBy: 'directories/failover',
  },
};

const DURATION_MS = 30_000;
const MOST_SEEDS = 100;
const OF_GROUPS = /^(member|consumer|offset-keeper|committer)/;

async function main(name = '', first?: string, otherMode?: string): Promise<void> {
  const bug = plantedBugs[name];
  if (bug === undefined) throw new Error(`Name one of ${Object.keys(plantedBugs).join(', ')}.`);
  for (const change of [bug, bug.also ?? []].flat()) replaceWhenLoaded(change);
  const { simulate } = await import('../../reference/simulation/simulation.ts');
  const { planRun } = await import('../../reference/simulation/run-plan.ts');
  const { modes } = await import('../../reference/simulation/layout.ts');
  const start = Number(first ?? bug.seed ?? 1);
  for (let seed = start; seed < start + (bug.within ?? MOST_SEEDS); seed++) {
    const { kinds, client, isTiered = false } = bug;
    const mode = modes.find((one) => one === otherMode) ?? bug.mode ?? 'kraft';
    const nodes = mode === 'quorum' ? { brokers: 0, controllers: 3 } : { brokers: 3 };
    const plan = planRun({ ...nodes, seed, durationMs: DURATION_MS, kinds, mode, isTiered });
    if (client !== undefined && !plan.clients.includes(client)) continue;
    const clients = plan.clients.filter((one) =>
      one === 'intruder' ? one === client : client !== undefined || !OF_GROUPS.test(one),
    );
    const { violation } = simulate({ ...plan, clients });
    if (violation === undefined) continue;
    process.stdout.write(`Seed ${seed}: ${violation.message}\n`);
    return;
  }
  process.exitCode = 1;
}

if (process.argv[1] === fileURLToPath(import.meta.url)) await main(...process.argv.slice(2));
