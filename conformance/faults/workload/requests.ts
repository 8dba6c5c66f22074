/**
 * Requests for several partitions at once, as real clients send them. A *log* (`KnownLog`) stands for one
 * partition, with what the test's clients have written to it.
 *
 * Each returns the rows of the response by their logs. A log without a row, or without a response, is absent.
 */

import { fetchBody, listOffsetsBody, produceBody } from '../../driver/client/data-requests.ts';
import { asList } from '../../driver/client/destinations.ts';
import type { Brokers } from '../../testkit/cluster/brokers.ts';
import { hasWholeIsr, type PartitionView, partitionView } from '../../testkit/cluster/durable-topics.ts';
import { metadataRequest } from '../../testkit/cluster/metadata.ts';
import {
  type FetchedRow,
  type ListedRow,
  type ProducedRow,
  produceTimeoutMs,
  type ReadOptions,
} from '../../testkit/cluster/partition-requests.ts';
import { offsetSpec } from '../../testkit/records/list-offsets.ts';
import type { Request } from '../../wire/messages.ts';
import type { Tree } from '../../wire/tree.ts';
import type { KnownLog, SentBatch } from './known-log.ts';

export type Logs = readonly KnownLog[];
export type ByLog<Value> = ReadonlyMap<KnownLog, Value>;

/** A log, or any other partition. */
export type Placed = { readonly partition: { readonly topic: string; readonly index: number } };

export const topicsOf = (logs: readonly Placed[]): string[] => [
  ...new Set(logs.map(({ partition }) => partition.topic)),
];

/** Groups the logs by topic, with one row of `rowOf` for each partition. */
export const byTopic = <Log extends Placed, Row>(
  logs: readonly Log[],
  rowOf: (log: Log) => Row,
): { name: string; partitions: Row[] }[] =>
  topicsOf(logs).map((name) => ({
    name,
    partitions: logs.filter(({ partition }) => partition.topic === name).map(rowOf),
  }));

/** Lists the partitions by topic, for requests with the fields `topic` and `partitions`. */
export const topicPartitionsOf = (logs: readonly Placed[]): { topic: string; partitions: number[] }[] =>
  byTopic(logs, ({ partition }) => partition.index).map(({ name: topic, partitions }) => ({
    topic,
    partitions,
  }));
/** Lists the partitions by topic, for requests with the fields `name` and `partitionIndexes`. */
export const partitionIndexesOf = (logs: Logs): { name: string; partitionIndexes: number[] }[] =>
  topicPartitionsOf(logs).map(({ topic: name, partitions: partitionIndexes }) => ({
    name,
    partitionIndexes,
  }));

/** Maps the value of each log. */
export const mapped = <From, To>(rows: ByLog<From>, of: (row: From, log: KnownLog) => To): ByLog<To> =>
  new Map([...rows].map(([log, row]) => [log, of(row, log)]));

export const logsWhere = <Row>(rows: ByLog<Row>, holds: (row: Row, log: KnownLog) => boolean): KnownLog[] =>
  [...rows].filter(([log, row]) => holds(row, log)).map(([log]) => log);

/** Finds each log's row among the topics of a response, whichever names the API gives its fields. */
export function rowsByLog<Row>(logs: Logs, topics: unknown): ByLog<Row> {
  const rows = new Map<KnownLog, Row>();
  for (const log of logs) {
    const row = asList(topics)
      .filter(({ name, topic }) => (name ?? topic) === log.partition.topic)
      .flatMap(({ partitions, partitionResponses }) => asList(partitions ?? partitionResponses))
      .find(
        ({ partitionIndex, index, partition }) =>
          (partitionIndex ?? index ?? partition) === log.partition.index,
      );
    if (row) rows.set(log, row as Row);
  }
  return rows;
}

/** Returns each log's leader, replicas and ISR from the Metadata of this broker, or of any. */
export async function describe(brokers: Brokers, logs: Logs, node?: number): Promise<ByLog<PartitionView>> {
  if (logs.length === 0) return new Map();
  const version = brokers.client.version('Metadata', 12);
  const response = await brokers.call(node, 'Metadata', metadataRequest(version, topicsOf(logs)), version);
  return mapped(
    rowsByLog<Parameters<typeof partitionView>[0]>(logs, response?.topics),
    (row, { partition }) => {
      const view = partitionView(row);
      brokers.noteHolder(
        `${partition.topic}-${partition.index}`,
        hasWholeIsr(view) ? view.leader : undefined,
      );
      return view;
    },
  );
}

/** Returns the logs that the broker leads according to its own Metadata. */
export const ledBy = async (brokers: Brokers, logs: Logs, node: number): Promise<KnownLog[]> =>
  logsWhere(await describe(brokers, logs, node), ({ leader }) => leader === node);

const partitionFieldsOf = ({ partition }: KnownLog) => ({
  topic: partition.topic,
  id: '',
  partition: partition.index,
});

/**
 * Builds one Produce request for the batches. There must be at least one, and all must be of one producer.
 */
export function produceAllRequest(
  batches: ByLog<SentBatch>,
  timeoutMs = produceTimeoutMs,
): Request<'Produce'> {
  const [first, { acks, producer }] = [...batches][0]!;
  const version = first.partition.brokers.client.version('Produce', first.produceVersion);
  const transactionalId = producer?.transactionalId ?? null;
  const body = produceBody(version, {
    ...partitionFieldsOf(first),
    records: null,
    acks,
    timeoutMs,
    transactionalId,
  });
  const topicData = byTopic([...batches.keys()], (log) => ({
    index: log.partition.index,
    records: batches.get(log)!.bytes,
  })).map(({ name, partitions: partitionData }) => ({ name, partitionData }));
  return ['Produce', version, { ...body, topicData }];
}

export const producedRows = (logs: Logs, response: Tree | undefined): ByLog<ProducedRow> =>
  rowsByLog(logs, response?.responses);

export function fetchAllRequest(
  logs: Logs,
  offsetOf: (log: KnownLog) => bigint,
  options: ReadOptions = {},
): Request<'Fetch'> {
  const version = logs[0]!.partition.brokers.client.version('Fetch', 12);
  const bodyOf = (log: KnownLog) =>
    fetchBody(version, { ...partitionFieldsOf(log), offset: offsetOf(log), maxWaitMs: 0, ...options });
  const topics = byTopic(logs, (log) => bodyOf(log).topics![0]!.partitions![0]!).map(
    ({ name: topic, partitions }) => ({ topic, partitions }),
  );
  return ['Fetch', version, { ...bodyOf(logs[0]!), topics }];
}

export const fetchedRows = (logs: Logs, response: Tree | undefined): ByLog<FetchedRow> =>
  rowsByLog(logs, response?.responses);

/** Sends one Fetch for all logs to the node, and returns their rows. */
export async function fetchAll(
  node: number,
  ...[logs, ...rest]: Parameters<typeof fetchAllRequest>
): Promise<ByLog<FetchedRow>> {
  return fetchedRows(logs, await logs[0]?.partition.brokers.ask(node, ...fetchAllRequest(logs, ...rest)));
}

/**
 * Sends one ListOffsets for all logs to the node, by default for the latest offset, and returns their rows.
 */
export async function listAll(
  node: number,
  logs: Logs,
  timestamp: bigint = offsetSpec.latest,
): Promise<ByLog<ListedRow>> {
  if (logs.length === 0) return new Map();
  const { brokers } = logs[0]!.partition;
  const version = brokers.client.version('ListOffsets', 7);
  const bodyOf = (log: KnownLog) => listOffsetsBody(version, { ...partitionFieldsOf(log), timestamp });
  const topics = byTopic(logs, (log) => bodyOf(log).topics![0]!.partitions![0]!);
  const response = await brokers.ask(node, 'ListOffsets', version, { ...bodyOf(logs[0]!), topics });
  return rowsByLog(logs, response?.topics);
}
