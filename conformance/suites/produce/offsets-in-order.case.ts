import { defineCase } from '../../case.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, codecs, contents, records } from '../../testkit/records/batches.ts';

export default defineCase({
  id: 'produce/offsets-in-order',
  why: 'The returned base offset is that of the first record, and the others follow.',
  checks: ['PRD-007'],
  axes: { version: { api: 'Produce', from: 3 } },

  async run({ client, expect, axis, topicName }) {
    const topic = topicName();
    await client.createTopic(topic);
    const version = Number(axis.version);
    const now = await wallClock(client);
    let end = 0n;
    for (const [step, count] of [1, 7, 2, 40, 3].entries()) {
      const codec = version >= 7 ? codecs[step]! : codecs[step % 4]!;
      const sent = records(count, now, `b${step}-`);
      const result = await client.produce(topic, 0, batch(sent, { codec }), { version });
      expect.undeclared('PIPE-011', result.errorCode, `error code of batch ${step}`).isError('NONE').orStop();
      expect('PRD-007.1', result.baseOffset, `base offset of batch ${step}`).equals(end);
      end += BigInt(count);
    }
    const offsets = contents(await client.fetchAll(topic, 0)).map(({ offset }) => offset);
    expect('PRD-007.1', offsets, 'offsets in the log', 'offset').equals(
      Array.from({ length: Number(end) }, (_, i) => BigInt(i)),
    );
  },
});
