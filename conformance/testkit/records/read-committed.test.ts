import { expect, test } from 'vitest';
import { readBatches } from '../../wire/batch.ts';
import { batch, records } from './batches.ts';
import { committedIn } from './read-committed.ts';

test.each([
  [1n, [1n, 2n]],
  [0n, []],
])('after OFFSET_OUT_OF_RANGE at 0, the read goes on at the log start %s', async (start, offsets) => {
  const { batches } = readBatches(batch(records(2, 0n), { baseOffset: 1n }));
  const client = {
    listOffset: async () => ({ offset: start }),
    fetch: async (_topic, _partition, from) => ({
      errorCode: from === 0n ? 1 : 0,
      batches: from === 1n ? batches : [],
      partition: {},
    }),
  };
  expect((await committedIn(client, 'topic')).map(({ offset }) => offset)).toEqual(offsets);
});
