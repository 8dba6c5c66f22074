import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { preparation } from '../../driver/waits.ts';
import { brokerSetting } from '../../testkit/admin/broker-settings.ts';
import { untilLeader } from '../../testkit/cluster/replicas.ts';
import { oneRecordBatch } from '../../testkit/records/waiting-fetch.ts';

const checkpointInterval = 'replica.high.watermark.checkpoint.interval.ms';
const defaultCheckpointMs = 5_000;
/** Only whole blocks of 4 KiB are lost, and each of these records fills more than one. */
const [records, valueBytes] = [4, 5_000];

export default defineCase({
  id: 'isr/lost-committed-records',
  why: 'The stored high watermark is synced, and the records below it need not be. After a power loss it can be above the log.',
  checks: ['ISR-029'],
  needs: ['restart', 'kill', 'powerLoss'],
  optionalConfig: { [checkpointInterval]: '200' },
  destructive: true,

  async run(context) {
    const { client, cluster, expect, topicName } = context;
    const [topic, replica] = [topicName(), cluster.nodes.at(-1)!];
    await client.createTopic(topic, { replicas: [replica], configs: { 'min.insync.replicas': '1' } });
    for (let count = 0; count < records; count++)
      await client.store(topic, 0, await oneRecordBatch(client, 'x'.repeat(valueBytes)));
    // No client can observe the checkpoint.
    await client.sleep(2 * Number((await brokerSetting(context, checkpointInterval)) ?? defaultCheckpointMs));

    await cluster.stop(replica, 'kill', 'cut');
    await cluster.start(replica);
    await untilLeader(context, topic, [replica]);
    const { highWatermark } = await client.waitFor(
      preparation('a Fetch without an error'),
      async () => await client.fetch(topic, 0, 0n, { maxWaitMs: 0 }),
      ({ errorCode }) => errorCode === NONE,
    );
    const { baseOffset } = await client.store(topic, 0, await oneRecordBatch(client, 'next'));
    const what = 'high watermark after the power loss, compared with the offset of the next record';
    expect('ISR-029', highWatermark, what).atMost(baseOffset);
  },
});
