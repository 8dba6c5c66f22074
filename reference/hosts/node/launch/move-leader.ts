/**
 * Gives a partition another leader, with the requests of an administrator: a reassignment that puts the
 * broker first, then an election.
 *
 * Errors  `RangeError` for a partition or a broker that is not there; `Error` if the move does not end.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { errorName } from '../../../../spec/protocol/errors.ts';
import type { MetadataResponsePartition } from '../../../core/protocol/generated/MetadataResponse.ts';
import { type AskedNode, askNode } from './ask-node.ts';

export interface RunningBroker extends AskedNode {
  readonly id: number;
}

interface Partition {
  readonly topic: string;
  readonly partition: number;
}

const PAUSE_MS = 10;
/** Waits are counted, so that a busy machine gets more time. */
const MOST_LOOKS = 6_000;
/** A new topic reaches the brokers a moment after its creation. */
const LOOKS_FOR_TOPIC = 100;
const TIMEOUT_MS = 30_000;
const PREFERRED_ELECTION = 0;

/** Returns the new leader when every broker shows it. */
export async function moveLeader(
  brokers: readonly RunningBroker[],
  asked: Partition,
  to?: number,
): Promise<number> {
  const { topic, partition } = asked;
  const [first] = brokers;
  if (first === undefined) throw new RangeError('No broker is running');
  const before = await until(() => stateAt(first, asked), LOOKS_FOR_TOPIC);
  if (before === undefined) throw new RangeError(`There is no partition ${partition} of a topic ${topic}`);
  const leader = chosen(brokers, before, to);
  const { replicaNodes, leaderId } = before;
  const gives = replicaNodes.includes(leader) ? leader : leaderId;
  if (gives === -1)
    throw new RangeError(`${topic}-${partition} has no leader that broker ${leader} could copy from`);
  const replicas = [leader, ...replicaNodes.filter((id) => id !== gives)];
  await reassign(first, asked, replicas);
  const isDone = (state: MetadataResponsePartition | undefined): boolean =>
    state?.leaderId === leader && state.replicaNodes.join() === replicas.join();
  const moved = await until(async () => {
    const states = await Promise.all(brokers.map((broker) => stateAt(broker, asked)));
    if (states.every(isDone)) return leader;
    const topicPartitions = [{ topic, partitions: [partition] }];
    await askNode(first, 'ElectLeaders', 2, {
      electionType: PREFERRED_ELECTION,
      topicPartitions,
      timeoutMs: TIMEOUT_MS,
    });
    return undefined;
  }, MOST_LOOKS);
  if (moved === undefined)
    throw new Error(`Broker ${leader} has not become the leader of ${topic}-${partition}`);
  return moved;
}

/** By default another replica in sync, or else any other broker. */
function chosen(
  brokers: readonly RunningBroker[],
  { leaderId, isrNodes }: MetadataResponsePartition,
  to?: number,
): number {
  const running = brokers.map(({ id }) => id);
  if (to !== undefined && !running.includes(to)) throw new RangeError(`Broker ${to} is not running`);
  const others = running.filter((id) => id !== leaderId);
  const leader = to ?? others.find((id) => isrNodes.includes(id)) ?? others[0];
  if (leader === undefined)
    throw new RangeError('No other broker is running: start the cluster with { brokers: 3 }');
  return leader;
}

async function reassign(
  broker: RunningBroker,
  { topic, partition }: Partition,
  replicas: readonly number[],
): Promise<void> {
  const topics = [{ name: topic, partitions: [{ partitionIndex: partition, replicas }] }];
  const answer = await askNode(broker, 'AlterPartitionReassignments', 0, { topics, timeoutMs: TIMEOUT_MS });
  const errorCode = answer?.errorCode || answer?.responses[0]?.partitions[0]?.errorCode;
  if (errorCode !== 0)
    throw new Error(
      `The reassignment of ${topic}-${partition} got ${errorCode === undefined ? 'no answer' : errorName(errorCode)}`,
    );
}

async function stateAt(
  broker: RunningBroker,
  { topic, partition }: Partition,
): Promise<MetadataResponsePartition | undefined> {
  const metadata = await askNode(broker, 'Metadata', 12, {
    topics: [{ name: topic }],
    allowAutoTopicCreation: false,
  });
  return metadata?.topics[0]?.partitions.find(({ partitionIndex }) => partitionIndex === partition);
}

async function until<Value>(
  look: () => Promise<Value | undefined>,
  mostLooks: number,
): Promise<Value | undefined> {
  for (let looks = 0; looks < mostLooks; looks++) {
    const value = await look();
    if (value !== undefined) return value;
    await sleep(PAUSE_MS);
  }
  return undefined;
}
