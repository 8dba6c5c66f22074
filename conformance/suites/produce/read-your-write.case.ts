import { defineCase } from '../../case.ts';
import { sideIssue } from '../../driver/checks/meaning.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, contents, records } from '../../testkit/records/batches.ts';

export default defineCase({
  id: 'produce/read-your-write',
  why: 'A producer may tell other clients where to find its record.',
  checks: ['PRD-009'],
  axes: { acks: [1, -1] },
  minEvidence: { read: 10 },

  async run({ client, expect, axis, evidence, topicName }) {
    // After each acknowledged write, a Fetch on another connection must find the records at the returned
    // offset at once.
    const topic = topicName();
    await client.createTopic(topic);
    const now = await wallClock(client);
    const reader = await client.connect();
    for (let i = 0; i < 10; i++) {
      const sent = records(2, now, `r${i}-`).map((record) => ({
        ...record,
        headers: [{ key: 'h', value: 'v' }],
      }));
      const { errorCode, baseOffset } = await client.produce(topic, 0, batch(sent), {
        acks: Number(axis.acks),
      });
      expect.undeclared('PIPE-011', errorCode, `error code of write ${i}`).isError('NONE').orStop();
      const read = await client.fetch(topic, 0, baseOffset, { maxWaitMs: 0, connection: reader });
      expect('PRD-009', read.highWatermark, `high watermark after write ${i}`, sideIssue).equals(
        baseOffset + 2n,
      );
      const values = contents(read.batches).map(({ value }) => value);
      const written = [`r${i}-0`, `r${i}-1`];
      // A base offset that is too low also returns earlier records.
      const consequence = written.every((value) => values.includes(value)) ? 'offset' : 'records';
      expect('PRD-009', values, `values read at ${baseOffset}`, {
        consequence,
        isSideIssue: consequence === 'offset',
      }).equals(written);
      evidence('read');
    }
  },
});
