/** Tests how a log is judged whose records have moved to later offsets. */
import { expect, test } from 'vitest';
import { buildBatch, parseBatches } from '../../../wire/batch.ts';
import { Topics } from './topics.ts';

/** Acknowledges and serves a to d, then serves each of the responses, and returns the violations. */
function violationsAfter(...responses) {
  const { log, violations } = new Topics().partition('t', 0);
  const recordOf = (letter, offset) => ({ offset, key: 'null', value: `"${letter}"`, timestamp: 0 });
  for (const [offset, value] of [...'abcd'].entries()) {
    log.sent.add(parseBatches(buildBatch({ records: [{ value }] }))[0], 0);
    log.acknowledged({ ...recordOf(value, offset), event: { atMs: 1 }, sentMs: 0 }, true);
  }

  for (const [from, letters] of [[0, 'abcd'], ...responses]) {
    const event = { atMs: 3 };
    for (const [at, letter] of [...letters].entries())
      log.served({ sentMs: 2, request: {} }, recordOf(letter, from + at), event);
  }
  return violations.map(({ violates, text }) => `${violates}: ${text}`);
}

test('a second copy is named as the first difference, although a later one was seen before', () => {
  expect(violationsAfter([3, 'c'], [0, 'aabcd'])).toEqual([
    expect.stringMatching(/^replaced: serves "a" at offset 1, not "b": it is stored twice/),
    'repeated: serves "a" of offset 0 again, at offset 1',
  ]);
});

test('records that have only moved are not stored twice', () => {
  expect(violationsAfter([3, 'c'], [1, 'abcd'])).toEqual(['replaced: serves "c" at offset 3, not "d"']);
});
