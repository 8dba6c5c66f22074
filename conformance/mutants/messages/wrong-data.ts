/**
 * Bugs that lose or repeat data, for the tests of the runner. Each changes the messages of a correct broker,
 * and only while `isOn` holds, so that a test can choose the moment.
 */

import * as code from '../../../spec/protocol/generated/error-codes.ts';
import { asList } from '../../driver/client/destinations.ts';
import type { Sent } from '../../driver/security/refusals.ts';
import { crc32c } from '../../wire/crc32c.ts';
import type { Tree } from '../../wire/tree.ts';
import { type Limitation, withNumbers, withRows } from './limitation.ts';

export type Bug = (isOn: (sent: Sent) => boolean) => Limitation[];

const withPartition = (body: Tree, index: number): Tree =>
  withNumbers(body, /^(index|partition|partitionIndex)$/, () => index);

function withSecondPartition(topic: Tree): Tree {
  const [first] = asList(topic.assignments);
  return first
    ? { ...topic, assignments: [first, { ...first, partitionIndex: 1 }] }
    : { ...topic, numPartitions: 2 };
}

const withFirstPartition = (topic: Tree): Tree => ({
  ...topic,
  partitions: asList(topic.partitions).filter(({ partitionIndex }) => partitionIndex === 0),
});

/** Makes the log of a topic with one partition appear empty: a hidden second partition takes its place. */
export const emptiedLog: Bug = (isOn) => [
  {
    apis: ['CreateTopics'],
    request: (sent) => ({ ...sent, body: withRows(sent.body, 'topics', withSecondPartition) }),
    response: (body) => withNumbers(body, /^numPartitions$/, () => 1),
  },
  { apis: ['Metadata'], response: (body) => withRows(body, 'topics', withFirstPartition) },
  {
    apis: ['Produce', 'Fetch', 'ListOffsets'],
    request: (sent) => ({ ...sent, body: withPartition(sent.body, isOn(sent) ? 1 : 0) }),
    response: (body) => withPartition(body, 0),
  },
];

export const acknowledgedFencedWrite: Bug = (isOn) => [
  {
    apis: ['Produce'],
    response: (body, sent) =>
      withRows(body, 'responses.partitionResponses', (row) =>
        row.errorCode === code.INVALID_PRODUCER_EPOCH && isOn(sent) ? { ...row, errorCode: code.NONE } : row,
      ),
  },
];

const inResponses =
  (api: string, path: string, change: (row: Tree) => Tree): Bug =>
  (isOn) => [
    {
      apis: [api],
      response: (body, sent) =>
        isOn(sent) ? withRows(body, path, (row) => ({ ...row, ...change(row) })) : body,
    },
  ];

export const skippedFirstBatch: Bug = inResponses('Fetch', 'responses.partitions', ({ records }) => {
  const bytes = Buffer.from(records as Uint8Array);
  const isFirst = bytes.length > 0 && bytes.readBigInt64BE() === 0n;
  // A batch begins with its base offset (8 bytes) and the length of the rest (4 bytes).
  return { records: isFirst ? bytes.subarray(12 + bytes.readInt32BE(8)) : bytes };
});

export const lostCommit: Bug = inResponses('OffsetFetch', 'topics.partitions', () => ({
  committedOffset: -1n,
}));

export const unreadableFetch: Bug = (isOn) => [
  { apis: ['Fetch'], frame: (payload, sent) => (isOn(sent) ? payload.subarray(0, 20) : payload) },
];

/** Stores a retry again, because the broker gets it without its producer id. */
export const storedRetry: Bug = (isOn) => {
  const seen = new Set<string>();
  const plainIfRepeated = (row: Tree): Tree => {
    const bytes = Buffer.from(row.records as Uint8Array);
    const isRetry = seen.has(bytes.toString('hex'));
    seen.add(bytes.toString('hex'));
    // Bytes 43 to 56 are the producer id, epoch and base sequence, which become −1. The CRC is at byte 17.
    bytes.fill(0xff, 43, 57).writeUInt32BE(crc32c(bytes.subarray(21)) >>> 0, 17);
    return isRetry ? { ...row, records: bytes } : row;
  };
  const request = (sent: Sent): Sent =>
    isOn(sent) ? { ...sent, body: withRows(sent.body, 'topicData.partitionData', plainIfRepeated) } : sent;
  return [{ apis: ['Produce'], request }];
};
