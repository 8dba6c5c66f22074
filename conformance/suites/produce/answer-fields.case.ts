import { defineCase } from '../../case.ts';
import { deleteRecords } from '../../testkit/admin/delete-records.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';
import { offsetAt } from '../../testkit/records/list-offsets.ts';

export default defineCase({
  id: 'produce/answer-fields',
  why: 'Clients return the log append time to the application as the timestamp of the record.',
  checks: ['PRD-020', 'PRD-037', 'RSP-024'],
  axes: { version: { api: 'Produce', from: 3 }, type: ['CreateTime', 'LogAppendTime'] },
  minEvidence: { answered: 2 },

  async run({ client, expect, axis, evidence, topicName }) {
    // Produce twice. The log append time in the response is -1 with CreateTime and the broker's time with
    // LogAppendTime. From version 5 on the response also has the log start offset.
    const topic = topicName();
    await client.createTopic(topic, { configs: { 'message.timestamp.type': String(axis.type) } });
    const version = Number(axis.version);
    const before = await wallClock(client);
    for (let i = 0; i < 2; i++) {
      // If the broker supports DeleteRecords, the log start offset is moved into the first batch, because 0
      // proves little.
      if (i > 0 && client.versions('DeleteRecords')) await deleteRecords(client, topic, 1n);
      const start = await offsetAt(client, topic, 0, 'earliest');
      const bytes = batch(records(2, before - 60_000n));
      const result = await client.produce(topic, 0, bytes, { version });
      expect.undeclared('PIPE-011', result.errorCode, `error code of batch ${i}`).isError('NONE').orStop();
      const time = expect('PRD-020.1', result.logAppendTimeMs, `log append time of batch ${i}`, 'time');
      if (axis.type === 'CreateTime') time.equals(-1n);
      else time.atLeast(before - 1_000n);
      const latest = (await wallClock(client)) + 1_000n;
      expect('PRD-020.1', result.logAppendTimeMs, `log append time of batch ${i}`, 'time').atMost(latest);
      const startShown = version >= 5 ? result.logStartOffset : start;
      expect('RSP-024', startShown, `log start offset of batch ${i}`).oneOf([start, -1n]);
      expect('PRD-037', startShown, `log start offset of batch ${i}`).equals(start);
      evidence('answered');
    }
  },
});
