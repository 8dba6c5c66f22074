/**
 * Creates and deletes the topics that a soak writes to.
 *
 * Shape   a topic has as many partitions as there are brokers, and the cluster places them. One that replicates in another way
 *         may refuse Kafka's settings or more than three replicas; the topic is then created without them.
 * Errors  `SubjectUnavailable` if the cluster refuses every form of the topic.
 */
import { errorCodes, errorName, errorRow } from '../../../spec/protocol/errors.ts';
import { SubjectUnavailable } from '../../driver/subject/operations.ts';
import type { Session } from '../../driver/subject/session.ts';
import type { Tree } from '../../wire/tree.ts';
import type { EnduringClient } from './enduring-client.ts';

const timeoutMs = 30_000;
/** Three replicas, of which two must acknowledge, survive the loss of one. */
export const fewestForFailover = 3;

/** Whether another broker can take over from one that is lost. */
export const canFailOver = ({ nodes, subject }: Session): boolean =>
  nodes.length >= fewestForFailover && !subject.stopsAllNodes;

/** The forms of the topic, the preferred one first. */
function formsOf(name: string, ids: readonly number[]): Tree[] {
  const inSync = { name: 'min.insync.replicas', value: String(Math.min(2, ids.length)) };
  const clean = { name: 'unclean.leader.election.enable', value: 'false' };
  const segments = { name: 'segment.bytes', value: '1048576' };
  const factors = new Set([ids.length, Math.min(ids.length, fewestForFailover)]);
  const placements = [...factors].map((replicationFactor) => ({
    numPartitions: ids.length,
    replicationFactor,
    assignments: [],
  }));
  const settings = [[inSync, clean, segments], [inSync, clean], [inSync], []];
  return settings.flatMap((configs) => placements.map((placement) => ({ name, ...placement, configs })));
}

export async function createTopic(
  client: EnduringClient,
  name: string,
  ids: readonly number[],
): Promise<void> {
  const version = client.version('CreateTopics', 5);
  let refusal = '';
  for (const form of formsOf(name, ids)) {
    const errorCode = await client.until(`${name} is not created`, async () => {
      const answer = await askController(client, 'CreateTopics', version, { topics: [form], timeoutMs });
      const code = (answer?.topics as readonly Tree[] | undefined)?.[0]?.errorCode as number | undefined;
      return code !== undefined && errorRow(code)?.retriable ? undefined : code;
    });
    refusal = errorName(errorCode) ?? String(errorCode);
    // An earlier request may have had its effect, and no response.
    if (refusal === 'NONE' || refusal === 'TOPIC_ALREADY_EXISTS') return;
  }
  throw new SubjectUnavailable(`the cluster refuses to create the topic ${name}: ${refusal}`);
}

/** An earlier deletion may have taken effect without a response. */
const gone: readonly number[] = [errorCodes.NONE, errorCodes.UNKNOWN_TOPIC_OR_PARTITION];

/** Returns whether the cluster has deleted them all. */
export async function deleteTopics(client: EnduringClient, topicNames: readonly string[]): Promise<boolean> {
  const version = client.version('DeleteTopics', 5);
  const answer = await askController(client, 'DeleteTopics', version, { topicNames, timeoutMs });
  const rows = (answer?.responses ?? []) as readonly Tree[];
  return rows.length > 0 && rows.every(({ errorCode }) => gone.includes(errorCode as number));
}

/** A cluster that names no broker as its controller takes the request at any. */
async function askController(
  client: EnduringClient,
  api: 'CreateTopics' | 'DeleteTopics',
  version: number,
  body: Tree,
): Promise<Tree | undefined> {
  const controller = await client.controller();
  return await (controller === undefined
    ? client.callAny(api, version, body)
    : client.ask(controller, api, version, body));
}

/** Waits until all replicas of so many partitions are in sync, and every broker knows it. */
export async function untilInSync(client: EnduringClient, topic: string, partitions: number): Promise<void> {
  const isInSync = ({ leaderId, replicaNodes, isrNodes }: Tree): boolean =>
    (leaderId as number) >= 0 &&
    (replicaNodes as number[]).every((id) => (isrNodes as number[]).includes(id));
  for (const node of client.running)
    await client.until('not all replicas are in sync', async () => {
      const rows = await client.partitions(topic, node);
      return (rows.length === partitions && rows.every(isInSync)) || undefined;
    });
}
