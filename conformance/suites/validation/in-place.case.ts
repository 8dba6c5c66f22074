import { defineCase } from '../../case.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, type Codec, codecs, records } from '../../testkit/records/batches.ts';

const crcAt = 17;

export default defineCase({
  id: 'validation/in-place',
  why: 'The checksum of the producer protects the records only if they are stored unchanged.',
  checks: ['VAL-014'],
  axes: { codec: codecs },

  async run(context) {
    const { client, expect, axis, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const now = await wallClock(client);
    await context.eachExample([1, 50].entries(), async ([round, count]) => {
      const bytes = batch(records(count, now, `r${round}-`), { codec: axis.codec as Codec });
      const { errorCode, baseOffset } = await client.produce(topic, 0, bytes);
      expect.undeclared('PIPE-011', errorCode, `error code of batch ${round}`).isError('NONE').orStop();
      const lastOffset = baseOffset + BigInt(count - 1);
      const { batches } = await client.fetch(topic, 0, lastOffset, { maxWaitMs: 500 });
      expect('VAL-014', batches[0]?.bytes.slice(crcAt), `bytes of batch ${round} from crc on`).equals(
        bytes.slice(crcAt),
      );
    });
  },
});
