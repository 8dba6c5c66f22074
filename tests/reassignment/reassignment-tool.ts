/**
 * `kafka-reassign-partitions` of Apache Kafka 4.3.1: what it prints while partitions move between three
 * brokers and between log directories.
 *
 * Shape   the commands run one after the other; each result is the text that the tool printed. Data and
 *         limits are such that a throttled copy takes minutes, so that the commands meet it.
 * Errors  a command that fails has its message as text, so that two clusters can be compared.
 */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { waitInRealTime } from '../../conformance/driver/real-time-waits.ts';
import type { NodeAddress } from '../../conformance/driver/subject/operations.ts';
import { buildBatch } from '../../conformance/wire/batch.ts';
import { RawClient } from '../../conformance/wire/raw-client.ts';
import type { Tree } from '../../conformance/wire/tree.ts';
import { javaTool } from '../support/java-tool.ts';

export const clusterConfig = {
  'log.dirs': 'data,data-2',
  'replica.fetch.max.bytes': '4096',
  'replica.fetch.response.max.bytes': '4096',
} as const;

const topic = 'moves';
const slow = '100';
const fast = '100000000';
const batches = 40;

/** Replicas of each partition. */
type Assignment = Readonly<Record<number, readonly number[]>>;

/** The text of each command. */
export async function reassignmentToolOn(
  nodes: readonly NodeAddress[],
): Promise<ReadonlyMap<string, string>> {
  const folder = mkdtempSync(join(tmpdir(), 'ktck-reassign-'));
  const clients = new Map<number, RawClient>();
  for (const { id, host, port } of nodes) clients.set(id, await RawClient.connect(`${host}:${port}`));
  try {
    return await new Session(nodes, clients, folder).run();
  } finally {
    for (const client of clients.values()) client.close();
    rmSync(folder, { recursive: true, force: true });
  }
}

class Session {
  readonly #results = new Map<string, string>();
  readonly #server: string;
  readonly #ids: readonly number[];
  readonly #clients: ReadonlyMap<number, RawClient>;
  readonly #folder: string;
  readonly #paths = new Map<string, string>();
  #files = 0;

  constructor(nodes: readonly NodeAddress[], clients: ReadonlyMap<number, RawClient>, folder: string) {
    const { host, port } = nodes[0]!;
    this.#server = `${host}:${port}`;
    this.#ids = nodes.map(({ id }) => id);
    this.#clients = clients;
    this.#folder = folder;
  }

  async run(): Promise<ReadonlyMap<string, string>> {
    const [a, b, c] = this.#ids as [number, number, number];
    await this.#fill({ 0: [a, b], 1: [b, c] });
    for (const client of this.#clients.values()) {
      const { results } = await client.call('DescribeLogDirs', 1, { topics: null });
      for (const { logDir } of results as readonly Tree[]) this.#paths.set(String(logDir), 'a log directory');
    }
    await this.#generate();
    await this.#moveAndCancel({ 0: [b, c] }, { 1: [c, a] });
    await this.#command('execute', [
      ...this.#plan({ 0: [b, c], 1: [c, a] }),
      '--execute',
      '--throttle',
      fast,
    ]);
    await this.#untilDone();
    await this.#command('verify', [...this.#plan({ 0: [b, c], 1: [c, a] }), '--verify']);
    this.#results.set('throttles after verify', await this.#throttles());
    for (const [name, replicas] of Object.entries({ 'add a replica': [b, c, a], 'remove replicas': [a] })) {
      await this.#command(name, [...this.#plan({ 0: replicas }), '--execute']);
      await this.#untilDone();
      await this.#command(`${name}: verify`, [...this.#plan({ 0: replicas }), '--verify']);
    }
    await this.#changeDirectory(a);
    return this.#results;
  }

  async #moveAndCancel(first: Assignment, second: Assignment): Promise<void> {
    const both = this.#plan({ ...first, ...second });
    await this.#command('execute slowly', [...this.#plan(first), '--execute', '--throttle', slow]);
    await this.#command('list', ['--list']);
    await this.#command('verify too early', [...this.#plan(first), '--verify']);
    await this.#command('execute another', [...this.#plan(second), '--execute']);
    const additional = ['--execute', '--additional', '--throttle', slow];
    await this.#command('execute an additional one', [...this.#plan(second), ...additional]);
    this.#results.set('throttles', await this.#throttles());
    await this.#command('cancel', [...both, '--cancel']);
    this.#results.set('throttles after cancel', await this.#throttles());
    await this.#command('list after cancel', ['--list']);
  }

  /** The proposal is random, so only the present assignment is compared. */
  async #generate(): Promise<void> {
    const file = this.#file({ topics: [{ topic }], version: 1 });
    const brokers = ['--broker-list', this.#ids.join()];
    const printed = await this.#tool(['--topics-to-move-json-file', file, ...brokers, '--generate']);
    const [present, ...proposed] = printed.split('\n').filter((line) => line.startsWith('{'));
    this.#results.set('generate', `${present}, and ${proposed.length} proposal`);
  }

  /** Moves the only replica of partition 0 on its broker. */
  async #changeDirectory(broker: number): Promise<void> {
    const { results } = await this.#clients.get(broker)!.call('DescribeLogDirs', 1, { topics: null });
    const directories = (results as readonly Tree[]).map(({ logDir, topics }) => ({
      path: String(logDir),
      has: (topics as readonly Tree[]).some(
        ({ name, partitions }) =>
          name === topic &&
          (partitions as readonly Tree[]).some(({ partitionIndex }) => partitionIndex === 0),
      ),
    }));
    const to = directories.find(({ has }) => !has)!.path;
    this.#paths.set(to, 'the other directory');
    const plan = this.#plan({ 0: [broker] }, to);
    const limit = '--replica-alter-log-dirs-throttle';
    await this.#command('change the directory slowly', [...plan, '--execute', limit, slow]);
    await this.#command('change the directory: verify too early', [...plan, '--verify']);
    await this.#command('change the directory', [...plan, '--execute', '--additional', limit, fast]);
    await this.#untilMoved(broker, to);
    await this.#command('change the directory: verify', [...plan, '--verify']);
    this.#results.set('throttles at the end', await this.#throttles());
  }

  async #fill(assignment: Assignment): Promise<void> {
    const assignments = Object.entries(assignment).map(([index, brokerIds]) => ({
      partitionIndex: Number(index),
      brokerIds: [...brokerIds],
    }));
    const made = { name: topic, numPartitions: -1, replicationFactor: -1, assignments, configs: [] };
    const creation = { topics: [made], timeoutMs: 30_000, validateOnly: false };
    await this.#clients.get(this.#ids[0]!)!.call('CreateTopics', 5, creation);
    const timestamp = BigInt(Date.now());
    const records = buildBatch({ records: [{ key: null, value: 'x'.repeat(3_800), timestamp }] });
    for (const { partitionIndex: index, brokerIds } of assignments) {
      const leader = this.#clients.get(brokerIds[0]!)!;
      await leader.endOffset(topic, index);
      const topicData = [{ name: topic, partitionData: [{ index, records }] }];
      for (let sent = 0; sent < batches; sent++)
        await leader.call('Produce', 9, { transactionalId: null, acks: -1, timeoutMs: 30_000, topicData });
    }
  }

  #plan(assignment: Assignment, directory?: string): string[] {
    const partitions = Object.entries(assignment).map(([partition, replicas]) => ({
      topic,
      partition: Number(partition),
      replicas,
      ...(directory === undefined ? {} : { log_dirs: [directory] }),
    }));
    return ['--reassignment-json-file', this.#file({ version: 1, partitions })];
  }

  #file(content: unknown): string {
    const path = join(this.#folder, `${++this.#files}.json`);
    writeFileSync(path, JSON.stringify(content));
    return path;
  }

  async #command(name: string, args: readonly string[]): Promise<void> {
    this.#results.set(name, await this.#tool(args));
  }

  async #tool(args: readonly string[]): Promise<string> {
    let printed = await javaTool('reassign.ReassignPartitionsCommand', this.#server, args);
    // The longest first, because one path can begin with another.
    const paths = [...this.#paths].sort(([some], [other]) => other.length - some.length);
    for (const [path, name] of paths) printed = printed.replaceAll(path, name);
    return printed;
  }

  async #untilDone(): Promise<void> {
    const [client] = this.#clients.values();
    await until(async () => {
      const listed = await client!.call('ListPartitionReassignments', 0, { timeoutMs: 30_000, topics: null });
      return (listed.topics as readonly Tree[]).length === 0;
    });
  }

  async #untilMoved(broker: number, directory: string): Promise<void> {
    await until(async () => {
      const { results } = await this.#clients.get(broker)!.call('DescribeLogDirs', 1, { topics: null });
      const found = (results as readonly Tree[]).find(({ logDir }) => logDir === directory);
      const rows = ((found?.topics ?? []) as readonly Tree[]).filter(({ name }) => name === topic);
      const replicas = rows.flatMap(({ partitions }) => partitions as readonly Tree[]);
      return replicas.some(
        ({ partitionIndex, isFutureKey }) => partitionIndex === 0 && isFutureKey === false,
      );
    });
  }

  /** The limits that are set for the topic and for each broker. */
  async #throttles(): Promise<string> {
    const lines: string[] = [];
    for (const [id, client] of this.#clients) {
      const resources = [
        { resourceType: 2, resourceName: topic, configurationKeys: null },
        { resourceType: 4, resourceName: `${id}`, configurationKeys: null },
      ];
      const body = { resources, includeSynonyms: false, includeDocumentation: false };
      const { results } = await client.call('DescribeConfigs', 3, body);
      for (const { resourceName, configs } of results as readonly Tree[])
        for (const { name, value } of configs as readonly Tree[])
          if (/throttled|alter\.log\.dirs\.io/.test(String(name)) && value)
            lines.push(`${resourceName}: ${name}=${value}`);
    }
    return [...new Set(lines)].sort().join('\n');
  }
}

async function until(isDone: () => Promise<boolean>): Promise<void> {
  await waitInRealTime('the end of the reassignment', isDone, { timeoutMs: 300_000, intervalMs: 100 });
}
