/**
 * Reference brokers on sockets go from ZooKeeper to KRaft by the commands of
 * docs/guides/run-the-reference.md. Clients find all topics and records after each step.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Kafka, logLevel } from 'kafkajs';
import { until } from '../../adapters/apache-kafka/until.ts';
import { freePorts, ManagedProcess } from '../../adapters/common/processes.ts';
import { say } from '../support/external-session.ts';

const host = '127.0.0.1';
const withinMs = 60_000;
const ktck = join(import.meta.dirname, '../../cli/ktck.ts');
const clusterId = 'ZnJvbS16ay10by1rcmFmdA';
/** Two brokers cannot hold the three replicas of the default. */
const internal = ['--config', 'offsets.topic.replication.factor=2'];
const migrates = ['--config', 'zookeeper.metadata.migration.enable=true'];

/** The nodes of one cluster, by name; each is started again with other arguments. */
class Nodes {
  readonly #home = mkdtempSync(join(tmpdir(), 'kafka-tck-migration-'));
  readonly #running = new Map<string, ManagedProcess>();

  /** Stops the node in good order if it runs, and waits until it serves with the new arguments. */
  async start(name: string, ...args: readonly string[]): Promise<void> {
    await this.stop(name);
    const place = ['--data', join(this.#home, name)];
    const node = new ManagedProcess(process.execPath, [ktck, 'reference', ...place, ...args]);
    this.#running.set(name, node);
    await node.firstLine(withinMs);
  }

  async stop(name: string): Promise<void> {
    const node = this.#running.get(name);
    this.#running.delete(name);
    const stopped = await node?.stop('clean', withinMs);
    if (stopped?.bySignal) throw new Error(`${name} did not stop in time`);
  }

  /** What the node has written to standard error since the last look. */
  output(name: string): string {
    return this.#running.get(name)?.takeOutput() ?? '';
  }

  async end(): Promise<void> {
    for (const node of this.#running.values()) await node.stop('kill', 0);
    rmSync(this.#home, { recursive: true, force: true });
  }
}

const messagesInTopic = 50;

/** False if the controller changes at this moment: kafkajs leaves it to its user to ask again. */
async function isCreated(creation: Promise<boolean>): Promise<boolean> {
  try {
    return await creation;
  } catch (error) {
    const { errors = [] } = error as { readonly errors?: readonly { readonly type?: string }[] };
    if (errors.length > 0 && errors.every(({ type }) => type === 'NOT_CONTROLLER')) return false;
    throw error;
  }
}

/** Each broker is asked by itself: in ZooKeeper mode one learns of a topic before the other. */
async function isKnown(topic: string, brokers: readonly string[]): Promise<boolean> {
  for (const broker of brokers) {
    const admin = new Kafka({ brokers: [broker], logLevel: logLevel.NOTHING }).admin();
    await admin.connect();
    const topics = await admin.listTopics();
    await admin.disconnect();
    if (!topics.includes(topic)) return false;
  }
  return true;
}

/** Creates a topic, writes to it, and reads all topics back. */
async function useTopics(ports: readonly number[], topics: readonly string[]): Promise<void> {
  const newest = topics.at(-1)!;
  const brokers = ports.map((port) => `${host}:${port}`);
  const kafka = new Kafka({ brokers, logLevel: logLevel.NOTHING, retry: { retries: 20 } });
  const [admin, producer] = [kafka.admin(), kafka.producer()];
  await admin.connect();
  const topic = { topic: newest, numPartitions: 2, replicationFactor: ports.length };
  const creation = { waitForLeaders: false, topics: [topic] };
  await until(`${newest} is created`, () => isCreated(admin.createTopics(creation)));
  await until(`both brokers know ${newest}`, () => isKnown(newest, brokers));
  await producer.connect();
  const messages = Array.from({ length: messagesInTopic }, (_, at) => ({ value: `${newest}-${at}` }));
  await producer.send({ topic: newest, acks: -1, messages });
  const consumer = kafka.consumer({ groupId: `readers-of-${newest}` });
  await consumer.connect();
  await consumer.subscribe({ topics: [...topics], fromBeginning: true });
  const seen = new Set<string>();
  await consumer.run({ eachMessage: async ({ message }) => void seen.add(`${message.value}`) });
  await until(`the records of ${topics} are read`, async () => seen.size >= topics.length * messagesInTopic);
  await Promise.all([admin.disconnect(), producer.disconnect(), consumer.disconnect()]);
}

const nodes = new Nodes();
// Whoever ends this session ends its processes: they are killed when this one exits.
for (const name of ['SIGINT', 'SIGTERM'] as const) process.once(name, () => process.exit(1));

try {
  const [zookeeperPort, firstPort, secondPort, controllerPort] = await freePorts(4);
  const ports = [firstPort!, secondPort!];
  const zookeeper = ['--zookeeper', `${host}:${zookeeperPort}`];
  const controller = ['--controller', `9@${host}:${controllerPort}`];
  const broker = (at: number): string[] => ['--node-id', `${at + 1}`, '--port', `${ports[at]}`, ...internal];
  const controllerNode = ['--release', '3.9', '--node-id', '9', ...controller];

  await nodes.start('zookeeper', '--mode', 'zk', '--brokers', '0', '--port', `${zookeeperPort}`);
  for (const at of [0, 1])
    await nodes.start(`${at}`, '--mode', 'zk', ...broker(at), ...zookeeper, '--cluster-id', clusterId);
  await useTopics(ports, ['first']);
  say('two brokers serve in ZooKeeper mode');

  await nodes.start('controller', ...controllerNode, ...zookeeper, '--cluster-id', clusterId, ...migrates);
  for (const at of [0, 1])
    await nodes.start(`${at}`, '--mode', 'zk', ...broker(at), ...zookeeper, ...controller, ...migrates);
  let output = '';
  await until('changes go to both stores', async () => {
    output += nodes.output('controller');
    return output.includes('Migration: DUAL_WRITE');
  });
  await useTopics(ports, ['first', 'second']);
  say('the KRaft controller has taken over');

  for (const at of [0, 1]) await nodes.start(`${at}`, '--release', '3.9', ...broker(at), ...controller);
  await useTopics(ports, ['first', 'second', 'third']);
  say('both brokers run in KRaft mode');

  await nodes.start('controller', ...controllerNode);
  await nodes.stop('zookeeper');
  await useTopics(ports, ['first', 'second', 'third', 'fourth']);
  say('the cluster has gone from ZooKeeper to KRaft with all topics and records');
} catch (error) {
  say(`${error instanceof Error ? error.message : error}`);
  for (const name of ['controller', '0', '1']) say(`${name}: ${nodes.output(name)}`);
  process.exitCode = 1;
} finally {
  await nodes.end();
}
