import { defineCase } from '../../case.ts';
import {
  partitionState,
  readUpTo,
  untilInSync,
  untilPartition,
  valuesOf,
} from '../../testkit/cluster/replicas.ts';
import { untilStored } from '../../testkit/files/partition-directory.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';

export default defineCase({
  id: 'replication/unknown-high-watermark',
  why: 'A follower hears later than its leader that a record is committed. It must keep the record when the leader changes.',
  checks: ['REP-001'],
  nodes: 3,
  needs: ['crash', 'links', 'disk'],
  // A follower that gets nothing must stay in the ISR.
  config: { 'replica.lag.time.max.ms': '300000' },
  destructive: true,
  minEvidence: { committed: 1 },

  async run(context) {
    const { client, cluster, expect, evidence, topicName } = context;
    const [first, next, last] = cluster.nodes as [number, number, number];
    const topic = topicName();
    await client.createTopic(topic, { replicas: cluster.nodes, configs: { 'min.insync.replicas': '1' } });
    await untilInSync(client, topic, cluster.nodes);
    await cluster.cut(first, next);
    await client.store(topic, 0, batch(records(1, await wallClock(client), 'a')), { acks: 1 });
    await untilStored(context, last, topic);

    // The last replica has the record, and learns nothing more.
    await cluster.cut(first, last);
    await cluster.cut(next, last);
    await cluster.mend(first, next);
    const { highWatermark } = await client.eventually(
      async () => await client.fetch(topic, 0, 0n, { maxWaitMs: 0 }),
      (answer) => answer.highWatermark === 1n,
    );
    if (highWatermark === 1n) evidence('committed');

    await cluster.stop(first, 'kill');
    await untilPartition(client, topic, ({ leader }) => leader === next);
    const connection = await client.connect(last);
    await client.eventually(
      async () => await partitionState(client, topic, { connection }),
      ({ leader }) => leader === next,
    );
    await cluster.stop(next, 'kill');
    await untilPartition(client, topic, ({ leader }) => leader === last);
    const read = await readUpTo(client, topic, 1n, { connection: await client.connect(last) });
    expect('REP-001', valuesOf(read), 'records at the last replica').equals(['a0']);
  },
});
