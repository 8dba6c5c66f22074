import { defineCase } from '../../case.ts';
import { setTopicConfigs } from '../../testkit/admin/configs.ts';
import { Brokers } from '../../testkit/cluster/brokers.ts';
import { createDurableTopic, untilTopicInSync } from '../../testkit/cluster/durable-topics.ts';
import {
  Partition,
  partitionApis,
  producedPartition,
  withoutError,
} from '../../testkit/cluster/partition-requests.ts';

/** The settings before and after the writes, which do not fit into one segment afterwards. */
const limits = {
  bytes: {
    before: { 'max.message.bytes': '2000000', 'segment.bytes': '4000000' },
    after: { 'segment.bytes': '1048576' },
    // The value is the key too.
    values: ['v'.repeat(550_000)],
  },
  index: {
    before: { 'index.interval.bytes': '1' },
    after: { 'segment.index.bytes': '96' },
    values: Array.from({ length: 40 }, (_, at) => `v${at}`),
  },
};

export default defineCase({
  id: 'replication/more-than-a-segment',
  why: 'A follower that catches up can get more in one response than a segment or its index has room for.',
  checks: ['GUA-064'],
  nodes: 3,
  needs: ['restart'],
  apis: { ...partitionApis, IncrementalAlterConfigs: 0 },
  axes: { limit: ['bytes', 'index'] },
  destructive: true,
  trigger: 'fault',

  async run(context) {
    // Write while a follower is stopped, and then lower the size of a segment or its index below what was
    // written. The follower must still catch up. `twin` is an untouched topic, which shows that the broker
    // itself is back.
    const { axis, expect, topicName, untestable } = context;
    const { before, after, values } = limits[axis.limit as keyof typeof limits];
    const brokers = new Brokers(context);
    const partition = new Partition(brokers, topicName());
    const twin = topicName('twin');
    await createDurableTopic(brokers, partition.topic, { configs: before });
    await createDurableTopic(brokers, twin);
    const follower = brokers.others((await partition.untilLed()).leader).at(-1)!;

    await brokers.stop(follower);
    for (const value of values) {
      const response = await partition.deliver(partition.produceRequest(await partition.batchOf(value)));
      if (!withoutError(producedPartition(response))) untestable('the subject refuses the records');
    }
    await setTopicConfigs(context, partition.topic, after);

    await brokers.start(follower);
    await untilTopicInSync(brokers, twin);
    const isInSync = await brokers.within(brokers.failoverMs, async () => {
      const view = await partition.led(follower);
      return view?.replicas.every((id) => view.isr.includes(id)) || undefined;
    });
    const what = 'whether the follower rejoins the ISR, as it does for another topic';
    expect('GUA-064', isInSync ?? false, what, { key: `rejoins-beyond-${axis.limit}` }).equals(true);
  },
});
