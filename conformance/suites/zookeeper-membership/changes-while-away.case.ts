/**
 * Lowers max.message.bytes of a topic in ZooKeeper, once while the broker is connected and once after its
 * session has ended. The broker must apply both changes, the second when it has registered again.
 */
import { MESSAGE_TOO_LARGE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { ZooKeeper } from '../../driver/client/zookeeper.ts';
import { preparation, promised } from '../../driver/waits.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records, sizedBatch } from '../../testkit/records/batches.ts';

export default defineCase({
  id: 'zookeeper-membership/changes-while-away',
  why: 'A broker gets no notifications from ZooKeeper while it has no session.',
  checks: ['MEM-014'],
  needs: ['zookeeper', 'partition'],
  config: { 'zookeeper.session.timeout.ms': '6000' },
  destructive: true,

  async run(context) {
    const { client, cluster, expect, topicName } = context;
    const [node] = cluster.nodes as [number];
    const zookeeper = await ZooKeeper.open(context);
    const topic = topicName();
    await client.createTopic(topic, { replicas: [node] });
    await client.store(topic, 0, batch(records(1, await wallClock(client))));
    const setMaxBytes = async (bytes: number, notification: object): Promise<void> => {
      const data = JSON.stringify({ version: 1, config: { 'max.message.bytes': String(bytes) } });
      await zookeeper.change(
        { set: `/config/topics/${topic}`, data },
        { create: '/config/changes/config_change_', data: JSON.stringify(notification), isSequential: true },
      );
    };
    const refusalOf = async (bytes: number): Promise<number> =>
      await client.eventually(
        async () => (await client.produce(topic, 0, sizedBatch(bytes, await wallClock(client)))).errorCode,
        (errorCode) => errorCode === MESSAGE_TOO_LARGE,
      );

    await setMaxBytes(500, { version: 1, entity_type: 'topics', entity_name: topic });
    await independently(context, async () => {
      expect('MEM-014', await refusalOf(600), 'error code after a notification of version 1').isError(
        'MESSAGE_TOO_LARGE',
      );
    });

    const server = cluster.zookeeper!;
    await cluster.cut(node, server);
    await cluster.cut(server, node);
    const registered = async (): Promise<boolean> =>
      (await zookeeper.get(`/brokers/ids/${node}`)) !== undefined;
    await client.waitFor(preparation('the end of the session'), registered, (is) => !is);
    await setMaxBytes(200, { version: 2, entity_path: `topics/${topic}` });
    await cluster.mend(node, server);
    await cluster.mend(server, node);
    await client.waitFor(promised('MEM-006', 'a new registration'), registered, Boolean);
    expect('MEM-014', await refusalOf(300), 'error code after a change during its absence').isError(
      'MESSAGE_TOO_LARGE',
    );
  },
});
