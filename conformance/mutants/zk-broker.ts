/** Mutants of a broker in ZooKeeper mode: how it registers and leaves, and which requests of a controller it obeys. */
import type { Mutant } from './define.ts';

const registration = 'reference/node/zookeeper/registration.ts';
const lifecycle = 'reference/node/zookeeper/zk-lifecycle.ts';
const fence = 'reference/partitions/leader-and-isr/control-fence.ts';
const leaderAndIsr = 'reference/partitions/leader-and-isr/leader-and-isr.ts';
const stopReplica = 'reference/partitions/leader-and-isr/stop-replica.ts';

const mutants: readonly Omit<Mutant, 'mode' | 'release'>[] = [
  {
    id: 'MEM-001-a',
    requirement: 'MEM-001',
    file: 'reference/zookeeper/znodes/controller.ts',
    from: "writeJson({ version: '1', id })",
    to: 'writeJson({ version: 1, id })',
    killedBy: 'zookeeper-membership/registration',
  },
  {
    id: 'MEM-003-a',
    requirement: 'MEM-003',
    file: registration,
    from: "mode: 'ephemeral'",
    to: "mode: 'persistent'",
    killedBy: 'zookeeper-membership/registration',
  },
  {
    id: 'MEM-004-a',
    requirement: 'MEM-004',
    file: registration,
    from: 'if (ephemeralOwner !== previous())',
    to: 'if (ephemeralOwner === 0n)',
    killedBy: 'zookeeper-membership/second-process',
  },
  {
    id: 'MEM-005-a',
    requirement: 'MEM-005',
    file: lifecycle,
    from: "this.#options.zookeeper.close(() => {\n      this.#state = 'stopped';\n    });",
    to: "this.#state = 'stopped';",
    killedBy: 'zookeeper-membership/second-process',
  },
  {
    id: 'MEM-006-a',
    requirement: 'MEM-006',
    file: lifecycle,
    from: 'this.#mustRegister = this.#broker !== undefined; // MEM-006',
    to: '',
    killedBy: 'controller-election/paused-controller',
  },
  {
    id: 'MEM-012-a',
    requirement: 'MEM-012',
    file: lifecycle,
    from: 'disconnected(): void {}',
    to: "disconnected(): void {\n    throw new NodeUnavailable('ZooKeeper does not answer');\n  }",
    killedBy: 'zookeeper-membership/zookeeper-away',
  },
  {
    id: 'FAI-007-a',
    requirement: 'FAI-007',
    file: 'reference/node/zookeeper/failed-directories.ts',
    from: 'encodeLogDirEvent(this.#brokerId)',
    to: 'encodeLogDirEvent(-1)',
    killedBy: 'broker-failure/reported-directory',
  },
  {
    id: 'CTL-010-a',
    requirement: 'CTL-010',
    file: fence,
    from: "fenced('control.brokerEpoch', Number(brokerEpoch), ownEpoch())",
    to: "fenced('control.brokerEpoch', ownEpoch(), ownEpoch())",
    killedBy: 'leader-and-isr/stale-epochs',
  },
  {
    id: 'CTL-011-a',
    requirement: 'CTL-011',
    file: fence,
    from: "if (controller === 'NONE') this.#controllerEpoch = controllerEpoch; // CTL-011",
    to: 'if (this.#controllerEpoch === 0) this.#controllerEpoch = controllerEpoch;',
    killedBy: 'leader-and-isr/newer-controller',
  },
  {
    id: 'CTL-012-a',
    requirement: 'CTL-012',
    file: leaderAndIsr,
    from: 'known === undefined) return errorCodes.STALE_CONTROLLER_EPOCH; // CTL-012',
    to: 'known === undefined) return errorCodes.FENCED_LEADER_EPOCH;',
    killedBy: 'leader-and-isr/leader-epochs',
  },
  {
    id: 'CTL-013-a',
    requirement: 'CTL-013',
    file: leaderAndIsr,
    from: 'if (hasId && hadId && topicId !== knownId) return errorCodes.INCONSISTENT_TOPIC_ID; // CTL-013',
    to: '',
    killedBy: 'leader-and-isr/leader-epochs',
  },
  {
    id: 'CTL-014-a',
    requirement: 'CTL-014',
    file: leaderAndIsr,
    from: 'return state.replicas.includes(nodeId) ? undefined : errorCodes.UNKNOWN_TOPIC_OR_PARTITION; // CTL-014',
    to: 'return undefined;',
    killedBy: 'leader-and-isr/leader-epochs',
  },
  {
    id: 'CTL-015-a',
    requirement: 'CTL-015',
    file: leaderAndIsr,
    from: 'const failed = partition.update(imageOf(state), now); // CTL-015',
    to: 'const failed = state.leader === nodeId ? partition.update(imageOf(state), now) : undefined;',
    killedBy: 'leader-and-isr/follows-the-leader',
  },
  {
    id: 'CTL-016-a',
    requirement: 'CTL-016',
    file: leaderAndIsr,
    from: 'assigned.set(`',
    to: 'assigned.set(assigned.size + `',
    killedBy: 'leader-and-isr/leader-epochs',
  },
  {
    id: 'CTL-020-a',
    requirement: 'CTL-020',
    file: stopReplica,
    from: 'const given = leaderEpoch === EPOCH_DURING_DELETE ? NO_EPOCH : leaderEpoch;',
    to: 'const given = leaderEpoch === EPOCH_DURING_DELETE ? NO_EPOCH : NO_EPOCH;',
    killedBy: 'leader-and-isr/stop-replica',
  },
  {
    id: 'CTL-021-a',
    requirement: 'CTL-021',
    file: stopReplica,
    from: 'isDeleted: deletePartition,',
    to: 'isDeleted: true,',
    killedBy: 'leader-and-isr/stop-replica',
  },
  {
    id: 'CTL-022-a',
    requirement: 'CTL-022',
    file: stopReplica,
    from: 'return found === errorCodes.KAFKA_STORAGE_ERROR ? found : errorCodes.NONE; // CTL-022',
    to: 'return errorCodes.UNKNOWN_TOPIC_OR_PARTITION;',
    killedBy: 'leader-and-isr/stop-replica',
  },
  {
    id: 'CTL-030-a',
    requirement: 'CTL-030',
    file: 'reference/partitions/leader-and-isr/metadata-cache.ts',
    from: 'this.image.brokers = new Map(request.liveBrokers.map((broker) => [broker.id, brokerOf(broker)]));',
    to: 'for (const broker of request.liveBrokers) this.image.brokers.set(broker.id, brokerOf(broker));',
    killedBy: 'leader-and-isr/update-metadata',
  },
  {
    id: 'SHD-001-a',
    requirement: 'SHD-001',
    file: 'reference/node/zookeeper/controlled-shutdown.ts',
    from: "if (!config.boolean('controlled.shutdown.enable') || this.#attemptsLeft <= 0) done(now);",
    to: "if (config.boolean('controlled.shutdown.enable') || this.#attemptsLeft <= 0) done(now);",
    killedBy: 'broker-failure/stopping-broker',
  },
  {
    id: 'CTL-011-b',
    requirement: 'CTL-011',
    file: 'reference/partitions/leader-and-isr/leader-and-isr.ts',
    from: 'if (errorCode === errorCodes.NONE) {',
    to: 'if (errorCode === errorCodes.NONE || errorCode === errorCodes.STALE_CONTROLLER_EPOCH) {',
    killedBy: 'leader-and-isr/stale-epochs',
  },
];

/** All of them run in ZooKeeper mode, which ended with this release line. */
export const zkBrokerMutants: readonly Mutant[] = mutants.map((mutant) => ({
  ...mutant,
  mode: 'zk',
  release: '3.9.2',
}));
