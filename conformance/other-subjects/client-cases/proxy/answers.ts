/**
 * Builds the responses with which the proxy refuses a request, and changes real responses. Each API has its
 * error code in another place.
 */

import { errorCodes, errorName } from '../../../../spec/protocol/errors.ts';
import { asList } from '../../../driver/client/destinations.ts';
import { type ParsedBatch, parseBatches } from '../../../wire/batch.ts';
import type { Tree, Value } from '../../../wire/tree.ts';
import type { Call } from './fault.ts';

export type ErrorName = keyof typeof errorCodes;

/**
 * The entries for partitions in a request or response of any API. One that is only a number has an empty
 * `row`.
 */
export const partitionsIn = (message: Tree): { topic: Tree; index: number; row: Tree }[] =>
  [message, ...asList(message.groups ?? message.transactions ?? message.resultsByTransaction)]
    .flatMap((each) =>
      asList(
        each.topics ??
          each.responses ??
          each.topicData ??
          each.topicResults ??
          each.v3AndBelowTopics ??
          each.resultsByTopicV3AndBelow,
      ),
    )
    .flatMap((topic) =>
      asList(
        topic.partitions ??
          topic.partitionData ??
          topic.partitionResponses ??
          topic.resultsByPartition ??
          topic.partitionIndexes,
      ).map((row) =>
        typeof row === 'number'
          ? { topic, index: row, row: {} }
          : { topic, index: Number(row.partition ?? row.partitionIndex ?? row.index), row },
      ),
    );

/** Keeps only these fields of a row. */
const picked = (row: Tree, ...names: readonly string[]): Tree =>
  Object.fromEntries(Object.entries(row).filter(([name]) => names.includes(name)));

const noRecords = new Uint8Array(0);
const nowhere = { nodeId: -1, host: '', port: -1 };

/** Builds the results of AddPartitionsToTxn with this error for every partition. */
const notAdded = (topics: Value | undefined, partitionErrorCode: number): Tree[] =>
  asList(topics).map(({ name, partitions }) => ({
    name: name!,
    resultsByPartition: (partitions as number[]).map((partitionIndex) => ({
      partitionIndex,
      partitionErrorCode,
    })),
  }));

/** Builds the response that refuses a request with this error, in the fields where Apache Kafka puts it. */
export function refusal(
  { api, version, request }: Pick<Call, 'api' | 'version' | 'request'>,
  name: ErrorName,
): Tree {
  const errorCode = errorCodes[name];
  switch (api) {
    case 'Produce':
      return {
        responses: asList(request.topicData).map((topic) => ({
          ...picked(topic, 'name', 'topicId'),
          partitionResponses: asList(topic.partitionData).map(({ index }) =>
            refusedBatch(index as number, name),
          ),
        })),
      };
    case 'Fetch':
      return {
        responses: asList(request.topics).map((topic) => ({
          ...picked(topic, 'topic', 'topicId'),
          partitions: asList(topic.partitions).map(({ partition }) => ({
            partitionIndex: partition!,
            errorCode,
            highWatermark: -1n,
            abortedTransactions: null,
            records: noRecords,
          })),
        })),
      };
    case 'ListOffsets':
      return {
        topics: asList(request.topics).map((topic) => ({
          name: topic.name!,
          partitions: asList(topic.partitions).map(({ partitionIndex }) => ({
            partitionIndex: partitionIndex!,
            errorCode,
          })),
        })),
      };
    case 'OffsetForLeaderEpoch':
      return {
        topics: asList(request.topics).map((topic) => ({
          topic: topic.topic!,
          partitions: asList(topic.partitions).map(({ partition }) => ({ partition: partition!, errorCode })),
        })),
      };
    case 'AddPartitionsToTxn':
      if (version < 4) return { resultsByTopicV3AndBelow: notAdded(request.v3AndBelowTopics, errorCode) };
      return {
        resultsByTransaction: asList(request.transactions).map(({ transactionalId, topics }) => ({
          transactionalId: transactionalId!,
          topicResults: notAdded(topics, errorCode),
        })),
      };
    case 'OffsetCommit':
      return {
        topics: asList(request.topics).map((topic) => ({
          ...picked(topic, 'name', 'topicId'),
          partitions: asList(topic.partitions).map(({ partitionIndex }) => ({
            partitionIndex: partitionIndex!,
            errorCode,
          })),
        })),
      };
    case 'OffsetFetch':
      if (version < 2)
        return {
          topics: asList(request.topics).map(({ name, partitionIndexes }) => ({
            name: name!,
            partitions: (partitionIndexes as number[]).map((partitionIndex) => ({
              partitionIndex,
              committedOffset: -1n,
              errorCode,
            })),
          })),
        };
      if (version < 8) return { errorCode };
      return { groups: asList(request.groups).map(({ groupId }) => ({ groupId: groupId!, errorCode })) };
    case 'FindCoordinator':
      if (version < 4) return { errorCode, ...nowhere };
      return {
        coordinators: (request.coordinatorKeys as string[]).map((key) => ({ key, errorCode, ...nowhere })),
      };
    case 'JoinGroup':
      return { errorCode, memberId: request.memberId!, protocolName: version >= 7 ? null : '' };
    case 'InitProducerId':
      return { errorCode, producerEpoch: -1 };
    default:
      return { errorCode };
  }
}

/** Builds the partition of a Produce response that has this error. */
export const refusedBatch = (index: number, name: ErrorName): Tree => ({
  index,
  errorCode: errorCodes[name],
  baseOffset: -1n,
});

/** Replaces each row of a list in a tree. */
export const withRows = (tree: Tree, list: string, change: (row: Tree) => Tree): Tree => ({
  ...tree,
  [list]: asList(tree[list]).map(change),
});

/** Replaces each partition in the topics of an answer to Metadata or OffsetFetch. */
export const withPartitions = (answer: Tree, change: (partition: Tree) => Tree): Tree =>
  withRows(answer, 'topics', (topic) => withRows(topic, 'partitions', change));

/** The offset from which a Fetch asks for its first partition. */
export const fetchOffsetOf = ({ request }: Pick<Call, 'request'>): bigint | undefined =>
  asList(asList(request.topics)[0]?.partitions)[0]?.fetchOffset as bigint | undefined;

/**
 * Forwards a Fetch, and returns its answer with other bytes in place of its batches. Returns `undefined` if
 * it has no batches, or `change` returns no bytes.
 */
export async function withRecords(
  call: Call,
  change: (batches: readonly ParsedBatch[]) => Uint8Array | undefined,
): Promise<Tree | undefined> {
  let isChanged = false;
  const changed = withRows(await call.forward(), 'responses', (topic) =>
    withRows(topic, 'partitions', (partition) => {
      const batches = parseBatches((partition.records ?? noRecords) as Uint8Array);
      const records = batches.length === 0 ? undefined : change(batches);
      isChanged ||= records !== undefined;
      return records === undefined ? partition : { ...partition, records };
    }),
  );
  return isChanged ? changed : undefined;
}

/** The batches in a Produce. */
export const batchesIn = ({ request }: Pick<Call, 'request'>): ParsedBatch[] =>
  asList(request.topicData)
    .flatMap(({ partitionData }) => asList(partitionData))
    .flatMap(({ records }) => parseBatches((records ?? noRecords) as Uint8Array, { tolerant: true }));

/** The names of the errors anywhere in an answer. */
export function errorsIn(value: Value): string[] {
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return [];
  return Object.entries(value).flatMap(([name, inner]) =>
    /^(partitionE|e)rrorCode$/.test(name) && inner !== 0
      ? [errorName(inner as number) ?? String(inner)]
      : errorsIn(inner),
  );
}

/** Decodes bytes as UTF-8, and keeps null. */
export const textOf = (bytes: Uint8Array | null): string | null => bytes && Buffer.from(bytes).toString();
