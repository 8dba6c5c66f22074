import { defineCase } from '../../case.ts';
import { setTopicConfigs } from '../../testkit/admin/configs.ts';
import { backgroundTimeoutMs } from '../../testkit/cluster/background-timeout.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch } from '../../testkit/records/batches.ts';
import { CompactedTopic, recordOffsets } from '../../testkit/records/compacted-topic.ts';
import { lastOffset } from '../../wire/batch.ts';

export default defineCase({
  id: 'compaction/gap-at-the-end',
  why: 'If the active segment is empty, the cleaner can remove the last record of the log. No later batch leads a consumer past it.',
  checks: ['CMP-009'],
  apis: { InitProducerId: 0, IncrementalAlterConfigs: 0 },
  waitsFor: ['compaction'],

  async run(context) {
    // End a log with a record without a key, which the cleaner removes, and an empty active segment. A Fetch
    // at the removed offset must still return a batch that leads the consumer past it.
    const { client, cluster, expect, topicName, untestable } = context;
    const table = await CompactedTopic.create(context, topicName(), { 'cleanup.policy': 'delete' });
    const timestamp = await wallClock(client);
    const { producerId, producerEpoch } = await client.initProducerId();
    const producer = { producerId, producerEpoch, baseSequence: 0 };
    const large = [table.filler(timestamp)];
    await table.sendRecords(large, producer);
    const last = await table.sendRecords([{ key: null, value: 'last', timestamp }]);
    // Apache Kafka rolls the segment for this retry before it recognizes the batch.
    const retry = await client.produce(table.topic, 0, batch(large, producer));
    if (retry.baseOffset > last) untestable('the subject stores a retry again (IDM-001)');
    await setTopicConfigs(context, table.topic, { 'cleanup.policy': 'compact' });

    const { errorCode, batches } = await client.within(
      backgroundTimeoutMs(cluster.waits.compactionMs),
      async () => await client.fetch(table.topic, 0, last),
      (response) => !recordOffsets(response.batches).includes(last),
      { intervalMs: 500 },
    );
    if (recordOffsets(batches).includes(last))
      untestable('the subject does not clean the last record of a log');
    expect('CMP-009', errorCode, 'error code of a Fetch at the removed offset').isError('NONE').orStop();
    const reached = batches.length > 0 ? lastOffset(batches.at(-1)!) + 1n : last;
    expect('CMP-009', reached, 'offset that a consumer reaches', {
      consequence: 'stall',
      key: 'gap-at-the-end',
    }).atLeast(last + 1n);
  },
});
