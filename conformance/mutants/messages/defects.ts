/**
 * Defects that were seen in other brokers. Each is imitated by changing the messages of a correct broker, so
 * that the runner's own tests can show how it is judged.
 */

import { asList } from '../../driver/client/destinations.ts';
import {
  type BatchSpec,
  buildBatch,
  deleteHorizonMs,
  type ParsedBatch,
  type RecordSpec,
  readBatches,
  specOf,
} from '../../wire/batch.ts';
import { joinBytes } from '../../wire/bytes.ts';
import { decodeResponse, encodeResponse } from '../../wire/request.ts';
import type { Tree } from '../../wire/tree.ts';
import { type Limitation, withRows } from './limitation.ts';

type BatchChange = (batch: ParsedBatch) => BatchSpec;

/** Changes the batches at a path of a message. Markers, old formats and damaged bytes stay as they are. */
const withBatches = (body: Tree, path: string, change: BatchChange): Tree =>
  withRows(body, path, (row) => {
    const { batches } = readBatches((row.records ?? new Uint8Array(0)) as Uint8Array);
    if (batches.length === 0 || batches.some(({ error, crcValid, magic }) => error || !crcValid || magic < 2))
      return row;
    return {
      ...row,
      records: joinBytes(batches.map((each) => (each.control ? each.bytes : buildBatch(change(each))))),
    };
  });

const inFetch = (change: BatchChange): Limitation => ({
  apis: ['Fetch'],
  response: (body) => withBatches(body, 'responses.partitions', change),
});

export const changesRecords = (change: (record: RecordSpec) => RecordSpec): Limitation =>
  inFetch((batch) => ({ ...specOf(batch), records: specOf(batch).records!.map(change) }));

/** Tombstones vanish at the first cleaning, which is when their batch gets a delete horizon. */
export const dropsTombstones = inFetch((batch) => {
  if (deleteHorizonMs(batch) === undefined) return specOf(batch);
  const records = specOf(batch).records!.filter(({ value }) => value !== null);
  return { ...specOf(batch), records, recordsCount: records.length };
});

/** The broker stores each batch as the value of one record. */
export const oneOffsetForEachBatch: readonly Limitation[] = [
  {
    apis: ['Produce'],
    request: (sent) => ({
      ...sent,
      body: withBatches(sent.body, 'topicData.partitionData', ({ bytes, maxTimestamp }) => ({
        records: [{ key: 'batch', value: bytes, timestamp: maxTimestamp }],
      })),
    }),
  },
  inFetch(({ records, baseOffset, partitionLeaderEpoch }) => ({
    ...specOf(readBatches(records[0]!.value!).batches[0]!),
    baseOffset,
    partitionLeaderEpoch,
  })),
];

/** For one producer that sends single records: the broker accepts any sequence. */
export function renumbersSequences(): Limitation {
  let sequence = 0;
  const renumber: BatchChange = (batch) => ({
    ...specOf(batch),
    ...(batch.transactional && { baseSequence: sequence++ }),
  });
  return {
    apis: ['Produce'],
    request: (sent) => ({ ...sent, body: withBatches(sent.body, 'topicData.partitionData', renumber) }),
  };
}

export const baseOffsetZero: Limitation = {
  apis: ['Produce'],
  response: (body) =>
    withRows(body, 'responses.partitionResponses', (row) =>
      row.errorCode ? row : { ...row, baseOffset: 0n },
    ),
};

/** A lookup by time returns the first offset of the batch that has the right record. */
export function looksUpBatchStarts(): Limitation {
  const starts = new Map<string, bigint[]>();
  const startsOf = (topic: unknown, partition: unknown): bigint[] =>
    starts.getOrInsert(`${topic}-${partition}`, []);
  const atStart = (name: unknown, row: Tree): Tree => {
    if (row.offset === undefined || (row.timestamp as bigint) < 0n) return row;
    const start = startsOf(name, row.partitionIndex).findLast((each) => each <= (row.offset as bigint));
    return { ...row, offset: start ?? row.offset };
  };
  return {
    apis: ['Produce', 'ListOffsets'],
    response(body) {
      for (const { name, partitionResponses } of asList(body.responses))
        for (const { index, errorCode, baseOffset } of asList(partitionResponses))
          if (!errorCode) startsOf(name, index).push(baseOffset as bigint);
      return withRows(body, 'topics', (topic) =>
        withRows(topic, 'partitions', (row) => atStart(topic.name, row)),
      );
    },
  };
}

/** From version 5 on, CreateTopics creates nothing, and returns these fields for each topic. */
export const fromCreateTopicsV5 = (fields: Tree): Limitation => ({
  apis: ['CreateTopics'],
  answer: ({ version, body }) =>
    version < 5
      ? undefined
      : { topics: (body.topics as Tree[]).map(({ name }) => ({ name: name!, ...fields })) },
});

/** ApiVersions v0 to v2 get a response in the format of version 3. */
export const onlyFlexibleApiVersions: Limitation = {
  apis: ['ApiVersions'],
  frame(payload, { version }) {
    if (version >= 3) return undefined;
    const { header, body } = decodeResponse('ApiVersions', version, new Uint8Array(payload));
    return encodeResponse('ApiVersions', 3, body, { correlationId: header.correlationId as number });
  },
};

/**
 * A member that is not the group's leader gets four zero bytes as its assignment, if its SyncGroup arrives at
 * this moment relative to the leader's.
 */
export function ownAssignment(moment: 'before' | 'after'): Limitation {
  const assigned = new Set<string>();
  return {
    apis: ['SyncGroup'],
    answer({ body: { groupId, generationId, assignments } }) {
      const generation = `${groupId} ${generationId}`;
      if ((assignments as Tree[]).length > 0) return void assigned.add(generation);
      return assigned.has(generation) === (moment === 'after')
        ? { assignment: new Uint8Array(4) }
        : undefined;
    },
  };
}

/** The defects that have no parameter and no state, by their names in the catalogue. */
export const namedDefects: Readonly<Record<string, Limitation>> = {
  'drops-tombstones': dropsTombstones,
  'base-offset-zero': baseOffsetZero,
  'only-flexible-api-versions': onlyFlexibleApiVersions,
};
