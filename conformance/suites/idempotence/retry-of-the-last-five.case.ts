import { defineCase } from '../../case.ts';
import { sideIssue } from '../../driver/checks/meaning.ts';
import { IdempotentProducer } from '../../testkit/producers/idempotent-producer.ts';
import { readEndOffset } from '../../testkit/records/appends.ts';

/** The number of records and the base sequence of each batch. */
const counts = [1, 3, 2, 1, 4, 1, 5, 1];
const baseSequences = counts.map((_, i) => counts.slice(0, i).reduce((sum, count) => sum + count, 0));

export default defineCase({
  id: 'idempotence/retry-of-the-last-five',
  why: 'After a lost connection a producer resends all in-flight batches, up to five.',
  checks: ['IDM-001', 'IDM-016', 'PRD-037'],
  apis: { InitProducerId: 0 },
  axes: { version: { api: 'Produce', from: 3 } },
  minEvidence: { recognised: 10 },

  async run({ client, expect, axis, evidence, topicName, eachExample }) {
    // Write seven batches, and send the last five again in mixed order. Each retry must get its original
    // offset, and must not be appended.
    const topic = topicName();
    await client.createTopic(topic);
    const producer = await IdempotentProducer.openManual(client, topic);
    const send = (i: number) =>
      producer.send(baseSequences[i]!, { count: counts[i]!, version: Number(axis.version) });
    const offsets: bigint[] = [];
    for (let i = 0; i < 7; i++) {
      const { errorCode, baseOffset } = await send(i);
      expect.undeclared('PIPE-011', errorCode, `error code of batch ${i}`).isError('NONE').orStop();
      offsets.push(baseOffset);
    }
    const end = await readEndOffset(client, topic);
    await eachExample([2, 3, 4, 5, 6, 6, 2, 5, 3, 4], async (i) => {
      const retry = await send(i);
      expect('IDM-001', retry.errorCode, `error code of batch ${i} sent again`, sideIssue).isError('NONE');
      expect('IDM-001', retry.baseOffset, `base offset of batch ${i} sent again`, sideIssue).equals(
        offsets[i],
      );
      expect('IDM-016', retry.logAppendTimeMs, `log append time of batch ${i} sent again`, 'time').equals(
        producer.newest,
      );
      const start = Number(axis.version) >= 5 && retry.errorCode === 0 ? retry.logStartOffset : 0n;
      expect('PRD-037', start, `log start offset of batch ${i} sent again`).equals(0n);
      if (retry.errorCode === 0) evidence('recognised');
    });
    expect(
      'IDM-001',
      await readEndOffset(client, topic),
      'log end offset after ten retries',
      'records',
    ).equals(end);
    const next = await send(7);
    expect('IDM-001', next.errorCode, 'error code of the next batch after the retries', sideIssue).isError(
      'NONE',
    );
  },
});
