/**
 * Sends DescribeLogDirs and AlterReplicaLogDirs requests, and finds the directories of partitions on disk.
 *
 * Units   sizes are bytes.
 */
import type { RequirementId } from '../../../spec/requirements/index.ts';
import type { CaseContext } from '../../case.ts';
import type { Client } from '../../driver/client/client.ts';
import { OperationFailed } from '../../driver/endings.ts';
import type { Cluster, NodeDisk } from '../../driver/subject/cluster.ts';
import { listDirectory } from '../files/partition-directory.ts';

/** Three log directories; the first one holds the metadata log. */
export const threeDirectories = { 'log.dirs': 'data,data-2,data-3' } as const;

/** Sends requests: either the whole client, or a connection to one broker. */
type AtBroker = Pick<Client, 'call' | 'version'>;

/** Connects to the broker that leads partition 0, for requests about its directories. */
export async function atLeaderOf(client: Client, topic: string): Promise<AtBroker> {
  const connection = await client.connect(await client.leaderOf(topic));
  return { call: connection.call, version: client.version.bind(client) };
}

/** A replica in a DescribeLogDirs response. */
export interface Replica {
  readonly topic: string;
  readonly partition: number;
  readonly sizeBytes: bigint;
  readonly offsetLag: bigint;
  readonly isFuture: boolean;
}

/** A log directory in a DescribeLogDirs response. */
export interface Described {
  readonly path: string;
  readonly errorCode: number;
  readonly replicas: readonly Replica[];
  readonly totalBytes: bigint;
  readonly usableBytes: bigint;
}

/** Where the partitions of a topic lie: `places[partition]` counts the entries of log.dirs from 0. */
export interface Spread {
  readonly topic: string;
  readonly places: readonly number[];
}

/** Describes these partitions, or all of them. */
export async function describeLogDirs(
  client: AtBroker,
  asked: readonly { readonly topic: string; readonly partitions: readonly number[] }[] | null,
  version = client.version('DescribeLogDirs'),
): Promise<Described[]> {
  const topics = asked?.map(({ topic, partitions }) => ({ topic, partitions: [...partitions] })) ?? null;
  const body = await client.call('DescribeLogDirs', version, { topics });
  return body.results.map((result) => ({
    path: result.logDir,
    errorCode: result.errorCode,
    replicas: result.topics.flatMap((topic) =>
      topic.partitions.map((row) => ({
        topic: topic.name,
        partition: row.partitionIndex,
        sizeBytes: row.partitionSize,
        offsetLag: row.offsetLag,
        isFuture: row.isFutureKey,
      })),
    ),
    totalBytes: result.totalBytes ?? -1n,
    usableBytes: result.usableBytes ?? -1n,
  }));
}

/** The index of a path in log.dirs. The subject's paths end in the names that the case configured. */
export const directoryNumber = (path: string): number =>
  threeDirectories['log.dirs'].split(',').indexOf(path.slice(path.lastIndexOf('/') + 1));

/** Describes the directory with the current replica of the partition. Ends the case if there is none. */
export async function logDirOf(context: CaseContext, topic: string, partition = 0): Promise<Described> {
  const described = await describeLogDirs(context.client, [{ topic, partitions: [partition] }]);
  const place = described.find(({ replicas }) => replicas.some(({ isFuture }) => !isFuture));
  return place ?? context.untestable(`no log directory lists ${topic}-${partition}`);
}

/** The path of another log directory. */
export async function otherLogDir(
  context: CaseContext,
  path: string,
  not: readonly number[] = [],
): Promise<string> {
  const paths = (await describeLogDirs(context.client, [])).map((one) => one.path);
  const other = paths.find((one) => one !== path && !not.includes(directoryNumber(one)));
  return other ?? context.untestable('the subject has one log directory only');
}

/** Sends an AlterReplicaLogDirs request and returns the error code of each partition. */
export async function moveToLogDir(
  client: AtBroker,
  path: string,
  topic: string,
  partitions: readonly number[],
  version = client.version('AlterReplicaLogDirs'),
): Promise<Map<number, number>> {
  const dirs = [{ path, topics: [{ name: topic, partitions: [...partitions] }] }];
  const body = await client.call('AlterReplicaLogDirs', version, { dirs });
  const rows = body.results.flatMap((result) => result.partitions);
  return new Map(rows.map((row) => [row.partitionIndex, row.errorCode]));
}

/** Waits until the move to this directory has ended. Returns whether it has, for the caller to check. */
export function hasMoved(client: Client, path: string, topic: string, partition = 0): Promise<boolean> {
  const isMoved = async (): Promise<boolean> => {
    const described = await describeLogDirs(client, [{ topic, partitions: [partition] }]);
    const [only, ...others] = described.filter(({ replicas }) => replicas.length > 0);
    return others.length === 0 && only?.path === path && !only.replicas[0]!.isFuture;
  };
  return client.eventually(isMoved, Boolean, { timeoutMs: 30_000 });
}

/** Names of the partition's directories in each log directory, without those marked for deletion. */
export async function replicaDirectories(
  context: CaseContext,
  topic: string,
  partition = 0,
): Promise<string[]> {
  const { cluster } = context;
  const places: string[] = [];
  for (const at of [0, 1, 2]) {
    const names = await listDirectory(cluster.disk(cluster.nodes[0]!, at), '.');
    const own = names.filter((name) => name === `${topic}-${partition}` || isCopyOf(name, topic, partition));
    places.push(...own.map((name) => `${at}/${name}`));
  }
  return places;
}

/** Waits for the end of a move, and expects the partition only in the new directory. */
export async function expectMoved(
  context: CaseContext,
  requirement: RequirementId,
  to: string,
  topic: string,
): Promise<void> {
  const { client, expect } = context;
  const moved = await hasMoved(client, to, topic);
  expect(requirement, moved, `the replica is served from ${to}`).equals(true).orStop();
  // Apache Kafka renames the old directory for deletion only after it serves the new one, so both can exist
  // for a moment.
  const places = await client.eventually(
    () => replicaDirectories(context, topic),
    ({ length }) => length <= 1,
    { timeoutMs: 10_000 },
  );
  expect(requirement, places, 'directories of the partition').equals([`${directoryNumber(to)}/${topic}-0`]);
}

/** Whether a directory with this name is the future replica of the partition. */
const isCopyOf = (name: string, topic: string, partition: number): boolean =>
  name.startsWith(`${topic}-${partition}.`) && name.endsWith('-future');

/**
 * Creates a topic with three partitions of one batch each, and returns the index in log.dirs for each
 * partition.
 */
export async function spreadTopic(context: CaseContext, bytes: Uint8Array): Promise<Spread> {
  const { client, topicName } = context;
  const topic = topicName();
  await client.createTopic(topic, { partitions: 3 });
  const places: number[] = [];
  for (const partition of [0, 1, 2]) {
    await client.store(topic, partition, bytes);
    places.push(directoryNumber((await logDirOf(context, topic, partition)).path));
  }
  return { topic, places };
}

/** Restores a file that the case has changed. */
export type Undo = () => Promise<void>;

/** Changes meta.properties of a log directory. */
export async function rewriteIdentity(disk: NodeDisk, edit: (text: string) => string): Promise<Undo> {
  const own = await disk.read('meta.properties');
  const edited = edit(new TextDecoder().decode(own));
  await disk.write('meta.properties', new TextEncoder().encode(edited));
  return () => disk.write('meta.properties', own);
}

/** Whether the node refuses to start, with these changes of its configuration. */
export async function refusesToStart(
  cluster: Cluster,
  node: number,
  config?: Readonly<Record<string, string>>,
): Promise<boolean> {
  try {
    await cluster.start(node, config);
    return false;
  } catch (error) {
    if (error instanceof OperationFailed && error.error.code === 'START_REFUSED') return true;
    throw error;
  }
}
