import { defineCase } from '../../case.ts';
import {
  afterRetention,
  agedBatchBytes,
  createForRetention,
  earliest,
  produceAged,
} from '../../testkit/records/retention.ts';

/** retention.bytes relative to the size of three segments, and the number of deleted segments out of six. */
const limitsOf = (batchBytes: number): readonly (readonly [number, bigint])[] => [
  [-1, 3n],
  [0, 3n],
  [1, 2n],
  [3 * batchBytes, 0n],
];

export default defineCase({
  id: 'retention/by-size',
  why: 'Consumers can rely on retention.bytes of data being available.',
  checks: ['RET-002'],
  waitsFor: ['retention'],

  async run(context) {
    const { expect, topicName } = context;
    const batchBytes = await agedBatchBytes(context);
    const limits = limitsOf(batchBytes);
    for (const [more] of limits) {
      const bytes = 3 * batchBytes + more;
      await createForRetention(context, topicName(`${bytes}`), {
        'retention.ms': '-1',
        'retention.bytes': `${bytes}`,
      });
      await produceAged(context, topicName(`${bytes}`), [0n, 0n, 0n, 0n, 0n, 0n]);
    }
    await afterRetention(context, 'age');
    await context.eachExample(limits, async ([more, gone]) => {
      const bytes = 3 * batchBytes + more;
      const at = `earliest offset of six segments of ${batchBytes} bytes under retention.bytes=${bytes}`;
      expect('RET-002', await earliest(context, topicName(`${bytes}`)), at, 'log-start').equals(gone);
    });
  },
});
