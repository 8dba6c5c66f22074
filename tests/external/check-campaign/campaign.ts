/**
 * One cluster under a seeded workload: in each round its brokers run, are stopped in some way, and
 * `ktck check` looks at what they left.
 *
 * Shape   `runCampaign` gives the findings and counts of one release. Steps, their order and the ends of the
 *         brokers come from the seed; how requests meet in time does not.
 * Errors  a step that fails is a finding, and the run goes on; a broker that does not start or stop ends it.
 */
import { cpSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { chanceOf } from '../../../conformance/driver/chance.ts';
import { produceBody } from '../../../conformance/driver/client/data-requests.ts';
import type { KafkaClient } from '../../../conformance/driver/client/kafka-client.ts';
import type { Inspection } from '../../../conformance/inspect/check-directory.ts';
import { buildBatch } from '../../../conformance/wire/batch.ts';
import { start } from '../../support/children.ts';
import { Clients } from './clients.ts';
import { brokers, type Ending, type NodeId, Nodes } from './nodes.ts';
import { countStates } from './states.ts';
import { type Draw, steps, upgradeTransactions } from './workload.ts';

export interface CampaignOptions {
  readonly release: string;
  readonly seed: number;
  readonly rounds: number;
  /** For the directories of the cluster, which are removed at the end. */
  readonly folder: string;
  /** For copies of directories with findings. */
  readonly keepIn: string;
  readonly progress: (line: string) => void;
}

export interface CampaignResult {
  readonly findings: readonly string[];
  /** Directories with findings. */
  readonly kept: readonly string[];
  readonly checked: number;
  /** How often each step was taken, each end happened and each state was seen. */
  readonly counts: ReadonlyMap<string, number>;
}

/** Brokers clean the metadata log a minute after they have started, and then once a minute. */
const metadataCleaningMs = 60_000;
const mostKept = 5;
const stepsEach = 7;
/** Their topics are written to until a broker ends. */
const busySteps = ['codecs', 'idempotence', 'transactions', 'compaction', 'trimmed', 'groups'];
/** In every third round brokers soon forget idle producers. */
const isForgetful = (round: number): boolean => round % 3 === 1;

const settings: Readonly<Record<string, string>> = {
  'auto.create.topics.enable': 'false',
  'background.threads': '2',
  'broker.heartbeat.interval.ms': '250',
  // After a kill the controller refuses the restarted broker for as long.
  'broker.session.timeout.ms': '3000',
  'group.initial.rebalance.delay.ms': '0',
  'log.cleaner.backoff.ms': '200',
  'log.cleaner.dedupe.buffer.size': '2097152',
  'log.flush.offset.checkpoint.interval.ms': '700',
  'log.flush.start.offset.checkpoint.interval.ms': '700',
  'log.initial.task.delay.ms': '200',
  'log.retention.check.interval.ms': '300',
  'metadata.log.max.record.bytes.between.snapshots': '3000',
  'metadata.max.retention.bytes': '3000',
  'num.io.threads': '4',
  'num.network.threads': '2',
  'num.recovery.threads.per.data.dir': '1',
  'offsets.topic.num.partitions': '1',
  'offsets.topic.replication.factor': '2',
  'producer.id.expiration.check.interval.ms': '200',
  'replica.fetch.wait.max.ms': '100',
  'replica.high.watermark.checkpoint.interval.ms': '700',
  'transaction.state.log.min.isr': '1',
  'transaction.state.log.num.partitions': '1',
  'transaction.state.log.replication.factor': '2',
};

/** Runs it for one release. */
export async function runCampaign(options: CampaignOptions): Promise<CampaignResult> {
  const nodes = await Nodes.format(options.release, options.folder, options.progress);
  const campaign = new Campaign(options, nodes);
  try {
    return await campaign.run();
  } finally {
    await nodes.close();
    rmSync(options.folder, { recursive: true, force: true });
  }
}

class Campaign {
  readonly #options: CampaignOptions;
  readonly #nodes: Nodes;
  readonly #draw: Draw;
  readonly #deals: Record<'step' | 'first' | 'second', () => string>;
  readonly #topics = new Map<string, string[]>();
  readonly #counts = new Map<string, number>();
  readonly #findings: string[] = [];
  readonly #kept: string[] = [];
  #checked = 0;

  constructor(options: CampaignOptions, nodes: Nodes) {
    this.#options = options;
    this.#nodes = nodes;
    this.#draw = chanceOf(options.seed, options.release);
    this.#deals = {
      step: dealer(
        Object.keys(steps).filter((name) => name !== 'expired producer'),
        this.#draw,
      ),
      first: dealer(['clean', 'clean', 'kill', 'marker'], this.#draw),
      second: dealer(['clean', 'clean', 'kill'], this.#draw),
    };
  }

  async run(): Promise<CampaignResult> {
    const { rounds } = this.#options;
    let controllerStartedMs = 0;
    for (let round = 0; round < rounds; round++) {
      if (round === 0) controllerStartedMs = performance.now();
      const names = this.#dealSteps(round);
      await this.#nodes.start(round === 0 ? [1, 2, 3] : brokers, (id) => ({
        ...settings,
        'producer.id.expiration.ms': isForgetful(round) ? '1000' : '86400000',
        // A replica that was copied from a compacted leader keeps its gaps until its own first cleaning.
        'log.cleaner.enable': String(id !== 2 || !names.has('copied replica')),
      }));
      await this.#work(round, names);
      if (round === rounds - 1)
        await sleep(Math.max(0, controllerStartedMs + metadataCleaningMs + 1_500 - performance.now()));
      await this.#stop(round);
    }
    await this.#end(3, 'clean', rounds - 1);
    return { findings: this.#findings, kept: this.#kept, checked: this.#checked, counts: this.#counts };
  }

  /** The steps of a round. */
  #dealSteps(round: number): ReadonlySet<string> {
    const dealt = Array.from({ length: stepsEach }, () => this.#deals.step());
    return new Set([...dealt, ...(isForgetful(round) ? ['expired producer'] : [])]);
  }

  /** Takes the steps side by side. */
  async #work(round: number, names: ReadonlySet<string>): Promise<void> {
    const { release, seed } = this.#options;
    const clients = await Clients.open(this.#nodes, release);
    this.#options.progress(`${release}, round ${round + 1}: ${[...names].join(', ')}`);
    // 3.9 has them as a preview only.
    const hasVersion2 = round >= this.#options.rounds / 2 && !release.startsWith('3.');
    try {
      if (hasVersion2) await upgradeTransactions(clients);
      await Promise.all(
        [...names].map(async (name) => {
          this.#count(name);
          const draw = chanceOf(seed, `${release}/${round}/${name}`);
          const context = {
            nodes: this.#nodes,
            clients: clients.fork(),
            release,
            draw,
            hasVersion2,
            topics: this.#topics,
          };
          try {
            await steps[name]!(context);
          } catch (error) {
            this.#findings.push(`${release}, round ${round + 1}, ${name}: ${(error as Error).message}`);
          }
        }),
      );
    } finally {
      await clients.close();
    }
  }

  /** Node 2 first: node 1 takes over what it led. Both are written to until the end. */
  async #stop(round: number): Promise<void> {
    const ends = { 2: this.#deals.second() as Ending, 1: this.#deals.first() as Ending };
    this.#options.progress(
      `${this.#options.release}, round ${round + 1}: node 2 ${ends[2]}, node 1 ${ends[1]}`,
    );
    const busy = busySteps.flatMap((step) => this.#topics.get(step) ?? []);
    for (const id of [2, 1] as const) {
      const clients = await Clients.open(this.#nodes, this.#options.release, id);
      await writeWithoutWaiting(clients.to(id), busy, this.#draw);
      await this.#end(id, ends[id], round);
      await clients.close();
    }
  }

  async #end(id: NodeId, how: Ending, round: number): Promise<void> {
    await this.#nodes.stop(id, how);
    this.#count(`${how} end`);
    for (const directory of this.#nodes.directories(id))
      for (const state of countStates(directory)) this.#count(state);
    await this.#check(id, `round-${round + 1}-node-${id}-${how}`);
    if (how !== 'clean' || id === 3) return;
    this.#count('lost time indexes');
    for (const directory of this.#nodes.directories(id)) loseTimeIndexes(directory, this.#draw);
  }

  async #check(id: NodeId, name: string): Promise<void> {
    const { release, keepIn } = this.#options;
    const folder = this.#nodes.folder(id);
    const { status, stdout, stderr } = await start(['check', folder, '--format', 'json']).ended;
    if (![0, 1, 2].includes(status!)) throw new Error(`ktck check ended with ${status}: ${stderr.trim()}`);
    this.#checked += 1;
    if (status === 0) return;
    const { findings } = JSON.parse(stdout) as Inspection;
    const told = findings.filter(({ severity }) => severity !== 'note');
    for (const { severity, requirement, file, message, expected, actual } of told) {
      const compared = expected === undefined ? '' : `; expected ${expected}, found ${actual}`;
      this.#findings.push(`${release}, ${name}: ${severity} ${requirement} ${file}: ${message}${compared}`);
    }
    if (this.#kept.length === mostKept) return;
    const kept = join(keepIn, `${release}-${name}`);
    cpSync(folder, kept, { recursive: true });
    this.#kept.push(kept);
  }

  #count(name: string): void {
    this.#counts.set(name, (this.#counts.get(name) ?? 0) + 1);
  }
}

/** More batches than a broker can append before it is stopped. Topics that it does not lead refuse them. */
async function writeWithoutWaiting(
  client: KafkaClient,
  topics: readonly string[],
  draw: Draw,
): Promise<void> {
  if (topics.length === 0) return;
  const connections = [await client.connect(), await client.connect()];
  const version = client.version('Produce', 12);
  for (let at = 0; at < 150; at++) {
    const topic = topics[draw(topics.length)]!;
    const value = 'x'.repeat(1 + draw(900));
    const records = buildBatch({ records: [{ key: `k${draw(6)}`, value, timestamp: BigInt(Date.now()) }] });
    const body = produceBody(version, { topic, id: '', partition: 0, records, acks: draw(2) === 0 ? 1 : -1 });
    await connections[at % 2]!.send('Produce', version, body);
  }
  await client.sleep(draw(200));
}

/** Removes time indexes of closed segments. The next start makes them anew, without entries. */
function loseTimeIndexes(directory: string, draw: Draw): void {
  const partitions = readdirSync(directory).filter((name) =>
    /^(codecs|idempotence|transactions)-.*-\d+$/.test(name),
  );
  for (const partition of partitions.filter(() => draw(3) === 0)) {
    const files = readdirSync(join(directory, partition)).filter((name) => name.endsWith('.timeindex'));
    for (const file of files.sort().slice(0, -1)) rmSync(join(directory, partition, file));
  }
}

/** Deals the names like cards: all of them in some order, then all again in another. */
function dealer(names: readonly string[], draw: Draw): () => string {
  let left: string[] = [];
  return () => {
    if (left.length === 0) left = [...names];
    return left.splice(draw(left.length), 1)[0]!;
  };
}
