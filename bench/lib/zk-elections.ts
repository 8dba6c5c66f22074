/**
 * Topics, failures and elections on a cluster in ZooKeeper mode, for benchmarks.
 *
 * Units   milliseconds since the signal was sent.
 */

import { pollInRealTime, waitInRealTime } from '../../conformance/driver/real-time-waits.ts';
import { RawClient } from '../../conformance/wire/raw-client.ts';
import type { Tree } from '../../conformance/wire/tree.ts';
import { type TakeSent, timeoutMs, type ZkBenchCluster } from './zk-clusters.ts';

const partitionsOfTopic = 1_000;
const replicas = 2;
/** A controller that has sent nothing for so long is done. */
const settledAfterMs = 1_000;

export const events = ['a broker stops', 'a broker is killed', 'the controller is killed'] as const;
export type Event = (typeof events)[number];

interface View {
  readonly controller: number;
  readonly brokers: readonly number[];
  /** The leader of each partition, −1 for none. */
  readonly leaders: readonly number[];
  /** Whether each partition is led by its first replica. */
  readonly isBalanced: boolean;
  /** Whether every replica is in sync, so that each partition survives the loss of one broker. */
  readonly isWhole: boolean;
}

async function view(client: RawClient): Promise<View> {
  const { brokers, controllerId, topics } = await client.call('Metadata', 5, {
    topics: null,
    allowAutoTopicCreation: false,
  });
  const partitions = (topics as readonly Tree[]).flatMap((topic) => topic.partitions as readonly Tree[]);
  return {
    controller: controllerId as number,
    brokers: (brokers as readonly Tree[]).map(({ nodeId }) => nodeId as number),
    leaders: partitions.map(({ leaderId, errorCode }) => (errorCode === 0 ? (leaderId as number) : -1)),
    isBalanced: partitions.every(
      ({ leaderId, replicaNodes }) => leaderId === (replicaNodes as readonly number[])[0],
    ),
    isWhole: partitions.every(({ isrNodes }) => (isrNodes as readonly number[]).length === replicas),
  };
}

/** Waits until Metadata shows this state. A timeout ends the benchmark with the last state. */
async function until(client: RawClient, what: string, isDone: (seen: View) => boolean): Promise<View> {
  const { value, timedOut } = await pollInRealTime(() => view(client), isDone, { timeoutMs, intervalMs: 5 });
  if (!timedOut) return value;
  const last = { ...value, partitions: value.leaders.length, leaders: [...new Set(value.leaders)] };
  throw new Error(`timed out waiting for ${what} after ${timeoutMs / 1_000} s: ${JSON.stringify(last)}`);
}

/** The id of the next broker; the first one follows the last. */
const after = ({ ports }: ZkBenchCluster, id: number): number => (id % ports.length) + 1;

const connect = async ({ ports }: ZkBenchCluster, id: number): Promise<RawClient> =>
  await RawClient.connect(`127.0.0.1:${ports[id - 1]}`);

/** Adds partitions with two replicas each until there are as many; their leaders take turns. */
export async function grow(cluster: ZkBenchCluster, from: number, to: number): Promise<void> {
  const client = await connect(cluster, (await controllerOf(cluster)).controller);
  for (let first = from; first < to; first += partitionsOfTopic) {
    const count = Math.min(partitionsOfTopic, to - first);
    const assignments = Array.from({ length: count }, (_, partitionIndex) => ({
      partitionIndex,
      brokerIds: [after(cluster, partitionIndex), after(cluster, partitionIndex + 1)],
    }));
    const topic = {
      name: `topic-${first}`,
      numPartitions: -1,
      replicationFactor: -1,
      assignments,
      configs: [],
    };
    const body = { topics: [topic], timeoutMs: 60_000, validateOnly: false };
    const { errorCode } = ((await client.call('CreateTopics', 4, body)).topics as readonly Tree[])[0]!;
    if (errorCode !== 0) throw new Error(`CreateTopics answered error ${errorCode}`);
  }
  await until(
    client,
    'the new partitions',
    ({ leaders, isWhole }) => leaders.length === to && !leaders.includes(-1) && isWhole,
  );
  client.close();
}

async function controllerOf(cluster: ZkBenchCluster): Promise<View> {
  const client = await connect(cluster, 1);
  const seen = await until(
    client,
    'a controller and all brokers',
    ({ controller, brokers }) => controller > 0 && brokers.length === cluster.ports.length,
  );
  client.close();
  return seen;
}

/** From the signal to the first and to the last new leader of the broker's partitions. */
export async function measure(cluster: ZkBenchCluster, event: Event): Promise<readonly [number, number]> {
  const { controller } = await controllerOf(cluster);
  const ended = event === 'the controller is killed' ? controller : after(cluster, controller);
  const client = await connect(cluster, after(cluster, ended));
  const before = await until(client, `a partition led by broker ${ended}`, ({ leaders }) =>
    leaders.includes(ended),
  );
  const led = before.leaders.flatMap((leader, at) => (leader === ended ? [at] : []));
  const isMoved = ({ leaders }: View, at: number): boolean => leaders[at] !== ended && leaders[at] !== -1;
  const beganMs = performance.now();
  const stopped = cluster.stop(ended, event === 'a broker stops' ? 'clean' : 'kill');
  await until(client, 'the first new leader', (seen) => led.some((at) => isMoved(seen, at)));
  const firstMs = performance.now() - beganMs;
  await until(client, 'the last new leader', (seen) => led.every((at) => isMoved(seen, at)));
  const lastMs = performance.now() - beganMs;
  await stopped;
  await until(client, `the end of broker ${ended}'s session`, ({ brokers }) => !brokers.includes(ended));
  await cluster.restart(ended);
  await until(client, 'complete ISRs', ({ brokers, isWhole }) => brokers.includes(ended) && isWhole);
  await elect(cluster);
  client.close();
  return [firstMs, lastMs];
}

/** Gives every partition back to its first replica, so that each broker leads as many. */
async function elect(cluster: ZkBenchCluster): Promise<void> {
  const electPreferred = async (): Promise<boolean> => {
    // Under load a session can expire, and a former controller would reject every further attempt.
    const client = await connect(cluster, (await controllerOf(cluster)).controller);
    await client.call('ElectLeaders', 1, { electionType: 0, topicPartitions: null, timeoutMs: 5_000 });
    const { isBalanced } = await view(client);
    client.close();
    return isBalanced;
  };
  await waitInRealTime('the preferred leaders', electPreferred, { timeoutMs, intervalMs: 200 });
}

/**
 * The requests that the controller sends to the remaining brokers when one is killed, from its first to its
 * last one.
 */
export async function countRequests(cluster: ZkBenchCluster, takeSent: TakeSent): Promise<number> {
  const { controller } = await controllerOf(cluster);
  const killed = after(cluster, controller);
  const roles = { controller, killed };
  const client = await connect(cluster, controller);
  await takeSent(roles);
  await cluster.stop(killed, 'kill');
  await until(
    client,
    'new leaders',
    ({ leaders, brokers }) => !leaders.includes(killed) && !brokers.includes(killed),
  );
  let count = 0;
  const hasSettled = async (): Promise<boolean> => {
    const more = await takeSent(roles);
    count += more;
    return count > 0 && more === 0;
  };
  await waitInRealTime('the last request of the controller', hasSettled, {
    timeoutMs,
    intervalMs: settledAfterMs,
  });
  await cluster.restart(killed);
  await until(client, 'complete ISRs', ({ brokers, isWhole }) => brokers.includes(killed) && isWhole);
  client.close();
  return count;
}
