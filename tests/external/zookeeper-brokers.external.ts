/**
 * Apache Kafka in ZooKeeper mode on the ZooKeeper server of this project: topics and records survive when the
 * broker or the server is killed.
 */
import { deepStrictEqual, ok } from 'node:assert';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Kafka, logLevel } from 'kafkajs';
import { ApacheBroker } from '../../adapters/apache-kafka/broker.ts';
import { ask } from '../../adapters/apache-kafka/raw-request.ts';
import { resolveToolchain, type Toolchain } from '../../adapters/apache-kafka/toolchain.ts';
import { until } from '../../adapters/apache-kafka/until.ts';
import { freePorts, ManagedProcess } from '../../adapters/common/processes.ts';
import { conclude, say } from '../support/external-session.ts';

const releases = ['3.9.2', '2.8.2'];
const host = '127.0.0.1';
const withinMs = 120_000;
const ktck = join(import.meta.dirname, '../../cli/ktck.ts');

/** A server that can be killed and started again on the same data and port. */
class ServerProcess {
  readonly #directory: string;
  readonly #port: number;
  #process: ManagedProcess | undefined;

  constructor(directory: string, port: number) {
    this.#directory = directory;
    this.#port = port;
  }

  get address(): string {
    return `${host}:${this.#port}`;
  }

  async start(): Promise<void> {
    const command = [ktck, 'reference', '--mode', 'zk', '--brokers', '0'];
    const place = ['--data', this.#directory, '--port', `${this.#port}`];
    this.#process = new ManagedProcess(process.execPath, [...command, ...place]);
    await this.#process.firstLine(withinMs);
  }

  async kill(): Promise<void> {
    await this.#process?.stop('kill', 0);
  }

  async dump(): Promise<string> {
    return (await ask(this.#port, Buffer.from('dump')))?.toString('latin1') ?? '';
  }

  /** The session that owns the znode of a broker. */
  async ownerOf(broker: number): Promise<string | undefined> {
    return new RegExp(`(0x[0-9a-f]+):(?:\\n\\t[^\\n]*)*\\n\\t\\S*/brokers/ids/${broker}\\n`).exec(
      await this.dump(),
    )?.[1];
  }
}

class ZooKeeperModeBroker extends ApacheBroker {
  override readonly id: number;
  readonly #zookeeper: string;

  constructor(id: number, home: string, release: string, toolchain: Toolchain, zookeeper: string) {
    super(join(home, `broker-${id}`), release, toolchain);
    this.id = id;
    this.#zookeeper = zookeeper;
  }

  override async format(): Promise<void> {
    this.ports = await freePorts(1);
    mkdirSync(this.dataDirectory, { recursive: true });
  }

  protected override role(): Record<string, string> {
    return {
      'broker.id': String(this.id),
      'zookeeper.connect': this.#zookeeper,
      'zookeeper.session.timeout.ms': '6000',
      listeners: `PLAINTEXT://${host}:${this.address.port}`,
    };
  }
}

/**
 * Creates a topic on all brokers, writes to it and reads all topics back. Returns the id of the controller.
 */
async function useTopics(brokers: readonly ApacheBroker[], topics: readonly string[]): Promise<number> {
  const newest = topics.at(-1)!;
  const addresses = brokers.map(({ address }) => `${host}:${address.port}`);
  const kafka = new Kafka({ brokers: addresses, logLevel: logLevel.NOTHING, retry: { retries: 20 } });
  const [admin, producer] = [kafka.admin(), kafka.producer()];
  await admin.connect();
  let controller: number | null = null;
  await until('all brokers and one controller are known', async () => {
    const cluster = await admin.describeCluster();
    controller = cluster.controller;
    const ids = cluster.brokers.map(({ nodeId }) => nodeId).sort();
    return ids.join() === brokers.map(({ id }) => id).join() && ids.includes(controller ?? 0);
  });
  await admin.createTopics({
    waitForLeaders: true,
    topics: [{ topic: newest, numPartitions: 3, replicationFactor: brokers.length }],
  });
  await producer.connect();
  const messages = Array.from({ length: 100 }, (_, at) => ({ key: `${at}`, value: `${newest}-${at}` }));
  await producer.send({ topic: newest, acks: -1, messages });
  const consumer = kafka.consumer({ groupId: `readers-of-${newest}` });
  await consumer.connect();
  await consumer.subscribe({ topics: [...topics], fromBeginning: true });
  const seen = new Set<string>();
  await consumer.run({ eachMessage: async ({ message }) => void seen.add(`${message.value}`) });
  await until(`the records of ${topics} are read`, async () => seen.size >= topics.length * messages.length);
  await Promise.all([admin.disconnect(), producer.disconnect(), consumer.disconnect()]);
  return controller ?? 0;
}

/** Runs one test with brokers of a release on a new server, and removes everything. */
async function withBrokers(
  release: string,
  count: number,
  run: (server: ServerProcess, brokers: readonly ZooKeeperModeBroker[]) => Promise<void>,
): Promise<void> {
  const home = mkdtempSync(join(tmpdir(), 'kafka-tck-zookeeper-'));
  const server = new ServerProcess(join(home, 'zookeeper'), (await freePorts(1))[0]!);
  const toolchain = resolveToolchain(release, say);
  const ids = Array.from({ length: count }, (_, at) => at + 1);
  const brokers = ids.map(
    (id) => new ZooKeeperModeBroker(id, home, release, toolchain, `${server.address}/kafka`),
  );
  const config = { 'offsets.topic.replication.factor': `${count}` };
  try {
    await server.start();
    for (const broker of brokers) await broker.format();
    await Promise.all(brokers.map((broker) => broker.start(config)));
    await run(server, brokers);
  } catch (error) {
    for (const broker of brokers) say(broker.diagnostics().split('\n').slice(-40).join('\n'));
    throw error;
  } finally {
    for (const broker of brokers) await broker.stop('kill');
    await server.kill();
    rmSync(home, { recursive: true, force: true });
  }
}

const untilForgotten = (server: ServerProcess, { id }: ApacheBroker): Promise<void> =>
  until(`the session of broker ${id} ends`, async () => (await server.ownerOf(id)) === undefined);

const oneBroker = (release: string): Promise<void> =>
  withBrokers(release, 1, async (server, brokers) => {
    const broker = brokers[0]!;
    await useTopics(brokers, ['first']);
    const owner = await server.ownerOf(broker.id);
    ok(owner !== undefined, 'the broker is registered');
    await server.kill();
    await server.start();
    await useTopics(brokers, ['first', 'second']);
    deepStrictEqual(await server.ownerOf(broker.id), owner, 'the session survives the server');
    say(`${release}: the server was killed, and the broker goes on with the same session`);

    await broker.stop('kill');
    await untilForgotten(server, broker);
    await broker.start({});
    await useTopics(brokers, ['first', 'second', 'third']);
    say(`${release}: the broker was killed, and serves its topics again`);

    await broker.stop('clean');
    deepStrictEqual(await server.ownerOf(broker.id), undefined, 'a clean stop unregisters at once');
  });

const threeBrokers = (release: string): Promise<void> =>
  withBrokers(release, 3, async (server, brokers) => {
    const controller = await useTopics(brokers, ['first']);
    const [lost, others] = [
      brokers.find(({ id }) => id === controller)!,
      brokers.filter(({ id }) => id !== controller),
    ];
    await lost.stop('kill');
    await untilForgotten(server, lost);
    await useTopics(others, ['first', 'second']);
    say(`${release}: the controller was killed, and another broker took its place`);

    await lost.start({});
    await useTopics(brokers, ['first', 'second', 'third']);
    say(`${release}: the killed broker is back in the cluster`);
  });

// Whoever ends this session ends its processes: they are killed when this one exits.
for (const name of ['SIGINT', 'SIGTERM'] as const) process.once(name, () => process.exit(1));

await conclude(async () => {
  for (const release of releases) await oneBroker(release);
  await threeBrokers(releases[0]!);
  return `Apache Kafka ${releases.join(' and ')} served topics on this server, through kills of both`;
});
