import * as fc from 'fast-check';
import { batchArbitrary } from 'kafka-tck/properties';
import { test } from 'vitest';
import { batchAt } from './log.ts';

test('a batch without its last byte is invalid', async () => {
  // fc.assert returns a promise. Without `await` the test ends before it has the result.
  await fc.assert(fc.property(batchArbitrary(), ({ bytes }) => !batchAt(Buffer.from(bytes.slice(0, -1)))));
});
