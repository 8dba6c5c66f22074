/** Mutants of the migration from ZooKeeper to KRaft. */
import type { Mutant } from './define.ts';

const folder = 'reference/cluster/migration';
const driver = `${folder}/migration-driver.ts`;

/** Of controllers and brokers on the way: the cluster begins in ZooKeeper mode. */
const onTheWay: readonly Omit<Mutant, 'mode' | 'release'>[] = [
  {
    id: 'MIG-002-a',
    requirement: 'MIG-002',
    file: driver,
    from: "return isReady ? 'controllers are ready'",
    to: "return isReady !== undefined ? 'controllers are ready'",
    killedBy: 'migration/next-controller',
  },
  {
    id: 'MIG-003-a',
    requirement: 'MIG-003',
    file: driver,
    from: 'if (brokers.length === 0 || !isReady)',
    to: 'if (brokers.length === 0)',
    killedBy: 'migration/take-over',
  },
  {
    id: 'MIG-004-a',
    requirement: 'MIG-004',
    file: 'reference/node/kraft/open-migration.ts',
    from: 'migrationStateOf(image) !== migrationStates.preMigration;',
    to: 'migrationStateOf(image) >= migrationStates.none;',
    killedBy: 'migration/take-over',
  },
  {
    id: 'MIG-005-a',
    requirement: 'MIG-005',
    file: `${folder}/claim-cluster.ts`,
    from: "path: CONTROLLER_PATH, data, mode: 'persistent'",
    to: "path: CONTROLLER_PATH, data, mode: 'ephemeral'",
    killedBy: 'migration/take-over',
  },
  {
    id: 'MIG-007-a',
    requirement: 'MIG-007',
    file: `${folder}/read-cluster.ts`,
    from: "records.push(...(yield* readSettings('topics', [...topics.keys()])));",
    to: '',
    killedBy: 'migration/kraft-mode',
  },
  {
    id: 'MIG-009-a',
    requirement: 'MIG-009',
    file: `${folder}/read-cluster.ts`,
    from: 'nextProducerId: last.firstId + last.length',
    to: 'nextProducerId: last.firstId',
    killedBy: 'migration/kraft-mode',
  },
  {
    id: 'MIG-010-a',
    requirement: 'MIG-010',
    file: driver,
    from: 'topics: [...names, ...delta.deletedTopics.map(({ name }) => name)],',
    to: 'topics: [],',
    killedBy: 'migration/take-over',
  },
  {
    id: 'MIG-012-a',
    requirement: 'MIG-012',
    file: driver,
    from: 'this.#progress = { ...this.#progress, metadataOffset, metadataEpoch: this.#quorumEpoch! };',
    to: 'this.#progress = { ...this.#progress, metadataEpoch: Math.min(metadataOffset, 0) };',
    killedBy: 'migration/take-over',
  },
  {
    id: 'MIG-013-a',
    requirement: 'MIG-013',
    file: driver,
    from: 'yield* writeEverything({ guard: this.#guard!, image: this.#image });',
    to: '',
    killedBy: 'migration/next-controller',
  },
  {
    id: 'MIG-014-a',
    requirement: 'MIG-014',
    file: 'reference/node/zookeeper/either-controller.ts',
    from: '(isInCharge() ? toKRaft : api.handler)',
    to: '(isInCharge() ? api.handler : toKRaft)',
    killedBy: 'migration/take-over',
  },
  {
    id: 'MIG-015-a',
    requirement: 'MIG-015',
    file: driver,
    from: 'this.#requests?.sendChanges(delta, image);',
    to: '',
    killedBy: 'migration/take-over',
  },
  {
    id: 'MIG-018-a',
    requirement: 'MIG-018',
    file: 'reference/hosts/sim/start-simulated.ts',
    from: 'const client = migrates ? zooKeeperClient(options, zookeeper) : undefined;',
    to: 'const client = zooKeeperClient(options, zookeeper);',
    killedBy: 'migration/kraft-mode',
  },
  {
    id: 'MIG-020-a',
    requirement: 'MIG-020',
    file: 'reference/cluster/zk-controller/election.ts',
    from: 'data: encodeControllerEpoch(epoch),',
    to: 'data: encodeControllerEpoch(last.epoch),',
    killedBy: 'migration/persistent-controller',
  },
  {
    id: 'MIG-021-a',
    requirement: 'MIG-021',
    file: 'reference/partitions/leader-and-isr/metadata-cache.ts',
    from: 'this.#removeOthers(request.topicStates, delta);',
    to: 'void delta;',
    killedBy: 'migration/deleted-while-fenced',
  },
];

export const migrationMutants: readonly Mutant[] = [
  ...onTheWay.map((mutant): Mutant => ({ ...mutant, mode: 'zk', release: '3.9.2' })),
  {
    id: 'MIG-017-a',
    requirement: 'MIG-017',
    file: 'reference/cluster/membership/register-broker.ts',
    from: 'context.migrates === true // MIG-017',
    to: 'context.migrates !== true',
    killedBy: 'migration/refused-broker',
  },
];
