import { defineCase } from '../../case.ts';
import { preparation } from '../../driver/waits.ts';
import { Brokers } from '../../testkit/cluster/brokers.ts';
import { createDurableTopic, untilTopicInSync } from '../../testkit/cluster/durable-topics.ts';
import {
  Partition,
  partitionApis,
  producedPartition,
  withoutError,
} from '../../testkit/cluster/partition-requests.ts';
import { batch } from '../../testkit/records/batches.ts';

/** After this time a leader has answered the Fetch that a paused follower has left behind. */
const followerFetchMs = 700;
const count = 6;

export default defineCase({
  id: 'replication/diverged-below-log-start',
  why: 'A former leader must rejoin even if the offsets at which its log diverges were deleted while it was away.',
  checks: ['REP-030', 'GUA-064'],
  nodes: 3,
  needs: ['pause'],
  apis: { ...partitionApis, DeleteRecords: 0 },
  destructive: true,
  trigger: 'fault',

  async run(context) {
    // A leader stores records that its paused followers never get, and is paused itself. Its successor writes
    // other records at these offsets and deletes some of them. The former leader must then rejoin the ISR.
    // `twin` is an untouched topic, which shows that the broker itself is back.
    const { client, expect, topicName } = context;
    const brokers = new Brokers(context);
    const partition = new Partition(brokers, topicName());
    const twin = topicName('twin');
    for (const topic of [partition.topic, twin]) await createDurableTopic(brokers, topic);
    await partition.deliver(partition.produceRequest(await partition.batchOf('common')));
    const { leader: former } = await partition.untilLed();
    const followers = brokers.others(former);

    await brokers.pause(...followers);
    await client.sleep(followerFetchMs);
    for (let at = 0; at < count; at++) {
      const row = await partition.produce(former, await partition.batchOf(`lost-${at}`), {
        acks: 1,
        timeoutMs: 200,
      });
      if (!withoutError(row)) break;
    }
    await brokers.pause(former);
    await brokers.resume(...followers);

    // The new log start offset is inside this batch, and between two batches of the former leader.
    const records = new Array(count).fill(await partition.recordOf('new'));
    const { baseOffset } = producedPartition(
      await partition.deliver(partition.produceRequest(batch(records))),
    )!;
    const topics = [{ name: partition.topic, partitions: [{ partitionIndex: 0, offset: baseOffset + 3n }] }];
    const deleteAt = async (leader: number): Promise<unknown> => {
      const response = await brokers.ask(leader, 'DeleteRecords', client.version('DeleteRecords', 2), {
        topics,
        timeoutMs: 5_000,
      });
      return withoutError(response?.topics[0]?.partitions[0]);
    };
    await brokers.waitFor(
      preparation('the deletion of records'),
      async () => await partition.atLeader(deleteAt),
    );

    await brokers.resume(former);
    await untilTopicInSync(brokers, twin);
    const isInSync = await brokers.within(brokers.failoverMs, async () => {
      const view = await partition.led(followers[0]);
      return view?.replicas.every((id) => view.isr.includes(id)) || undefined;
    });
    const what = 'whether the former leader rejoins the ISR, as it does for another topic';
    for (const id of ['REP-030', 'GUA-064'] as const)
      expect(id, isInSync ?? false, what, { key: 'rejoins' }).equals(true);
  },
});
