import { describe, expect, test } from 'vitest';
import { type AnomalyKind, anomalies } from './anomalies.ts';
import { HistoryChecker } from './check-history.ts';
import type { Operation, Poll, Send } from './operations.ts';

const place = { topic: 't', partition: 0 };
const send = (offset: number, value: string, more: Partial<Send> = {}): Send => ({
  op: 'send',
  process: 'p',
  ...place,
  values: [value],
  result: 'ok',
  offset,
  ...more,
});
/** `0a 1b`: value a at offset 0, value b at offset 1. */
const poll = (records: string, more: Partial<Poll> = {}): Poll => ({
  op: 'poll',
  process: 'c',
  ...place,
  records: records.split(' ').flatMap((one) => (one === '' ? [] : [[Number(one[0]), one.slice(1)] as const])),
  ...more,
});
const committed = { isolation: 'read_committed' } as const;
const inT1 = { transaction: 't1' };
const end = (transaction: string, result: 'committed' | 'aborted'): Operation => ({
  op: 'end',
  transaction,
  result,
});
const own = (process: string, generation: number): Operation => ({
  op: 'own',
  process,
  group: 'g',
  ...place,
  generation,
});
const commit = (offset: number, result: 'ok' | 'unknown' = 'ok'): Operation => ({
  op: 'commit',
  process: 'c',
  group: 'g',
  ...place,
  offset,
  result,
});
const found = (offset: number): Operation => ({
  op: 'committed',
  process: 'c',
  group: 'g',
  ...place,
  offset,
});

/** Of each kind a history that has it, and one that nearly has it. */
const histories: Readonly<
  Record<AnomalyKind, { readonly has: readonly Operation[]; readonly lacks: readonly Operation[] }>
> = {
  'lost-record': {
    has: [send(0, 'a'), send(1, 'b'), send(2, 'c'), poll('0a 2c')],
    lacks: [send(0, 'a'), send(1, 'b', { result: 'unknown' }), send(2, 'c'), poll('0a 2c')],
  },
  'skipped-record': {
    has: [poll('0a 1b 2c'), poll('0a 2c', { process: 'd' })],
    lacks: [
      poll('0a 1b 2c'),
      poll('0a', { process: 'd' }),
      { op: 'seek', process: 'd', ...place, offset: 2 },
      poll('2c', { process: 'd' }),
    ],
  },
  'changed-record': {
    has: [poll('0a 1b'), poll('0a 1c', { process: 'd' })],
    lacks: [send(1, 'b', { result: 'unknown' }), poll('0a 1c'), poll('0a 1c', { process: 'd' })],
  },
  'duplicate-record': {
    has: [send(0, 'a', { idempotent: true }), poll('0a 1a')],
    lacks: [send(0, 'a'), poll('0a 1a')],
  },
  'aborted-read': {
    has: [send(0, 'a', inT1), end('t1', 'aborted'), poll('0a', committed)],
    lacks: [send(0, 'a', inT1), end('t1', 'aborted'), poll('0a')],
  },
  'own-uncommitted-read': {
    has: [send(0, 'a', inT1), poll('0a', { ...committed, ...inT1 })],
    lacks: [send(0, 'a', inT1), poll('0a', inT1)],
  },
  'circular-read': {
    has: [
      send(0, 'a', inT1),
      send(1, 'b', { process: 'q', transaction: 't2' }),
      poll('0a', { ...committed, transaction: 't2' }),
      poll('1b', { ...committed, ...inT1, process: 'd' }),
    ],
    lacks: [
      send(0, 'a', inT1),
      send(1, 'b', { process: 'q', transaction: 't2' }),
      poll('0a', { ...committed, transaction: 't2' }),
      poll('1b', { ...committed, transaction: 't3', process: 'd' }),
    ],
  },
  'unreplicated-read': {
    has: [poll('0a 1b', { highWatermark: 1 })],
    lacks: [poll('0a 1b', { highWatermark: 2 })],
  },
  'send-order': {
    has: [send(1, 'a'), send(0, 'b')],
    lacks: [send(1, 'a'), send(0, 'b', { process: 'q' })],
  },
  'read-order': {
    has: [poll('1b'), poll('0a')],
    lacks: [poll('1b'), { op: 'seek', process: 'c', ...place }, poll('0a')],
  },
  'watermark-back': {
    has: [poll('', { leaderEpoch: 1, highWatermark: 5 }), poll('', { leaderEpoch: 1, highWatermark: 4 })],
    lacks: [poll('', { leaderEpoch: 1, highWatermark: 5 }), poll('', { leaderEpoch: 2, highWatermark: 4 })],
  },
  'watermark-order': {
    has: [poll('', { logStartOffset: 2, lastStableOffset: 5, highWatermark: 4 })],
    lacks: [poll('', { logStartOffset: 4, lastStableOffset: 4, highWatermark: 4 })],
  },
  'two-owners': {
    has: [own('c', 3), own('d', 3)],
    lacks: [own('c', 3), own('d', 4)],
  },
  'lost-commit': {
    has: [commit(3), commit(5), found(3)],
    lacks: [commit(3), commit(5, 'unknown'), found(3), found(5)],
  },
};

function kindsIn(operations: readonly Operation[]): string[] {
  const checker = new HistoryChecker();
  for (const operation of operations) checker.take(operation);
  return Object.keys(checker.end().counts);
}

describe.each(Object.keys(anomalies) as AnomalyKind[])('%s', (kind) => {
  test('is found', () => expect(kindsIn(histories[kind].has)).toEqual([kind]));
  test('is not found where it nearly happens', () => expect(kindsIn(histories[kind].lacks)).toEqual([]));
});

test('records at the end are lost only after a final read', () => {
  const operations = [send(0, 'a'), send(1, 'b'), poll('0a')];
  expect(kindsIn(operations)).toEqual([]);
  expect(kindsIn([...operations, poll('', { final: true })])).toEqual(['lost-record']);
});

test('deleted records and those of open transactions may be missing', () => {
  const deleted: Operation = { op: 'delete', ...place, before: 2 };
  const seek: Operation = { op: 'seek', process: 'c', ...place, offset: 0 };
  expect(kindsIn([send(0, 'a'), send(1, 'b'), send(2, 'c'), deleted, seek, poll('2c')])).toEqual([]);
  const open = [send(0, 'a'), send(1, 'b', inT1), send(2, 'c'), seek];
  expect(kindsIn([...open, poll('0a 2c', committed)])).toEqual([]);
  expect(kindsIn([...open, end('t1', 'committed'), poll('0a 2c', committed)])).toEqual(['lost-record']);
});

test('counts all anomalies of a kind and keeps the first', () => {
  const checker = new HistoryChecker();
  for (let offset = 100; offset > 0; offset--) checker.take(send(offset, String(offset)));
  const { counts, anomalies: kept } = checker.end();
  expect([counts['send-order'], kept.length, kept[0]!.line]).toEqual([99, 10, 2]);
});
