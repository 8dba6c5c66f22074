/**
 * Implements `ktck record`, which shows how the nodes of a cluster talk to each other. It runs a scenario,
 * such as the kill of a leader, on three brokers, and records the requests between them with proxies. It
 * throws `SubjectUnavailable` if the subject lacks a capability or does not start.
 */
import type { Client } from '../../driver/client/client.ts';
import { KafkaClient } from '../../driver/client/kafka-client.ts';
import { Transcript } from '../../driver/client/transcript.ts';
import { ZooKeeper } from '../../driver/client/zookeeper.ts';
import type { Capability } from '../../driver/subject/capabilities.ts';
import type { Cluster } from '../../driver/subject/cluster.ts';
import { makeCluster } from '../../driver/subject/node-control.ts';
import { perform } from '../../driver/subject/perform.ts';
import type { Session } from '../../driver/subject/session.ts';
import { type Subject, SubjectUnavailable } from '../../driver/subject/subject.ts';
import { preparation } from '../../driver/waits.ts';
import { startCluster } from '../../runner/execution/cluster-host.ts';
import { untilInSync } from '../../testkit/cluster/replicas.ts';
import { storedController } from '../../testkit/cluster/zk-controller.ts';
import { IdempotentProducer } from '../../testkit/producers/idempotent-producer.ts';
import type { Exchange } from './exchanges.ts';
import { exchangesOf } from './exchanges.ts';
import { type Scenario, scenarios } from './scenarios.ts';
import { zkScenarios } from './zk-scenarios.ts';

const brokers = 3;
const topic = 'orders';
const needed: readonly Capability[] = ['nodes', 'restart', 'kill', 'config', 'partition'];
/** Followers learn a new high watermark with their next Fetch, after half a second. */
const settledAfterMs = 1_500;

/** A line about what the scenario did or saw. */
export interface Note {
  readonly atMs: number;
  readonly text: string;
  readonly isStep: boolean;
}

/** Everything since the topic was created; the scenario begins with the first note. */
export interface Recording {
  readonly exchanges: readonly Exchange[];
  readonly notes: readonly Note[];
  readonly controller: number | undefined;
  readonly zookeeper?: number | undefined;
  /** The broker that is the controller at the start, in ZooKeeper mode. */
  readonly elected?: number | undefined;
}

/** Runs the scenario and returns what was recorded. */
export async function record(subject: Subject, name: string, release: string): Promise<Recording> {
  const inZkMode = subject.capabilities.has('zookeeper') ? zkScenarios[name] : undefined;
  const scenario = inZkMode ?? scenarios[name];
  if (scenario === undefined) throw new SubjectUnavailable(`The scenario ${name} needs ZooKeeper mode.`);
  const lacking = needed.filter((capability) => !subject.capabilities.has(capability));
  if (lacking.length > 0)
    throw new SubjectUnavailable(`${subject.name} cannot be recorded: it offers no ${lacking.join(', ')}.`);
  const session = await startCluster(subject, { config: scenario.config ?? {}, brokers, release });
  const client = new KafkaClient(session, new Transcript());
  try {
    return await recorded(session, client, scenario);
  } finally {
    await client.dispose();
  }
}

async function recorded(session: Session, client: KafkaClient, scenario: Scenario): Promise<Recording> {
  const { run, replicas: count = brokers } = scenario;
  const cluster = makeCluster(session, () => client.forgetConnections());
  await electLastBroker(client, cluster);
  // A fetch session names its partitions only at its start.
  await perform(session.subject, 'link.record', {});
  const beganMs = performance.now();
  const replicas = cluster.nodes.slice(0, count);
  const configs = { 'min.insync.replicas': String(count - 1) };
  await client.createTopic(topic, { replicas, configs });
  const producer = await IdempotentProducer.open(client, topic);
  await producer.write(1, 'a');
  await untilInSync(client, topic, replicas);

  const notes: Note[] = [];
  const add = (text: string, isStep: boolean): void =>
    void notes.push({ atMs: performance.now() - beganMs, text, isStep });
  const step = async (text: string): Promise<void> => {
    await client.sleep(settledAfterMs);
    add(text, true);
  };
  await run({ client, cluster, topic, step, note: (text) => add(text, false) }, producer);
  await client.sleep(settledAfterMs);
  const { frames } = await perform(session.subject, 'link.record', {});
  const { controller, zookeeper } = cluster;
  const elected = zookeeper === undefined ? undefined : cluster.nodes.at(-1);
  return { exchanges: exchangesOf(frames, zookeeper), notes, controller, zookeeper, elected };
}

/** Makes the last broker the controller in ZooKeeper mode, so that recordings can be compared. */
async function electLastBroker(client: Client, cluster: Cluster): Promise<void> {
  if (cluster.zookeeper === undefined) return;
  const last = cluster.nodes.at(-1);
  const zookeeper = await ZooKeeper.open({ client, cluster });
  const elected = async (): Promise<number | undefined> => (await storedController(zookeeper))?.brokerId;
  while ((await client.eventually(elected, (id) => id !== undefined)) !== last)
    await zookeeper.tryChange({ delete: '/controller' });
  // Clients find the controller in Metadata, which follows later.
  await client.waitFor(
    preparation('the controller in Metadata'),
    async () => await client.call('Metadata', client.version('Metadata', 9), { topics: [] }),
    ({ controllerId }) => controllerId === last,
  );
}
