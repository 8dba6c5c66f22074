/**
 * A case may need replicas on certain brokers, but some clusters ignore manual assignments. So a new topic in
 * Metadata is compared with what the case asked for. Where the cluster has placed the first topic itself, the
 * case starts again with its brokers in the order that gives them the expected roles. For example, a case
 * wants its leader on `nodes[0]`, which is broker 1, and the cluster chooses broker 3. The case then starts
 * again with broker 3 as `nodes[0]`. Later topics are created again until they fit.
 *
 * Errors  the case is untestable if the topic cannot get the replicas that it needs.
 */
import type { Client, TopicOptions } from '../client/client.ts';
import { CaseEnded, untestable } from '../endings.ts';
import type { Session } from '../subject/session.ts';
import { type DescribedTopic, describeTopics } from './leaders.ts';
import { type Creation, noTopic } from './topics.ts';

/** A broker may list the partitions of a new topic one after the other. */
const partitionsWithinMs = 3_000;
export const elsewhere =
  'the case needs replicas on brokers of its choice, and the subject refuses or ignores manual assignments';

export interface NewTopic extends TopicOptions, Creation {
  readonly name: string;
  /** The case has created no other topic before. */
  readonly isFirst: boolean;
}

/**
 * Compares a new topic's partitions and replicas with those that the case asked for, and starts the case
 * again or ends it where needed. Returns the number of replicas, or `undefined` if they are on the wrong
 * brokers. It returns 0 if Metadata lists no partition. It asks only if `described` lacks a partition or a
 * leader.
 */
export async function requirePlacement(
  session: Session,
  client: Client,
  topic: NewTopic,
  described: DescribedTopic['partitions'],
): Promise<number | undefined> {
  const { name, partitions = 1, isAssigned, isFirst, accepted = {} } = topic;
  const wanted = topic.mayBeElsewhere ? undefined : topic.replicas;
  const { preconditions } = client;
  const read = async () => (await describeTopics(session, client, [name]))[0]?.partitions ?? [];
  const isWhole = (found: typeof described): boolean => found.length >= partitions;
  const isLed = isWhole(described) && described.every(({ leaderId }) => leaderId >= 0);
  const rows = isLed ? described : await client.within(partitionsWithinMs, read, isWhole);
  if (rows.length === 0) return 0;

  const placed = rows.map(({ leaderId, replicaNodes }) => {
    // The preferred leader may be down.
    const isAsAsked = replicaNodes.join() === wanted?.join();
    return isAsAsked
      ? replicaNodes
      : replicaNodes.toSorted((a, b) => Number(b === leaderId) - Number(a === leaderId));
  });
  const first = placed[0]!;
  const hasFactor = wanted === undefined || wanted.length === first.length;

  if (isAssigned && (rows.length !== partitions || !hasFactor)) {
    preconditions.learn({ ignoresAssignments: true });
    preconditions.startAgain(elsewhere);
  }
  if (rows.length < partitions) {
    const reason = `${noTopic}: it has fewer partitions than CreateTopics asked for`;
    throw new CaseEnded({ kind: 'inconclusive', cause: 'no-topic', reason });
  }

  if (wanted === undefined || placed.every((ids) => ids.join() === wanted.join())) return first.length;
  if (!hasFactor)
    untestable(
      'declined',
      `the case needs another replication factor than ${first.length}, which the subject chose`,
    );

  const nodes = reordered(
    session.nodes.map(({ id }) => id),
    wanted,
    first,
  );
  const isUniform = placed.every((ids) => ids[0] === first[0]);
  if (isFirst && isUniform && nodes && !session.roles)
    preconditions.startAgain(elsewhere, { topic: name, nodes, accepted });
  const hasRoles = placed.every((ids) => ids[0] === wanted[0] && ids.every((id) => wanted.includes(id)));
  return hasRoles ? first.length : undefined;
}

/**
 * Reorders the nodes so that each broker of `found` takes the place of the corresponding one of `wanted`;
 * `undefined` if one of them is unknown.
 */
function reordered(
  nodes: readonly number[],
  wanted: readonly number[],
  found: readonly number[],
): number[] | undefined {
  const others = nodes.filter((id) => !found.includes(id));
  if (others.length + found.length !== nodes.length || wanted.some((id) => !nodes.includes(id)))
    return undefined;
  return nodes.map((id) => found[wanted.indexOf(id)] ?? others.shift()!);
}
