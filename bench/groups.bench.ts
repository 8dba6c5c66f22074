/**
 * `npm run bench -- groups [--write] [--only reference]`: rebalances, commits and the memory of groups, on
 * the reference broker, Apache Kafka 4.3.1 and kfake, with the same client.
 *
 * Shape   one broker after the other; medians of the rebalances. `--write` writes its sections of
 *         docs/generated/bench.md.
 * Units   in each row.
 * Errors  exit code 64 for invalid flags, 69 for a missing tool.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { freePorts } from '../adapters/common/processes.ts';
import { cached, runTool } from '../cli/real-clients/tool-cache.ts';
import { RawClient } from '../conformance/wire/raw-client.ts';
import type { Tree } from '../conformance/wire/tree.ts';
import { flagsOf, toggle } from '../tools/flags.ts';
import { type BenchBroker, startApache, startReference } from './lib/brokers.ts';
import { conclude } from './lib/ending.ts';
import { findCoordinator, GroupOfMembers } from './lib/group-members.ts';
import { median } from './lib/measure.ts';
import { publish } from './lib/page.ts';
import { cpuSeconds, residentMb } from './lib/process-cost.ts';
import { table } from './lib/report.ts';

const help = `npm run bench -- groups [--write] [--only NAME]
Groups of the reference broker beside Apache Kafka 4.3.1 and kfake.
  --write       renews its sections of docs/generated/bench.md
  --only NAME   reference, apache or kfake`;
const { values: flags } = flagsOf(help, { options: { write: toggle, only: { type: 'string' } } });

const sizes = [2, 20, 200];
const rebalances = 7;
const commitSeconds = 3;
const connections = 20;
const groups = 10_000;

type Broker = Pick<BenchBroker, 'name' | 'pid' | 'bootstrap' | 'stop'>;

async function startKfake(): Promise<Broker> {
  const source = join(import.meta.dirname, 'clients/kfake');
  const files = ['go.mod', 'go.sum', 'main.go'].map((file) => join(source, file));
  const folder = cached('kfake', files, (target) =>
    runTool('go', ['build', '-o', join(target, 'kfake'), '.'], source),
  );
  const [port] = await freePorts(1);
  const child = spawn(join(folder, 'kfake'), [String(port)], { stdio: ['pipe', 'pipe', 'inherit'] });
  await once(child.stdout, 'data');
  const stop = async (): Promise<void> => {
    child.stdin.end();
    await once(child, 'exit');
  };
  return { name: 'kfake', pid: child.pid!, bootstrap: `127.0.0.1:${port}`, stop };
}

const brokers: Readonly<Record<string, () => Promise<Broker>>> = {
  apache: startApache,
  kfake: startKfake,
  reference: startReference,
};

/** A commit of a consumer that is no member of its group. */
const commitOf = (groupId: string, committedOffset: bigint): Tree => ({
  groupId,
  generationIdOrMemberEpoch: -1,
  memberId: '',
  groupInstanceId: null,
  topics: [
    {
      name: 'groups',
      partitions: [{ partitionIndex: 0, committedOffset, committedLeaderEpoch: -1, committedMetadata: null }],
    },
  ],
});

async function commit(client: RawClient, groupId: string, offset: bigint): Promise<void> {
  const { topics } = await client.call('OffsetCommit', 7, commitOf(groupId, offset));
  const [partition] = (topics as readonly Tree[])[0]!.partitions as readonly Tree[];
  if (partition!.errorCode !== 0) throw new Error(`OffsetCommit answered error ${partition!.errorCode}`);
}

interface Commits {
  readonly perSecond: number;
  /** Processor time of the broker for one commit, which other load on the machine changes less. */
  readonly cpuUs: number;
}

async function measureCommits({ bootstrap, pid }: Broker): Promise<Commits> {
  const clients = await Promise.all(Array.from({ length: connections }, () => RawClient.connect(bootstrap)));
  await Promise.all(clients.map((client, index) => findCoordinator(client, `commits-${index}`)));
  const cpuBefore = cpuSeconds(pid);
  const until = performance.now() + commitSeconds * 1_000;
  const counts = await Promise.all(
    clients.map(async (client, index) => {
      let commits = 0;
      for (; performance.now() < until; commits++) await commit(client, `commits-${index}`, BigInt(commits));
      client.close();
      return commits;
    }),
  );
  const commits = counts.reduce((sum, count) => sum + count, 0);
  return { perSecond: commits / commitSeconds, cpuUs: ((cpuSeconds(pid) - cpuBefore) * 1e6) / commits };
}

/** Resident memory that the broker has more after as many groups committed an offset. */
async function memoryOfGroups({ bootstrap, pid }: Broker): Promise<number> {
  const before = residentMb(pid);
  const client = await RawClient.connect(bootstrap);
  for (let index = 0; index < groups; index++) await commit(client, `group-${index}`, 1n);
  client.close();
  return residentMb(pid) - before;
}

/** The rows of one broker, by their names. */
async function measure(broker: Broker): Promise<Map<string, string>> {
  const rows = new Map<string, string>();
  const raw = await RawClient.connect(broker.bootstrap);
  if (broker.name !== 'kfake') await raw.createTopic('groups', 8);
  raw.close();
  for (const size of sizes) {
    const group = await GroupOfMembers.join(broker.bootstrap, `rebalance-${size}`, size);
    const rounds: { ms: number; requests: number }[] = [];
    for (let round = 0; round < rebalances; round++) rounds.push(await group.rebalance());
    group.close();
    rows.set(`rebalance of ${size} members, ms`, median(rounds.map(({ ms }) => ms)).toFixed(1));
    rows.set(`… requests of ${size} members`, String(median(rounds.map(({ requests }) => requests))));
  }
  const { perSecond, cpuUs } = await measureCommits(broker);
  rows.set(`commits/s, ${connections} connections`, perSecond.toFixed(0));
  rows.set('broker CPU µs per commit', cpuUs.toFixed(0));
  rows.set(`memory of ${groups} groups with one offset, MB`, (await memoryOfGroups(broker)).toFixed(0));
  return rows;
}

function page(results: ReadonlyMap<string, ReadonlyMap<string, string>>): string {
  const names = [...results.keys()];
  const [first] = results.values();
  const rows = [...first!.keys()].map((row) => [
    row,
    ...names.map((name) => results.get(name)!.get(row) ?? ''),
  ]);
  return [
    `All brokers are tested with the same client. The table shows the medians of ${rebalances} rebalances,`,
    'which begin when the leader joins again. A member sends its requests as fast as they are answered.',
    '',
    table(['', ...names], rows),
    '',
  ].join('\n');
}

await conclude(async () => {
  const results = new Map<string, Map<string, string>>();
  for (const [id, start] of Object.entries(brokers)) {
    if (flags.only !== undefined && flags.only !== id) continue;
    const broker = await start();
    try {
      results.set(broker.name, await measure(broker));
    } finally {
      await broker.stop();
    }
  }
  publish('groups', [{ title: 'Consumer groups', text: page(results) }], flags.write);
});
