import { describe, expect, test } from 'vitest';
import { type AnomalyKind, anomalies } from './anomalies.ts';
import { HistoryChecker } from './check-history.ts';
import type { End, Operation, Poll, Send } from './operations.ts';

const place = { topic: 't', partition: 0 };
const send = (offset: number | undefined, value: string, more: Partial<Send> = {}): Send => ({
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
const end = (transaction: string, result: End['result']): Operation => ({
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

/** For each kind of anomaly, a history that has it, and one that nearly has it. */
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
  'torn-transaction': {
    has: [send(0, 'a', inT1), send(1, 'b', inT1), send(2, 'c'), poll('0a 2c', committed)],
    lacks: [send(0, 'a', inT1), send(1, 'b', inT1), send(2, 'c'), poll('0a', committed)],
  },
  'uncommitted-read': {
    has: [send(0, 'a', inT1), poll('0a', committed), send(1, 'b', inT1), end('t1', 'committed')],
    lacks: [send(0, 'a', inT1), send(1, 'b', inT1), poll('0a', committed), end('t1', 'committed')],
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

const fromStart = (partition = 0): Operation => ({
  op: 'seek',
  process: 'c',
  ...place,
  partition,
  offset: 0,
});
const withoutOffset = (value: string, more: Partial<Send> = {}): Send => send(undefined, value, more);
const final = { final: true };

test('one visible record proves the commit of a transaction whose end is unknown', () => {
  const read = (first: string, second: string): string[] =>
    kindsIn([
      send(0, 'a', inT1),
      send(0, 'b', { ...inT1, partition: 1 }),
      end('t1', 'unknown'),
      fromStart(0),
      fromStart(1),
      poll(first, { ...committed, ...final }),
      poll(second, { ...committed, ...final, partition: 1 }),
    ]);
  expect([read('0a', ''), read('0a', '0b'), read('', '')]).toEqual([['torn-transaction'], [], []]);
});

describe('a record that was acknowledged without an offset, and never read,', () => {
  const deleted = (before: number): Operation => ({ op: 'delete', ...place, before });
  test.each([
    ['after a final read', [withoutOffset('a'), withoutOffset('b'), poll('0a', final)]],
    ['in an empty log', [withoutOffset('a'), fromStart(), poll('', final)]],
    ['when a later one of its process was read', [withoutOffset('a'), withoutOffset('b'), poll('0b')]],
    ['after the deleted ones', [send(1, 'a'), withoutOffset('b'), deleted(1), poll('1a', final)]],
  ])('is lost %s', (_, operations) => expect(kindsIn(operations)).toEqual(['lost-record']));

  test.each([
    ['late', [withoutOffset('a'), withoutOffset('b'), poll('0a')]],
    ['before the first offset that was read', [withoutOffset('a'), withoutOffset('b'), poll('1b', final)]],
    ['deleted', [withoutOffset('a'), deleted(1), fromStart(), poll('', final)]],
    ['sent after the final read', [fromStart(), poll('', final), withoutOffset('a')]],
    ['unreplicated', [withoutOffset('a', { acks: 'leader' }), fromStart(), poll('', final)]],
  ])('may be %s', (_, operations) => expect(kindsIn(operations)).toEqual([]));
});

test('a duplicate is found if it is read before its send completes', () => {
  expect(kindsIn([poll('0a 1a'), send(0, 'a', { idempotent: true })])).toEqual(['duplicate-record']);
});

test('sends without offsets are ordered by their first copies', () => {
  const sends = [withoutOffset('a'), withoutOffset('b')];
  expect(kindsIn([...sends, poll('0b 1a')])).toEqual(['send-order']);
  expect(kindsIn([...sends, poll('0a 1b 2a')])).toEqual([]);
  expect(kindsIn([...sends, poll('1b 2a')])).toEqual([]);
});

test('a new leader may reuse an offset that only the old leader acknowledged', () => {
  expect(kindsIn([send(0, 'a', { acks: 'leader' }), send(0, 'b'), poll('0b', final)])).toEqual([]);
});

test('a commit without a response may take effect late, or never', () => {
  expect(kindsIn([commit(3, 'unknown'), commit(5), found(3)])).toEqual([]);
  expect(kindsIn([commit(3, 'unknown'), found(1)])).toEqual([]);
});
