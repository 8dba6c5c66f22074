import { NOT_CONTROLLER } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { isRetriable } from '../../driver/client/retriable-errors.ts';
import { jsonOf, ZooKeeper } from '../../driver/client/zookeeper.ts';
import {
  expectMetadataCopied,
  migrationEnabled,
  readMigrationState,
  restartWith,
} from '../../testkit/admin/migration.ts';
import { ControllerConnection } from '../../testkit/cluster/controllers.ts';
import { eventualIsr } from '../../testkit/cluster/replicas.ts';
import { errorOfCreation, eventualStateZnode } from '../../testkit/cluster/zk-topics.ts';
import { FakeBroker } from '../../testkit/peers/fake-broker.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';
import type { Tree } from '../../wire/tree.ts';
import { askForProducerId } from './producer-id.ts';

/** Longer than a take-over takes. */
const settledAfterMs = 3_000;

export default defineCase({
  id: 'migration/take-over',
  why: 'The cluster must have one controller at all times, and be able to roll back.',
  checks: ['MIG-003', 'MIG-004', 'MIG-005', 'MIG-010', 'MIG-012', 'MIG-014', 'MIG-015', 'MIG-023'],
  since: '3.7',
  until: '4.0',
  nodes: 2,
  controllers: 1,
  needs: ['zookeeper', 'migration'],
  destructive: true,

  async run(context) {
    // Enable the migration node by node. The KRaft controller refuses changes until all brokers have
    // registered. Then it claims /controller and copies the metadata, and a new topic reaches both ZooKeeper
    // and the brokers.
    const { client, cluster, expect, topicName } = context;
    const [first, second] = cluster.nodes as [number, number];
    const kraft = cluster.controller!;
    const zookeeper = await ZooKeeper.open(context);
    const both = { client, zookeeper };
    const topic = topicName();
    await client.createTopic(topic, { replicas: cluster.nodes });

    await cluster.start(kraft, migrationEnabled);
    const broker = await FakeBroker.open(context, 71);
    const registered = await client.eventually(
      async () => await broker.register('first'),
      ({ errorCode }) => errorCode !== NOT_CONTROLLER,
    );
    expect('MIG-004', registered.errorCode, 'error code of a broker in KRaft mode before the copy').isError(
      'BROKER_ID_NOT_REGISTERED',
    );
    const controller = await ControllerConnection.open(context, kraft);
    const creation = {
      name: topicName('refused'),
      numPartitions: 1,
      replicationFactor: 1,
      assignments: [],
      configs: [],
    };
    const refused = await controller.call('CreateTopics', {
      topics: [creation],
      timeoutMs: 3_000,
      validateOnly: false,
    });
    const [answer] = refused.topics as readonly Tree[];
    expect('MIG-004', answer?.errorCode, 'error code of CreateTopics before the copy').isError(
      'NOT_CONTROLLER',
    );

    await restartWith(context, first, migrationEnabled);
    await client.sleep(settledAfterMs);
    const early = await readMigrationState(zookeeper);
    expect('MIG-003', early.kraftEpoch, 'kraftControllerEpoch while a broker is missing').equals(-1);

    for (const node of cluster.nodes.slice(1)) await restartWith(context, node, migrationEnabled);
    const copied = await expectMetadataCopied(context, zookeeper);
    const claimed = copied.controller;
    expect('MIG-005', claimed?.brokerId, 'controller in ZooKeeper').equals(kraft).orStop();
    expect('MIG-005', claimed!.znode.ephemeralOwner, 'session that owns /controller').equals(0n);
    const epoch = await zookeeper.get('/controller_epoch');
    expect('MIG-005', epoch?.mzxid, 'change of /controller_epoch').equals(claimed!.znode.czxid);
    expect('MIG-005', epoch?.version, 'number of elections').equals(claimed!.epoch);

    const later = topicName('later');
    const created = await client.eventually(
      async () => await errorOfCreation(client, later, [[first, second]]),
      (errorCode) => errorCode !== NOT_CONTROLLER,
    );
    expect('MIG-014', created, 'error code of CreateTopics at a broker in ZooKeeper mode')
      .isError('NONE')
      .orStop();
    const stored = await eventualStateZnode(both, later, 0, ({ isr }) => isr.length === 2);
    expect('MIG-010', stored?.isr, 'ISR of the new topic in ZooKeeper').equals([first, second]);
    const { offset } = await client.eventually(
      async () => await readMigrationState(zookeeper),
      (now) => now.offset > copied.offset,
    );
    expect('MIG-012', offset > copied.offset, 'the offset in /migration has moved').equals(true);
    const { leader } = await eventualIsr(client, later, [first, second]);
    expect('MIG-015', leader, 'its leader in Metadata', 'cluster-state').equals(first);
    const known = jsonOf(await zookeeper.get(`/brokers/topics/${later}`)).topic_id;
    expect('MIG-010', known, 'its id in ZooKeeper').equals(await client.topicId(later));
    const bytes = batch(records(1, await wallClock(client)));
    const { errorCode } = await client.eventually(
      async () => await client.produce(later, 0, bytes),
      (found) => !isRetriable(found.errorCode),
    );
    expect('MIG-015', errorCode, 'error code of Produce to the new topic').isError('NONE');
    expect('MIG-014', (await askForProducerId(client)).errorCode, 'error code of InitProducerId').isError(
      'NONE',
    );
  },
});
