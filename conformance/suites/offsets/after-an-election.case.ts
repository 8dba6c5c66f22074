import { NONE, NOT_LEADER_OR_FOLLOWER } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { requireEffectiveCuts } from '../../testkit/cluster/held-followers.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';
import { eventualPartition, untilInSync } from '../../testkit/cluster/replicas.ts';
import { untilStored } from '../../testkit/files/partition-directory.ts';
import { IdempotentProducer } from '../../testkit/producers/idempotent-producer.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';
import { special } from '../../testkit/records/list-offsets.ts';

export default defineCase({
  id: 'offsets/after-an-election',
  why: 'After an election, the latest offset must not be lower than an offset that a consumer has already read.',
  checks: ['LOF-016'],
  nodes: 3,
  needs: ['links', 'crash', 'disk'],
  apis: { ListOffsets: 5 },
  // Followers that get nothing must stay in the ISR.
  config: { 'replica.lag.time.max.ms': '300000' },
  destructive: true,
  minEvidence: { elected: 1 },

  async run(context) {
    const { client, cluster, expect, evidence, topicName, untestable } = context;
    await requireEffectiveCuts(context);
    const [old, next, last] = cluster.nodes as [number, number, number];
    const topic = topicName();
    await client.createTopic(topic, { replicas: cluster.nodes });
    const producer = await IdempotentProducer.open(client, topic);
    await producer.write(2, 'a');
    await untilInSync(client, topic, cluster.nodes);

    // Only the next leader gets the record, so that it stays above the high watermark.
    for (const source of [old, next]) await cluster.cut(source, last);
    await client.store(topic, 0, batch(records(1, await wallClock(client), 'b')), { acks: 1 });
    await untilStored(context, next, topic, 2);
    await cluster.stop(old, 'kill');
    const { leader } = await eventualPartition(client, topic, (state) => [next, last].includes(state.leader));
    if (leader !== next) untestable('the replica without the record was elected');
    evidence('elected');

    const latest = async (version: number) => await client.listOffset(topic, 0, special.latest, { version });
    const led = await client.eventually(
      async () => await latest(5),
      ({ errorCode }) => errorCode !== NOT_LEADER_OR_FOLLOWER,
    );
    expect('LOF-016', led.errorCode, 'error code of ListOffsets v5').isError('OFFSET_NOT_AVAILABLE');
    await independently(context, async () => {
      const older = await latest(4);
      expect('LOF-016', older.errorCode, 'error code of ListOffsets v4').isError('LEADER_NOT_AVAILABLE');
    });

    await cluster.mend(next, last);
    const known = await client.eventually(
      async () => await latest(5),
      ({ errorCode }) => errorCode === NONE,
    );
    expect('LOF-016', known.offset, 'latest offset after the follower has the record').equals(3n);
  },
});
