import { NONE, NOT_LEADER_OR_FOLLOWER } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { followerFetchMs } from '../../testkit/cluster/held-followers.ts';
import { untilInSync, untilLeader } from '../../testkit/cluster/replicas.ts';
import { storeAtLeader } from '../../testkit/cluster/replicated-topic.ts';
import { offsetSpec } from '../../testkit/records/list-offsets.ts';
import { oneRecordBatch } from '../../testkit/records/waiting-fetch.ts';

export default defineCase({
  id: 'offsets/after-an-election',
  why: 'After an election, the latest offset must not be lower than an offset that a consumer has already read.',
  checks: ['LOF-016'],
  nodes: 3,
  needs: ['restart'],
  destructive: true,

  async run(context) {
    // Elect a leader that has an uncommitted record, so its high watermark is below the start of its epoch.
    // ListOffsets for the latest offset must fail until the followers have caught up.
    const { client, cluster, expect, topicName, eachExample, untestable } = context;
    const replicas = cluster.nodes.slice(0, 3);
    const [old, next, last] = replicas as [number, number, number];
    const topic = topicName();
    await client.createTopic(topic, { replicas, configs: { 'min.insync.replicas': '3' } });
    await untilInSync(client, topic, replicas);
    await client.store(topic, 0, await oneRecordBatch(client));

    // From here on the ISR is below min.insync.replicas, so the high watermark stays where it is (ISR-005).
    await cluster.stop(last, 'clean');
    await untilInSync(client, topic, [old, next]);
    await storeAtLeader(client, topic, 1);
    // No response shows that the follower has the record.
    await client.sleep(followerFetchMs);
    await cluster.stop(old, 'clean');
    await cluster.start(last);
    await untilLeader(context, topic, [next, last], 'ELE-033');
    const { baseOffset: epochStartOffset } = await client.store(topic, 0, await oneRecordBatch(client), {
      acks: 1,
    });
    const { errorCode, highWatermark } = await client.fetch(topic, 0, 0n, { maxWaitMs: 0 });
    if (errorCode !== NONE || highWatermark >= epochStartOffset)
      untestable('the high watermark of the new leader is not below the start of its epoch');

    const { min, max } = client.versions('ListOffsets')!;
    const versions = [5, Math.min(4, max)].filter((version) => min <= version && version <= max);
    await eachExample(min > 5 ? [min] : versions, async (version) => {
      const listed = await client.eventually(
        async () => await client.listOffset(topic, 0, offsetSpec.latest, { version }),
        (result) => result.errorCode !== NOT_LEADER_OR_FOLLOWER,
      );
      expect('LOF-016', listed.errorCode, `error code of ListOffsets v${version}`).isError(
        version >= 5 ? 'OFFSET_NOT_AVAILABLE' : 'LEADER_NOT_AVAILABLE',
      );
    });

    await cluster.start(old);
    await untilInSync(client, topic, replicas);
    const known = await client.eventually(
      async () => await client.listOffset(topic, 0, offsetSpec.latest),
      ({ offset }) => offset > epochStartOffset,
    );
    expect('LOF-016', known.offset, 'latest offset after the followers have the records').equals(
      epochStartOffset + 1n,
    );
  },
});
