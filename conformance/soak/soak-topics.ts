/**
 * Creates and deletes the topics that a soak writes to.
 *
 * Shape   a topic has as many partitions as there are brokers, and the cluster places them. One that
 *         replicates in another way may refuse Kafka's settings or more than three replicas; the topic is
 *         then created without them.
 * Errors  `SubjectUnavailable` if the cluster refuses every form of the topic.
 */
import { errorCodes, errorRow } from '../../spec/protocol/errors.ts';
import { SubjectUnavailable } from '../driver/subject/operations.ts';
import type { Session } from '../driver/subject/session.ts';
import { nameOf } from '../faults/workload/writers.ts';
import { aTopic, type NewTopic } from '../testkit/admin/topics.ts';
import { askController, hasWholeIsr, partitionView } from '../testkit/cluster/durable-topics.ts';
import type { EnduringClient } from './enduring-client.ts';

const timeoutMs = 30_000;
const betweenTopicsMs = 250;
/** Three replicas, of which two must acknowledge, survive the loss of one. */
export const fewestForFailover = 3;

/** Whether another broker can take over from one that is lost. */
export const canFailOver = ({ nodes, subject }: Session): boolean =>
  nodes.length >= fewestForFailover && !subject.stopsAllNodes;

/** The forms of the topic, the preferred one first. */
function formsOf(name: string, brokers: number): NewTopic[] {
  const inSync = { name: 'min.insync.replicas', value: String(Math.min(2, brokers)) };
  const clean = { name: 'unclean.leader.election.enable', value: 'false' };
  const segments = { name: 'segment.bytes', value: '1048576' };
  const factors = new Set([brokers, Math.min(brokers, fewestForFailover)]);
  const placements = [...factors].map((replicationFactor) => ({ numPartitions: brokers, replicationFactor }));
  const settings = [[inSync, clean, segments], [inSync, clean], [inSync], []];
  return settings.flatMap((configs) => placements.map((placement) => ({ name, ...placement, configs })));
}

/**
 * Repeats the request after retriable errors. Returns the error code, and NONE if an earlier attempt has
 * created the topic.
 */
async function tryCreate(client: EnduringClient, topic: NewTopic): Promise<number> {
  return await client.until(`${topic.name} is not created`, async () => {
    const answer = await askController(client, 'CreateTopics', 5, { topics: [topic], timeoutMs });
    const code = answer?.topics[0]?.errorCode;
    if (code === errorCodes.TOPIC_ALREADY_EXISTS) return errorCodes.NONE;
    return code !== undefined && errorRow(code)?.retriable ? undefined : code;
  });
}

export async function createTopic(client: EnduringClient, name: string, brokers: number): Promise<void> {
  let errorCode = 0;
  for (const form of formsOf(name, brokers)) {
    errorCode = await tryCreate(client, form);
    if (errorCode === errorCodes.NONE) return;
  }
  throw new SubjectUnavailable(`the cluster refuses to create the topic ${name}: ${nameOf(errorCode)}`);
}

/** One more topic that no fault may lose. A controller also refuses it while all brokers are fenced. */
export async function addEmptyTopic(client: EnduringClient, name: string): Promise<void> {
  await client.pause(betweenTopicsMs);
  const isCreated = async () => (await tryCreate(client, aTopic(name))) === errorCodes.NONE || undefined;
  await client.until(`${name} is not created`, isCreated);
}

/** An earlier deletion may have taken effect without a response. */
const gone: readonly number[] = [errorCodes.NONE, errorCodes.UNKNOWN_TOPIC_OR_PARTITION];

/** Returns whether the cluster has deleted them all. */
export async function deleteTopics(client: EnduringClient, topicNames: readonly string[]): Promise<boolean> {
  if ((client.client.versions('DeleteTopics')?.min ?? 6) > 5) return false;
  const answer = await askController(client, 'DeleteTopics', 5, { topicNames, timeoutMs });
  const rows = answer?.responses ?? [];
  return rows.length > 0 && rows.every(({ errorCode }) => gone.includes(errorCode));
}

/** Waits until all replicas of so many partitions are in sync, and every broker knows it. */
export async function untilInSync(client: EnduringClient, topic: string, partitions: number): Promise<void> {
  for (const node of client.running)
    await client.until('not all replicas are in sync', async () => {
      const views = (await client.partitions(topic, node)).map(partitionView);
      const areInSync = views.every((view) => view.leader >= 0 && hasWholeIsr(view));
      return (views.length === partitions && areInSync) || undefined;
    });
}
