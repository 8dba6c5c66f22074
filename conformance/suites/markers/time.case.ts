import { defineCase } from '../../case.ts';
import { transactionApis } from '../../testkit/producers/transactions.ts';
import { TxnWriter } from '../../testkit/producers/writers.ts';
import { wallClock } from '../../testkit/records/appends.ts';

export default defineCase({
  id: 'markers/time',
  why: 'Retention and the expiry of producer state use the timestamp of the marker.',
  checks: ['MARK-026', 'MARK-032'],
  apis: transactionApis,
  axes: { timestampType: ['CreateTime', 'LogAppendTime'] },

  async run(context) {
    const { client, expect, axis, topicName } = context;
    const topic = topicName();
    const timestampType = String(axis.timestampType);
    await client.createTopic(topic, { configs: { 'message.timestamp.type': timestampType } });
    const txn = await TxnWriter.open(context, topic, 'producer');
    for (const committed of [true, false]) {
      await txn.add(1);
      await client.sleep(50);
      const before = await wallClock(client);
      const { marker } = await txn.end(committed);
      if (!marker) return;
      const after = (await wallClock(client)) + 1n;
      expect('MARK-032', marker.timestampType, 'timestamp type').equals(timestampType);
      expect('MARK-026.1', marker.maxTimestamp, 'max timestamp', 'time').atLeast(before - 1n);
      expect('MARK-026.1', marker.maxTimestamp, 'max timestamp', 'time').atMost(after);
      expect('MARK-026.1', marker.records[0]?.timestamp, 'timestamp of its record', 'time').equals(
        marker.maxTimestamp,
      );
    }
  },
});
