import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { invalidRequest } from '../../driver/endings.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, type Codec, contents, records } from '../../testkit/records/batches.ts';

export default defineCase({
  id: 'validation/wrong-deltas',
  why: 'Old clients left the offset deltas in compressed batches at 0.',
  checks: ['VAL-019'],
  axes: { codec: ['gzip', 'snappy', 'lz4', 'zstd'], deltas: ['all zero', 'gap'] },
  minEvidence: { records: 3 },

  async run({ client, expect, axis, evidence, topicName }) {
    // Produce a compressed batch with wrong offset deltas between two valid ones. The broker may refuse or
    // renumber it, but the offsets in the log must be consecutive.
    const topic = topicName();
    await client.createTopic(topic);
    const now = await wallClock(client);
    const deltas = axis.deltas === 'gap' ? [0, 1, 7] : [0, 0, 0];
    const sent = records(3, now).map((record, i) => ({ ...record, offsetDelta: deltas[i]! }));
    const bytes = batch(sent, { codec: axis.codec as Codec, lastOffsetDelta: 2 });
    const before = records(2, now, 'before-');
    await client.store(topic, 0, batch(before));
    const { errorCode } = await invalidRequest('VAL-019', 'Produce', client.produce(topic, 0, bytes));
    await client.store(topic, 0, batch(records(1, now, 'after-')));

    const stored = await client.fetchAll(topic, 0);
    const read = contents(stored).map(({ offset, value }) => ({ offset, value }));
    const kept = [...before, ...(errorCode === NONE ? sent : []), ...records(1, now, 'after-')];
    const consecutive = kept.map(({ value }, i) => ({ offset: BigInt(i), value }));
    expect(
      'VAL-019',
      read,
      `offsets and values after a batch that got error code ${errorCode}`,
      'records',
    ).equals(consecutive);
    expect(
      'VAL-019',
      stored.every(({ crcValid }) => crcValid),
      'all checksums are valid',
    ).equals(true);
    evidence('records', read.length);
    await client.expectAlive();
  },
});
