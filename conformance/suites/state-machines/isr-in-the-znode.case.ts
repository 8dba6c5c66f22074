import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import type { NodeRequest } from '../../driver/client/client.ts';
import { fetchBody } from '../../driver/client/data-requests.ts';
import { jsonOf } from '../../driver/client/zookeeper.ts';
import { eventualIsr, sortedIds } from '../../testkit/cluster/replicas.ts';
import {
  createTopicByZnode,
  eventualStateZnode,
  readStateZnode,
  statePath,
} from '../../testkit/cluster/zk-topics.ts';
import { acceptingAnswer, FakeZkBroker } from '../../testkit/peers/fake-zk-broker.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';
import type { Tree } from '../../wire/tree.ts';

const follower = 901;
const lagMs = 3_000;
/** The version of Fetch that followers send under this protocol version. */
const fetchVersion = 10;

/** These versions have one list of partitions, each with the name of its topic. */
const listed = ({ body }: NodeRequest): readonly Tree[] =>
  (body.ungroupedPartitionStates ?? body.ungroupedPartitions ?? []) as readonly Tree[];

/** Builds the fake broker's successful response in these old versions. */
function oldAnswer(request: NodeRequest): Tree {
  if (request.api !== 'LeaderAndIsr' && request.api !== 'StopReplica') return acceptingAnswer(request);
  const partitionErrors = listed(request).map(({ topicName, partitionIndex }) => ({
    topicName: topicName!,
    partitionIndex: partitionIndex!,
    errorCode: NONE,
  }));
  return { errorCode: NONE, partitionErrors };
}

export default defineCase({
  id: 'state-machines/isr-in-the-znode',
  why: 'A cluster keeps its old protocol version until all brokers are upgraded, and its controller rejects AlterPartition.',
  checks: ['STM-023', 'STM-012', 'MEM-003'],
  needs: ['zookeeper', 'listen'],
  apis: { Fetch: fetchVersion },

  config: { 'inter.broker.protocol.version': '2.1', 'replica.lag.time.max.ms': String(lagMs) },
  destructive: true,

  async run(context) {
    // Under inter.broker.protocol.version 2.1 a leader writes its ISR to the state znode itself. A fake
    // follower lags and then catches up, and the znode and the metadata must show that.
    const { client, cluster, expect, topicName } = context;
    const [node] = cluster.nodes as [number];
    const topic = topicName();
    const fake = await FakeZkBroker.register(context, follower);
    fake.answerTo = oldAnswer;
    const { zookeeper } = fake;
    const registration = jsonOf(await zookeeper.get(`/brokers/ids/${node}`));
    expect('MEM-003', registration.version, 'version of the registration').equals(4);
    await fake.untilReceived('UpdateMetadata', 'MEM-008');
    await createTopicByZnode({ client, zookeeper }, topic, [[node, follower]]);
    const write = async (timeoutMs: number): Promise<number> =>
      (await client.produce(topic, 0, batch(records(1, await wallClock(client))), { timeoutMs })).errorCode;
    await client.store(topic, 0, batch(records(1, await wallClock(client))));

    const shrunk = await eventualStateZnode({ client, zookeeper }, topic, 0, ({ isr }) => isr.length === 1);
    expect('STM-023', shrunk, 'state after the follower has lagged', 'cluster-state').equals({
      leader: node,
      leaderEpoch: 0,
      isr: [node],
      controllerEpoch: 1,
      partitionEpoch: 1,
    });
    const isAnnounced = (requests: readonly NodeRequest[]): boolean =>
      requests
        .filter(({ api }) => api === 'UpdateMetadata')
        .flatMap(listed)
        .some((state) => state.topicName === topic && (state.isr as readonly number[]).length === 1);
    expect('STM-023', isAnnounced(await fake.eventually(isAnnounced)), 'UpdateMetadata has the smaller ISR')
      .equals(true)
      .orStop();
    expect(
      'STM-023',
      (await eventualIsr(client, topic, [node])).isr,
      'ISR in Metadata',
      'cluster-state',
    ).equals([node]);
    const look = async (): Promise<string[]> => await zookeeper.children('/isr_change_notification');
    expect('STM-023', await client.eventually(look, ({ length }) => length === 0), 'notifications').equals(
      [],
    );

    const toLeader = await client.connect(node);
    const atTheEnd = fetchBody(fetchVersion, { topic, id: '', partition: 0, offset: 1n, maxWaitMs: 0 });
    const grown = await client.eventually(
      async () => {
        await toLeader.call('Fetch', fetchVersion, { ...atTheEnd, replicaId: follower });
        return await readStateZnode(zookeeper, topic);
      },
      (state) => state?.isr.length === 2,
    );
    expect('STM-023', sortedIds(grown?.isr ?? []), 'ISR after it has caught up', 'cluster-state').equals(
      sortedIds([node, follower]),
    );

    // Name another leader in the znode: the former one must neither overwrite it nor acknowledge records.
    // This is skipped if it has already shrunk the ISR again, because it then needs no further write to the
    // znode.
    const path = statePath(topic);
    const data = JSON.stringify({ ...jsonOf(await zookeeper.get(path)), leader: follower, leader_epoch: 1 });
    if ((await zookeeper.tryChange({ set: path, data, version: grown!.partitionEpoch })) === undefined) {
      expect(
        'STM-023',
        await write(3 * lagMs),
        'error code of Produce after another node wrote the znode',
        'error',
      ).notEquals(NONE);
      expect('STM-023', (await zookeeper.get(path))?.data, 'state after it', 'cluster-state').equals(data);
    }

    await zookeeper.change({ create: `/admin/delete_topics/${topic}` });
    const stops = (requests: readonly NodeRequest[]): unknown[] =>
      requests
        .filter((request) => request.api === 'StopReplica' && listed(request)[0]?.topicName === topic)
        .map(({ body }) => body.deletePartitions);
    const seen = stops(await fake.eventually((requests) => stops(requests).includes(true)));
    expect('STM-012', seen, 'delete_partitions of StopReplica').equals([false, true]);
  },
});
