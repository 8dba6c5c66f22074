/**
 * Sends DescribeLogDirs and AlterReplicaLogDirs requests, and finds the directories of partitions on disk.
 *
 * Units   sizes are bytes.
 */
import type { RequirementId } from '../../../spec/requirements/index.ts';
import type { CaseContext } from '../../case.ts';
import type { Client } from '../../driver/client.ts';
import type { Cluster, NodeDisk } from '../../driver/cluster.ts';
import { OperationFailed } from '../../driver/endings.ts';
import type { Tree } from '../../wire/tree.ts';
import { namesIn } from '../files/partition-directory.ts';

/** Three log directories; the first one holds the metadata log. */
export const threeDirectories = { 'log.dirs': 'data,data-2,data-3' } as const;

/** A client, or the same for the requests to one broker. */
type AtBroker = Pick<Client, 'request' | 'version'>;

/** For requests about the directories of the broker that leads partition 0. */
export async function atLeaderOf(client: Client, topic: string): Promise<AtBroker> {
  const connection = await client.connect(await client.leaderOf(topic));
  return { request: connection.request.bind(connection), version: client.version.bind(client) };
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
export async function describe(
  client: AtBroker,
  asked: readonly { readonly topic: string; readonly partitions: readonly number[] }[] | null,
  version = client.version('DescribeLogDirs'),
): Promise<Described[]> {
  const topics = asked?.map(({ topic, partitions }) => ({ topic, partitions: [...partitions] })) ?? null;
  const body = await client.request('DescribeLogDirs', version, { topics });
  return (body.results as readonly Tree[]).map((result) => ({
    path: result.logDir as string,
    errorCode: result.errorCode as number,
    replicas: (result.topics as readonly Tree[]).flatMap((topic) =>
      (topic.partitions as readonly Tree[]).map((row) => ({
        topic: topic.name as string,
        partition: row.partitionIndex as number,
        sizeBytes: row.partitionSize as bigint,
        offsetLag: row.offsetLag as bigint,
        isFuture: row.isFutureKey as boolean,
      })),
    ),
    totalBytes: (result.totalBytes ?? -1n) as bigint,
    usableBytes: (result.usableBytes ?? -1n) as bigint,
  }));
}

/** The index of a path in log.dirs. The subject's paths end in the names that the case configured. */
export const directoryNumber = (path: string): number =>
  threeDirectories['log.dirs'].split(',').indexOf(path.slice(path.lastIndexOf('/') + 1));

/** The path of the directory with the current replica of the partition; ends the case if there is none. */
export async function placeOf(context: CaseContext, topic: string, partition = 0): Promise<Described> {
  const described = await describe(context.client, [{ topic, partitions: [partition] }]);
  const place = described.find(({ replicas }) => replicas.some(({ isFuture }) => !isFuture));
  return place ?? context.untestable(`no log directory lists ${topic}-${partition}`);
}

/** The path of another log directory. */
export async function anotherThan(
  context: CaseContext,
  path: string,
  not: readonly number[] = [],
): Promise<string> {
  const paths = (await describe(context.client, [])).map((one) => one.path);
  const other = paths.find((one) => one !== path && !not.includes(directoryNumber(one)));
  return other ?? context.untestable('the subject has one log directory only');
}

/** Sends an AlterReplicaLogDirs request and returns the error code of each partition. */
export async function move(
  client: AtBroker,
  path: string,
  topic: string,
  partitions: readonly number[],
  version = client.version('AlterReplicaLogDirs'),
): Promise<Map<number, number>> {
  const dirs = [{ path, topics: [{ name: topic, partitions: [...partitions] }] }];
  const body = await client.request('AlterReplicaLogDirs', version, { dirs });
  const rows = (body.results as readonly Tree[]).flatMap((result) => result.partitions as readonly Tree[]);
  return new Map(rows.map((row) => [row.partitionIndex as number, row.errorCode as number]));
}

/**
 * Waits until the move to this directory has ended; returns whether it has.
 */
export async function hasMoved(client: Client, path: string, topic: string, partition = 0): Promise<boolean> {
  for (let attempt = 0; attempt < 300; attempt++) {
    const described = await describe(client, [{ topic, partitions: [partition] }]);
    const holding = described.filter(({ replicas }) => replicas.length > 0);
    if (holding.length === 1 && holding[0]!.path === path && !holding[0]!.replicas[0]!.isFuture) return true;
    await client.sleep(100);
  }
  return false;
}

/** Names of the partition's directories in each log directory, without those marked for deletion. */
export async function placesOf(context: CaseContext, topic: string, partition = 0): Promise<string[]> {
  const { cluster } = context;
  const places: string[] = [];
  for (const at of [0, 1, 2]) {
    const names = await namesIn(cluster.disk(cluster.nodes[0]!, at), '.');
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
  const places = await placesAfterMove(context, topic);
  expect(requirement, places, 'directories of the partition').equals([`${directoryNumber(to)}/${topic}-0`]);
}

/** Apache Kafka renames the old directory for deletion only after it serves the new one, so both can exist for a moment. */
async function placesAfterMove(context: CaseContext, topic: string): Promise<string[]> {
  let places = await placesOf(context, topic);
  for (let attempt = 0; attempt < 100 && places.length > 1; attempt++) {
    await context.client.sleep(100);
    places = await placesOf(context, topic);
  }
  return places;
}

const isCopyOf = (name: string, topic: string, partition: number): boolean =>
  name.startsWith(`${topic}-${partition}.`) && name.endsWith('-future');

/** A topic with three partitions of one batch each, and the index in log.dirs for each partition. */
export async function spreadTopic(context: CaseContext, bytes: Uint8Array): Promise<Spread> {
  const { client, topicName } = context;
  const topic = topicName();
  await client.createTopic(topic, { partitions: 3 });
  const places: number[] = [];
  for (const partition of [0, 1, 2]) {
    await client.store(topic, partition, bytes);
    places.push(directoryNumber((await placeOf(context, topic, partition)).path));
  }
  return { topic, places };
}

/** Changes to files, so that they can be undone. */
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
