/**
 * A KRaft controller takes over a cluster in ZooKeeper mode. From then on it must write each change both to
 * its metadata log and to ZooKeeper, and tell the brokers. Two fake brokers, with the ids `brokerA` and
 * `brokerB`, record what they are told. "Entities" are settings, quotas, credentials, ACLs and delegation
 * tokens.
 */
import { NOT_CONTROLLER } from '../../../spec/protocol/generated/error-codes.ts';
import { type CaseContext, defineCase } from '../../case.ts';
import { jsonOf, ZooKeeper } from '../../driver/client/zookeeper.ts';
import { TOPIC } from '../../testkit/admin/configs.ts';
import {
  expectMetadataCopied,
  migrationEnabled,
  readMigrationState,
  restartWith,
} from '../../testkit/admin/migration.ts';
import { assignedTopic } from '../../testkit/admin/topics.ts';
import { ControllerConnection, untilQuorumLeader } from '../../testkit/cluster/controllers.ts';
import { firstErrorIn } from '../../testkit/cluster/no-effect.ts';
import { absentController, withoutController } from '../../testkit/cluster/zk-controller.ts';
import { fakeBrokerConfig } from '../../testkit/peers/fake-broker.ts';
import { FakeVoter } from '../../testkit/peers/fake-voter.ts';
import { FakeZkBroker, requestedPartitions } from '../../testkit/peers/fake-zk-broker.ts';
import { isApi } from '../../testkit/peers/own-requests.ts';
import type { Tree } from '../../wire/tree.ts';
import { BothStores } from './both-stores.ts';
import {
  awaitedBroker,
  brokerA,
  brokerB,
  configResource,
  entityChanges,
  firstEntities,
  partitionStates,
} from './entities.ts';
import { FakeMigratingBroker, fullRequestType } from './fake-migrating-broker.ts';
import {
  deletionsPath,
  producerIdsPath,
  putTopic,
  putZnode,
  readAclZnode,
  removeAll,
  removeTopic,
  settingsZnode,
  storedCredential,
  storedPartitions,
  tokenZnode,
} from './stored-cluster.ts';

/** Longer than a take-over or a write takes. */
const settledAfterMs = 3_000;
const timeoutMs = 30_000;
const lastProducerId = 5_999;

const authorizer = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS',
};

interface Migrating {
  readonly context: CaseContext;
  readonly stores: BothStores;
  readonly fakes: readonly [FakeMigratingBroker, FakeMigratingBroker];
  /** Sends the controller a request that must succeed. */
  change(api: string, body: Tree): Promise<Tree>;
}

export default defineCase({
  id: 'migration/both-stores',
  why: 'The cluster can roll back, and its brokers can serve, only while ZooKeeper and the brokers are in sync with the metadata log.',
  checks: [
    'MIG-003',
    'MIG-005',
    'MIG-006',
    'MIG-007',
    'MIG-008',
    'MIG-009',
    'MIG-010',
    'MIG-012',
    'MIG-013',
    'MIG-015',
    'MIG-016',
    'MIG-022',
    'QTA-033',
    'AUN-042',
    'ACL-028',
    'MIG-023',
  ],
  since: '3.9',
  until: '4.0',
  controllers: 1,
  needs: ['zookeeper', 'migration', 'listen', 'dataDir'],
  destructive: true,

  async run(context) {
    const migrating = await copyCluster(context);
    await changePartitions(migrating);
    await changeEntities(migrating);
    await repairZooKeeper(migrating);
    await yieldToLaterController(migrating);
  },
});

/** Writes a cluster to ZooKeeper while it has no controller, and lets the migration begin. */
async function copyCluster(context: CaseContext): Promise<Migrating> {
  const { client, cluster, expect } = context;
  const [node] = cluster.nodes as [number];
  const zookeeper = await ZooKeeper.open(context);
  const stores = new BothStores(context, zookeeper);
  for (const topic of ['kept', 'deleted']) await client.createTopic(topic, { subjectDefaults: true });
  await cluster.start(cluster.controller!, { ...migrationEnabled, ...fakeBrokerConfig, ...authorizer });
  // The controller waits for each broker that is registered in ZooKeeper, so this one holds the copy back.
  const gate = await FakeZkBroker.register(context, awaitedBroker);
  for (const each of cluster.nodes) await restartWith(context, each, migrationEnabled);
  await withoutController({ client, zookeeper }, cluster.nodes);

  await zookeeper.change({ create: `${deletionsPath}/deleted` });
  for (let version = 0; version <= 2; version++) await putTopic(zookeeper, 'states', partitionStates);
  await putTopic(zookeeper, 'moving', [
    { replicas: [brokerB, brokerA], adding: [brokerB], removing: [brokerA], leader: brokerA, isr: [brokerA] },
  ]);
  await putTopic(zookeeper, 'new', [{ replicas: [brokerB, brokerA] }]);
  Object.assign(stores.entities, firstEntities);
  for (const [path, json] of Object.entries(firstEntities)) await putZnode(zookeeper, path, json);
  // Brokers with an authorizer and with delegation tokens would have created them.
  for (const create of [
    '/kafka-acl-changes',
    '/kafka-acl-extended-changes',
    '/delegation_token/token_changes',
  ])
    await zookeeper.tryChange({ create });
  await putZnode(zookeeper, producerIdsPath, block(lastProducerId));
  const { 'deleted/0': _, 'kept/0': kept, ...before } = await storedPartitions(zookeeper);

  // Apache Kafka looks at the brokers again at once after a registration.
  const first = await FakeMigratingBroker.join(context, brokerA);
  await zookeeper.change({ delete: gate.path });
  await first.register();
  await client.sleep(settledAfterMs);
  const early = await readMigrationState(zookeeper);
  expect('MIG-003', early.kraftEpoch, 'kraftControllerEpoch while a broker with replicas is missing').equals(
    -1,
  );
  await gate.register(context);
  const second = await FakeMigratingBroker.join(context, brokerB);
  await gate.leave();
  await first.register();

  stores.fakes.push(first, second);
  stores.liveBrokers = [...cluster.nodes, brokerA, brokerB];
  await expectMetadataCopied(context, zookeeper);
  await stores.expectPartitions('MIG-007', 'after the copy', {
    ...before,
    'kept/0': { topicId: kept?.topicId ?? '' },
  });
  expect('MIG-007', first.partitionEpochOf('states/0'), 'partition epoch of a state of version 2').equals(2);
  await stores.expectEntities('MIG-007', 'after the copy', []);
  await stores.expectPartitions('MIG-008', 'after the copy', { 'deleted/0': undefined });
  await stores.expect('MIG-008', deletionsPath, async () => await zookeeper.children(deletionsPath), []);

  const request = first.requests.find(isApi('LeaderAndIsr')) ?? { body: {} as Tree };
  expect(
    'MIG-016',
    [request.body.type, requestedPartitions(request).length],
    'type and replicas of the first LeaderAndIsr',
  ).equals([fullRequestType, Object.keys(before).length]);
  const directories = async (): Promise<string[]> =>
    (await cluster.disk(node).list(''))
      .map(({ name }) => name.replace(/\..*-stray$/, '-stray'))
      .filter((name) => /^(kept|deleted)-/.test(name))
      .sort();
  await stores.expect('MIG-016', 'directories of the broker', directories, ['deleted-0-stray', 'kept-0']);

  const controller = await ControllerConnection.open(context, cluster.controller!);
  const change = async (api: string, body: Tree): Promise<Tree> => {
    const answer = await client.eventually(
      async () => await controller.request(api, body),
      (found) => firstErrorIn(found) !== NOT_CONTROLLER,
    );
    expect('MIG-007', firstErrorIn(answer), `error code of ${api} on the copied metadata`)
      .isError('NONE')
      .orStop();
    return answer;
  };
  return { context, stores, fakes: [first, second], change };
}

/** The znode of the latest block of 1,000 producer ids. */
const block = (lastId: number): Tree => ({
  version: 1,
  broker: brokerA,
  block_start: String(lastId - 999),
  block_end: String(lastId),
});

/** Changes topics, ISRs and brokers at the controller. ZooKeeper and the fake brokers must follow. */
async function changePartitions({
  context,
  stores,
  fakes: [first, second],
  change,
}: Migrating): Promise<void> {
  const { nodes } = context.cluster;
  const reassign = async (replicas: readonly number[]): Promise<Tree> =>
    await change('AlterPartitionReassignments', {
      timeoutMs,
      topics: [{ name: 'moving', partitions: [{ partitionIndex: 0, replicas }] }],
    });

  await change('DeleteTopics', { timeoutMs, topics: [{ name: 'new' }] });
  await stores.expectPartitions('MIG-010', 'after DeleteTopics', { 'new/0': undefined });
  const left = async (): Promise<unknown> => (await stores.zookeeper.get('/config/topics/new')) ?? null;
  await stores.expect('MIG-010', 'settings of the deleted topic', left, null);

  const configs = [{ name: 'retention.ms', value: '1000010' }];
  await change('CreateTopics', {
    timeoutMs,
    topics: [assignedTopic('later', [[0, [brokerA, brokerB]]], { configs })],
  });
  await change('CreatePartitions', {
    timeoutMs,
    topics: [{ name: 'later', count: 2, assignments: [{ brokerIds: [brokerB, brokerA] }] }],
  });
  stores.entities['/config/topics/later'] = settingsZnode({ 'retention.ms': '1000010' });
  await stores.expectPartitions('MIG-010', 'after CreateTopics and CreatePartitions', {
    'later/0': { replicas: [brokerA, brokerB], leader: brokerA, isr: [brokerA, brokerB] },
    'later/1': { replicas: [brokerB, brokerA], leader: brokerB, isr: [brokerA, brokerB] },
  });

  await first.changeIsr('states/0', [first]);
  await second.changeIsr('states/1', [second]);
  await first.changeIsr('moving/0', [first, second]);
  await stores.expectPartitions('MIG-010', 'after AlterPartition', {
    'states/0': { leader: brokerA, isr: [brokerA] },
    'states/1': { leader: brokerB, isr: [brokerB], isRecovering: false },
    'moving/0': { replicas: [brokerB], adding: [], removing: [], leader: brokerB, isr: [brokerB] },
  });
  await second.changeIsr('states/1', [first, second]);
  await reassign([brokerA]);
  await stores.expectPartitions('MIG-010', 'after a larger ISR and a reassignment', {
    'states/1': { isr: [brokerA, brokerB] },
    'moving/0': { adding: [brokerA], removing: [brokerB], isr: [brokerB] },
  });

  await second.broker.heartbeat({ wantFence: true });
  stores.liveBrokers = [...nodes, brokerA];
  await stores.expectPartitions('MIG-010', 'after a broker was fenced', {
    'states/1': { leader: brokerA, isr: [brokerA] },
    'moving/0': { leader: -1 },
  });
  await change('CreateTopics', { timeoutMs, topics: [assignedTopic('missed', [[0, [brokerB, brokerA]]])] });
  await stores.expectPartitions('MIG-010', 'without that broker', {
    'missed/0': { leader: brokerA, isr: [brokerA] },
  });
  await second.serve();
  const isTold = 'missed/0' in second.knowledge([]).metadata;
  context.expect('MIG-015', isTold, 'whether the fenced broker was notified of a new topic').equals(false);
  await second.broker.heartbeat();
  stores.liveBrokers = [...nodes, brokerA, brokerB];
  await stores.expectPartitions('MIG-010', 'after that broker was unfenced', {
    'moving/0': { leader: brokerB },
  });

  const { controller } = await readMigrationState(stores.zookeeper);
  for (const { broker, requests } of [first, second]) {
    const senders = requests.map(
      ({ body }) => `${body.controllerId} ${body.controllerEpoch} ${body.brokerEpoch}`,
    );
    context
      .expect(
        'MIG-015',
        [...new Set(senders)],
        `controller, its epoch and the epoch of broker ${broker.id} in requests`,
      )
      .equals([`${controller?.brokerId} ${controller?.epoch} ${broker.epoch}`]);
  }
}

/**
 * Changes entities and allocates producer ids. ZooKeeper must follow, and /migration must note the offset.
 */
async function changeEntities({ context, stores, fakes: [{ broker }], change }: Migrating): Promise<void> {
  const { expect } = context;
  for (const { id, api, body, znodes } of entityChanges) {
    await change(api, typeof body === 'function' ? body() : body);
    Object.assign(stores.entities, znodes);
    await stores.expectEntities(id, `after ${api}`, Object.keys(znodes));
  }

  const { highWatermark } = await untilQuorumLeader(context);
  const given = await change('AllocateProducerIds', { brokerId: broker.id, brokerEpoch: broker.epoch });
  expect('MIG-009', given.producerIdStart, 'first producer id', 'other').atLeast(BigInt(lastProducerId + 1));
  await expectTaken(stores, 'MIG-010', Number(given.producerIdStart) + Number(given.producerIdLen) - 1);

  const isNoted = async (): Promise<boolean> =>
    (await readMigrationState(stores.zookeeper)).offset >= highWatermark;
  await stores.expect('MIG-012', 'whether /migration has the offset of the last change', isNoted, true);
  const { offset } = await readMigrationState(stores.zookeeper);
  expect('MIG-012', BigInt(offset), 'offset in /migration').atMost(
    (await untilQuorumLeader(context)).highWatermark - 1n,
  );
}

async function expectTaken(stores: BothStores, id: 'MIG-010' | 'MIG-013', producerId: number): Promise<void> {
  const isTaken = async (): Promise<boolean> => {
    const { block_start: start, block_end: end } = jsonOf(await stores.zookeeper.get(producerIdsPath));
    return Number(end) >= producerId && Number(start) <= Number(end);
  };
  await stores.expect(id, `whether the block in ZooKeeper reaches producer id ${producerId}`, isTaken, true);
}

/** Makes the only controller lose its leadership and win it again, and returns its quorum epoch. */
async function reelect(context: CaseContext): Promise<number> {
  const { leader, epoch } = await untilQuorumLeader(context);
  await (await FakeVoter.open(context, { id: 99, node: leader })).vote({ replicaEpoch: epoch + 1 });
  const look = async (): Promise<number> => (await untilQuorumLeader(context)).epoch;
  return await context.client.eventually(look, (found) => found > epoch);
}

/** Commits a change, which a controller that no longer owns ZooKeeper must not write there. */
async function changeInLogAlone(
  { context, stores, change }: Migrating,
  why: string,
  value: string,
): Promise<void> {
  await change('IncrementalAlterConfigs', {
    resources: [configResource(TOPIC, 'moving', 'retention.ms', value)],
  });
  await context.client.sleep(settledAfterMs);
  await stores.expectEntities('MIG-010', `after a change when ${why}`, []);
  stores.entities['/config/topics/moving'] = settingsZnode({ 'retention.ms': value });
}

/**
 * Makes ZooKeeper differ from the metadata log in every way, as if many changes had not reached it. After its
 * next election the controller must repair all of it.
 */
async function repairZooKeeper(migrating: Migrating): Promise<void> {
  const { context, stores } = migrating;
  const { zookeeper } = stores;
  const before = await storedPartitions(zookeeper);
  const producerId = lastProducerId + 1;
  await putZnode(zookeeper, '/migration', {
    ...jsonOf(await zookeeper.get('/migration')),
    kraft_controller_id: 999,
  });
  await changeInLogAlone(migrating, 'another controller has written /migration', '3000001');

  const changeZnode = async (path: string, fields: Tree): Promise<void> =>
    await putZnode(zookeeper, path, { ...jsonOf(await zookeeper.get(path)), ...fields });
  const staleFields = {
    'states/partitions/0/state': { leader: brokerB },
    'states/partitions/1/state': { leader_epoch: 0 },
    'states/partitions/2/state': { isr: [brokerA, brokerB] },
    'later/partitions/0/state': { leader_recovery_state: 1 },
    moving: { partitions: { 0: [brokerB] }, adding_replicas: {}, removing_replicas: {} },
  };
  for (const [path, fields] of Object.entries(staleFields))
    await changeZnode(`/brokers/topics/${path}`, fields);
  await removeTopic(zookeeper, 'missed');
  await zookeeper.change({ delete: '/config/topics/missed' });
  await putTopic(zookeeper, 'gone', [{ replicas: [brokerA], leader: brokerA }]);
  await putZnode(zookeeper, producerIdsPath, block(lastProducerId));
  const stale = {
    '/config/topics/states': settingsZnode({ 'retention.ms': '2000001', 'segment.ms': '1' }),
    '/config/topics/later': settingsZnode({ 'retention.ms': '1000010', 'segment.ms': '1' }),
    [`/config/brokers/${brokerA}`]: settingsZnode({ 'log.retention.ms': '1000004' }),
    '/config/users/CN%3Dbob': settingsZnode({ 'SCRAM-SHA-512': storedCredential(5_000) }),
    '/config/users/gone': settingsZnode({ 'SCRAM-SHA-256': storedCredential(5_000) }),
    '/config/clients/gone': settingsZnode({ consumer_byte_rate: '1' }),
    '/config/clients/app': settingsZnode({ consumer_byte_rate: '1000008', producer_byte_rate: '1' }),
    '/kafka-acl/Topic/states': readAclZnode('ann', 'bob'),
    '/kafka-acl/Topic/gone': readAclZnode('ann'),
    '/delegation_token/tokens/one': tokenZnode('one', 8_000_000_000_000),
    '/delegation_token/tokens/gone': tokenZnode('gone', 8_000_000_000_000),
  };
  const missing = [
    '/config/brokers/<default>',
    `/config/brokers/${brokerB}`,
    '/config/users/dora',
    '/config/ips/10.0.0.1',
    '/kafka-acl/Topic/later',
    '/delegation_token/tokens/two',
  ];
  for (const [path, json] of Object.entries(stale)) await putZnode(zookeeper, path, json);
  for (const path of missing) await removeAll(zookeeper, path);

  const epochOf = async (): Promise<unknown> => (await readMigrationState(zookeeper)).controller?.epoch;
  const epoch = Number(await epochOf());
  await reelect(context);
  const when = 'after the next election';
  await stores.expectPartitions('MIG-013', when, { ...before, 'gone/0': undefined });
  const changed = [...Object.keys(stale), ...missing].filter((path) => !path.startsWith('/delegation_token'));
  await stores.expectEntities('MIG-013', when, changed);
  await expectTaken(stores, 'MIG-013', producerId);
  await stores.expect('MIG-005', `controller epoch ${when}`, epochOf, epoch + 1);
}

/**
 * Writes /controller as a controller of a later quorum epoch would. The real controller must leave ZooKeeper
 * alone until that znode names an earlier quorum epoch than its own.
 */
async function yieldToLaterController(migrating: Migrating): Promise<void> {
  const { context, stores } = migrating;
  const { client, cluster, expect } = context;
  const { zookeeper } = stores;
  const claimOf = (kraftControllerEpoch: number): Tree => ({
    ...JSON.parse(absentController),
    kraftControllerEpoch,
  });
  const epoch = Number((await readMigrationState(zookeeper)).controller?.epoch) + 1;
  await zookeeper.change(
    { set: '/controller', data: JSON.stringify(claimOf(1_000)) },
    { set: '/controller_epoch', data: `${epoch}` },
  );
  await changeInLogAlone(migrating, 'another controller has written /controller_epoch', '3000002');

  const quorumEpoch = await reelect(context);
  for (const claimed of [1_000, quorumEpoch]) {
    await putZnode(zookeeper, '/controller', claimOf(claimed));
    await client.sleep(settledAfterMs);
    const { controller } = await readMigrationState(zookeeper);
    expect('MIG-006', controller?.epoch, `controller epoch after a claim of quorum epoch ${claimed}`).equals(
      epoch,
    );
  }
  await putZnode(zookeeper, '/controller', claimOf(quorumEpoch - 1));
  await stores.expectEntities('MIG-013', 'after a claim of an earlier quorum epoch', [
    '/config/topics/moving',
  ]);
  const progress = jsonOf(await zookeeper.get('/migration'));
  expect(
    'MIG-012',
    [progress.kraft_controller_id, progress.kraft_controller_epoch],
    'writer of /migration',
  ).equals([cluster.controller, quorumEpoch]);
  const lastEpoch = async (): Promise<unknown> => migrating.fakes[0].requests.at(-1)?.body.controllerEpoch;
  await stores.expect('MIG-015', 'controller epoch of the last request', lastEpoch, epoch + 1);
}
