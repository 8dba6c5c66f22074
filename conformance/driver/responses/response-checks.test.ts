/**
 * Tests that the checks below the cases blame only the field that disagrees, and no state of a correct
 * cluster.
 */
import { expect, test } from 'vitest';
import { buildBatch } from '../../wire/batch.ts';
import { fetchBody, listOffsetsBody, produceBody } from '../client/data-requests.ts';
import { ResponseChecks } from './response-checks.ts';

const place = { topic: 't', id: '', partition: 0 };
const batchOf = (count, more = {}) => buildBatch({ records: Array(count).fill({ value: 'v' }), ...more });

/** A new partition on three brokers, of which node 1 leads. */
function partition() {
  const state = { hasFault: false };
  const checks = new ResponseChecks([{ id: 1 }, { id: 2 }, { id: 3 }], () => state.hasFault);
  let ordinal = 0;
  const send = (api, version, body, node = 1) => {
    const request = { api, version, body, sent: { ordinal: ordinal++, node } };
    checks.sent(request);
    return (response) => checks.received(request, { ordinal: ordinal++, node }, response, 0);
  };
  const producing = (records, acks = -1) => {
    const answer = send('Produce', 9, produceBody(9, { ...place, records, acks }));
    return (baseOffset, errorCode = 0) =>
      answer({ responses: [{ name: 't', partitionResponses: [{ index: 0, errorCode, baseOffset }] }] });
  };
  const fetching = (node) => {
    const answer = send('Fetch', 12, fetchBody(12, { ...place, offset: 0n }), node);
    return (highWatermark, lastStableOffset = highWatermark) => {
      const row = { partitionIndex: 0, errorCode: 0, highWatermark, lastStableOffset, logStartOffset: 0n };
      answer({ responses: [{ topic: 't', partitions: [row] }] });
    };
  };
  const listed = (offset, timestamp = -1n) =>
    send(
      'ListOffsets',
      7,
      listOffsetsBody(7, { ...place, timestamp }),
    )({
      topics: [{ name: 't', partitions: [{ partitionIndex: 0, errorCode: 0, offset, timestamp: -1n }] }],
    });
  checks.creating('t');
  listed(0n);
  producing(batchOf(3))(0n);
  const blamed = () => checks.found.map(({ field }) => field);
  return { checks, state, producing, fetching, listed, blamed };
}

test.each([
  ['highWatermark', ({ fetching, listed }) => [fetching()(2n), listed(3n)]],
  ['highWatermark', ({ fetching, listed }) => [listed(3n), fetching()(4n)]],
  ['offset', ({ fetching, listed }) => [listed(2n), fetching()(3n)]],
  ['lastStableOffset', ({ fetching }) => fetching()(3n, 2n)],
  ['baseOffset', ({ producing, listed }) => [producing(batchOf(1))(0n), listed(4n)]],
])('blames %s if the other responses agree (%#)', (field, exchangeWith) => {
  const log = partition();
  exchangeWith(log);
  expect(log.blamed()).toEqual([field]);
});

test.each([
  ['a follower that lags', ({ fetching, listed }) => [fetching(2)(1n), listed(3n)]],
  [
    'a Fetch that was sent before an acknowledgement',
    ({ fetching, producing, listed }) => {
      const answer = fetching();
      producing(batchOf(2))(3n);
      answer(3n);
      listed(5n);
    },
  ],
  [
    'requests that overtake each other',
    ({ producing, listed }) => {
      const [first, second] = [producing(batchOf(1)), producing(batchOf(2))];
      listed(5n);
      second(3n);
      first(5n);
    },
  ],
  [
    'a retry, a timeout and acks=1',
    ({ producing, listed, fetching }) => {
      const records = batchOf(1, { producerId: 7n, producerEpoch: 0, baseSequence: 0 });
      producing(records)(3n);
      producing(records)(3n);
      producing(batchOf(1))(-1n, 7);
      producing(batchOf(1), 1)(5n);
      fetching()(4n);
      listed(6n);
    },
  ],
  [
    'a retry of a batch that was stored without an acknowledgement',
    ({ producing, listed }) => {
      const records = batchOf(1, { producerId: 7n, producerEpoch: 0, baseSequence: 0 });
      producing(records)(-1n, 7);
      producing(batchOf(2))(4n);
      producing(records)(3n);
      listed(6n);
    },
  ],
  [
    'a new leader after a fault',
    ({ state, listed, fetching }) => {
      listed(3n);
      state.hasFault = true;
      fetching()(1n);
    },
  ],
  ['a log that two responses show to be short', ({ fetching, listed }) => [fetching()(2n), listed(2n)]],
])('blames no field for %s', (_, exchangeWith) => {
  const log = partition();
  exchangeWith(log);
  expect(log.blamed()).toEqual([]);
});

test('one wrong value violates each rule under which it was returned', () => {
  const { checks, listed } = partition();
  listed(-5n, -1n);
  listed(-5n, -2n);
  expect(checks.found.map(({ rule }) => rule)).toEqual(['LOF-001.1', 'LOF-002.1']);
});
