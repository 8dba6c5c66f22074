/**
 * Brokers in the simulator that are given every setting of Kafka at its boundary values: in the file, while
 * they run, and on topics.
 *
 *     node tests/bad-input/settings.ts --seed 7
 *
 * Shape   `campaign` deals all values out to lives, in an order that the seed decides. A life starts a
 *         broker, changes its settings, creates topics, writes keyed records, lets the cleaner, retention and
 *         checkpoints work, and restarts.
 * Units   virtual milliseconds.
 * Errors  `Broken`: what the broker did that it must not do, with the fewest settings that make it do so and
 *         the command that repeats it.
 */
import { parseArgs } from 'node:util';
import * as fc from 'fast-check';
import { shrink } from '../../conformance/properties/shrink.ts';
import { type BrokerConfig, parseBrokerConfig } from '../../reference/core/config/broker-config.ts';
import { isConfigError } from '../../reference/core/config/config-value.ts';
import { codec, type Draft, type Messages } from '../../reference/core/protocol/codec.ts';
import {
  decodeResponseHeader,
  encodeRequest,
  type RequestNames,
} from '../../reference/core/protocol/headers.ts';
import { nodeCompression } from '../../reference/hosts/node/ports/compression.ts';
import { nodeCryptography } from '../../reference/hosts/node/ports/cryptography.ts';
import { nodeDigest } from '../../reference/hosts/node/ports/digest.ts';
import { SimCluster } from '../../reference/hosts/sim/sim-cluster.ts';
import { SIM_HOST, simPort } from '../../reference/hosts/sim/sim-node.ts';
import { SIM_LOG_DIRECTORY } from '../../reference/hosts/sim/start-simulated.ts';
import { KRaftBroker } from '../../reference/node/kraft/kraft-broker.ts';
import { nodeSecurity } from '../../reference/security/authentication/settings/node-security.ts';
import { batchOf, record } from '../../reference/testing/disk-log.ts';
import { seededRandom } from '../../reference/testing/disk-random.ts';
import { type ApiName, apiKeys, type ReleaseName } from '../../spec/protocol/api-keys.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';
import { boundaryValues, type Setting } from './boundary-values.ts';

const NODE = 1;
const SETTINGS_A_LIFE = 40;
const ANSWER_WAIT_MS = 2_000;
const WORK_MS = 400;
const TRIALS = 60;
const TOPIC = 2;
const BROKER = 4;

const securityOf = (config: BrokerConfig): ReturnType<typeof nodeSecurity> =>
  nodeSecurity(
    config,
    { listeners: ['PLAINTEXT'], isController: false, reachesBrokers: false, reachesControllers: false },
    { cryptography: nodeCryptography, random: seededRandom(1) },
  );

/** A broker that did what it must not do. */
class Broken extends Error {
  override readonly name = 'Broken';
}

type Served = ApiName & RequestNames;

/**
 * Which broker is tried. `look` sees the configuration of each start and may throw, as a broker with a fault
 * would.
 */
interface Tried {
  readonly seed: number;
  readonly release: ReleaseName;
  readonly look?: ((config: BrokerConfig) => void) | undefined;
}

/** One broker on a disk of its own. */
class Life {
  readonly #cluster: SimCluster;
  readonly #release: ReleaseName;
  #file: Record<string, string> = {};

  constructor({ seed, release, look }: Tried) {
    this.#release = release;
    this.#cluster = new SimCluster({
      seed,
      compression: nodeCompression(),
      digest: nodeDigest(),
      make: (node, ports, texts, now) => {
        const config = parseBrokerConfig(texts, release);
        if (isConfigError(config)) return { refused: config.message };
        look?.(config);
        const listeners = [{ name: 'PLAINTEXT', host: SIM_HOST, port: simPort(node) }] as const;
        const security = securityOf(config);
        if ('refused' in security) return security;
        return KRaftBroker.start(
          { nodeId: node, ports, config, security, listeners, directories: [SIM_LOG_DIRECTORY] },
          now,
        );
      },
    });
  }

  /** Starts with each setting that the start accepts beside those before it. */
  start(settings: readonly Setting[]): void {
    for (const { name, value } of settings) {
      const file = { ...this.#file, [name]: value };
      const parsed = parseBrokerConfig(file, this.#release);
      if (isConfigError(parsed) && (parsed.error !== 40 || parsed.message === ''))
        throw new Broken(`${name}=${value} was refused at the start without a reason`);
      if (!isConfigError(parsed) && !('refused' in securityOf(parsed))) this.#file = file;
    }
    this.#begin();
  }

  restart(how: 'clean' | 'kill'): void {
    this.#cluster.stopNode(NODE, how);
    this.#begin();
  }

  #begin(): void {
    const refused = this.#cluster.startNode(NODE, this.#file);
    if (refused !== undefined) throw new Broken(`the broker refused to start: ${refused}`);
    this.mustLive();
  }

  work(ms: number): void {
    this.#cluster.advance(ms);
    this.mustLive();
  }

  mustLive(): void {
    const { alive, exit } = this.#cluster.alive(NODE);
    if (!alive) throw new Broken(`the broker ended: ${exit ?? 'without a reason'}`);
  }

  /** The answer, or nothing where the connection was closed: a limit on requests can be that small. */
  ask<Api extends Served>(
    api: Api,
    version: number,
    body: Draft<Messages[`${Api}Request`]>,
  ): Messages[`${Api}Response`] | undefined {
    const line = this.#cluster.open(NODE);
    this.#cluster.send(line, encodeRequest(api, version, { correlationId: 1, clientId: 'settings' }, body));
    const got = this.#cluster.receive(line, ANSWER_WAIT_MS);
    this.#cluster.close(line);
    this.mustLive();
    if (!('frame' in got)) return undefined;
    const { end } = decodeResponseHeader(apiKeys[api], version, got.frame);
    return codec(`${api}Response`, version).decode(got.frame, end).value as Messages[`${Api}Response`];
  }

  change(resourceType: number, resourceName: string, { name, value }: Setting): void {
    const configs = [{ name, value, configOperation: 0 }];
    const answer = this.ask('IncrementalAlterConfigs', 1, {
      resources: [{ resourceType, resourceName, configs }],
    });
    const code = answer?.responses[0]?.errorCode;
    // With eligible leader replicas the controller refuses a min.insync.replicas for one broker, with 40.
    if (name === 'min.insync.replicas' && code === 40) return;
    const refusal = resourceType === TOPIC ? 40 : 42;
    if (code !== undefined && code !== 0 && code !== refusal)
      throw new Broken(`${name}=${value} was answered with ${code}, not with ${refusal}`);
  }

  create(name: string, settings: readonly Setting[]): boolean {
    const topic = { name, numPartitions: 1, replicationFactor: 1, assignments: [], configs: settings };
    const answer = this.ask('CreateTopics', 7, { topics: [topic], timeoutMs: 1_000 });
    const code = answer?.topics[0]?.errorCode;
    if (code !== undefined && code !== 0 && code !== 40)
      throw new Broken(`a topic with ${JSON.stringify(settings)} was answered with ${code}, not with 40`);
    return code === 0;
  }

  /** Answers how many batches were taken. */
  write(name: string): number {
    let written = 0;
    for (const value of ['a', 'b', 'c']) {
      const records = batchOf([record(value, this.#cluster.now().wallMs, 'k')]);
      const topicData = [{ name, partitionData: [{ index: 0, records }] }];
      const answer = this.ask('Produce', 7, { acks: -1, timeoutMs: 100, topicData });
      if (answer?.responses[0]?.partitionResponses[0]?.errorCode === 0) written += 1;
      this.work(60);
    }
    return written;
  }
}

/** Segments roll and are cleaned as soon as that can be. */
const QUICK: readonly Setting[] = [
  { name: 'cleanup.policy', value: 'compact,delete' },
  { name: 'segment.ms', value: '50' },
  { name: 'min.cleanable.dirty.ratio', value: '0' },
];

/** Brokers that are quick to simulate. */
const SMALL: readonly Setting[] = [
  { name: 'log.cleaner.backoff.ms', value: '10' },
  { name: 'offsets.topic.num.partitions', value: '2' },
  { name: 'transaction.state.log.num.partitions', value: '2' },
];

interface Dealt extends Setting {
  readonly scope: 'broker' | 'topic';
}

/** A topic without settings of its own, and one for each setting. */
function topicsWith(settings: readonly Setting[]): (readonly [name: string, settings: readonly Setting[]])[] {
  const beside = (own: Setting) => QUICK.filter(({ name }) => name !== own.name);
  return [['plain', QUICK], ...settings.map((own, at) => [`t${at}`, [...beside(own), own]] as const)];
}

/** Answers how many batches were written. */
function live(dealt: readonly Dealt[], tried: Tried): number {
  const settingsOf = (scope: Dealt['scope']): Setting[] =>
    dealt.filter((each) => each.scope === scope).map(({ name, value }) => ({ name, value }));
  const [ofBroker, ofTopic] = [settingsOf('broker'), settingsOf('topic')];
  return (
    liveWith({ file: ofBroker, changes: [], ofTopic: [] }, tried) +
    liveWith({ file: [], changes: ofBroker, ofTopic }, tried)
  );
}

interface Settings {
  readonly file: readonly Setting[];
  /** Made while the broker runs. */
  readonly changes: readonly Setting[];
  readonly ofTopic: readonly Setting[];
}

function liveWith({ file, changes, ofTopic }: Settings, tried: Tried): number {
  const life = new Life(tried);
  life.start([...SMALL, ...file]);
  const made = topicsWith(ofTopic).flatMap(([name, settings]) => (life.create(name, settings) ? [name] : []));
  const writeAll = (): number => made.reduce((written, name) => written + life.write(name), 0);
  let written = writeAll();
  for (const [at, setting] of changes.entries())
    life.change(BROKER, at % 3 === 0 ? String(NODE) : '', setting);
  for (const setting of ofTopic) life.change(TOPIC, 'plain', setting);
  written += writeAll();
  life.create('later', QUICK);
  // Topics that come into being because they are asked for have the defaults of the broker.
  const topics = [{ name: 'asked-for' }, { name: '__consumer_offsets' }, { name: '__transaction_state' }];
  life.ask('Metadata', 12, { topics, allowAutoTopicCreation: true });
  life.work(WORK_MS);
  life.restart(tried.seed % 2 === 0 ? 'clean' : 'kill');
  written += writeAll();
  life.work(WORK_MS);
  return written;
}

function faultOf(dealt: readonly Dealt[], tried: Tried): string | undefined {
  try {
    live(dealt, tried);
    return undefined;
  } catch (error) {
    return error instanceof Broken ? error.message : String((error as Error).stack);
  }
}

/** The complaint about a life that went wrong, with as few settings as do it. */
async function complaint(dealt: readonly Dealt[], tried: Tried): Promise<string> {
  const fewest = await shrink(dealt, async (fewer) => faultOf(fewer, tried) !== undefined, TRIALS);
  const settings = fewest.map(({ scope, name, value }) => `${scope} ${name}=${value}`).join('\n  ');
  const repeat = `node tests/bad-input/settings.ts --seed ${tried.seed} --release ${tried.release}`;
  return `${faultOf(fewest, tried)}\nWith:\n  ${settings}\nRepeat: ${repeat}`;
}

/**
 * Every boundary value of every setting once. Answers how many there were, and how many batches were written.
 */
export async function settingsCampaign(
  tried: Tried,
  tell: (line: string) => void,
): Promise<{ readonly values: number; readonly written: number }> {
  const all: Dealt[] = (['broker', 'topic'] as const).flatMap((scope) =>
    boundaryValues(tried.release, scope).map((setting) => ({ scope, ...setting })),
  );
  const order = fc.shuffledSubarray(all, { minLength: all.length, maxLength: all.length });
  const [dealt = []] = await fc.sample(order, { seed: tried.seed, numRuns: 1 });
  let written = 0;
  for (let first = 0; first < dealt.length; first += SETTINGS_A_LIFE) {
    const hand = dealt.slice(first, first + SETTINGS_A_LIFE);
    try {
      written += live(hand, tried);
    } catch {
      throw new Broken(await complaint(hand, tried));
    }
    tell(`${first + hand.length} of ${dealt.length} values`);
  }
  return { values: dealt.length, written };
}

if (import.meta.main) {
  const text = { type: 'string' } as const;
  const { seed = '1', release } = parseArgs({ options: { seed: text, release: text } }).values;
  const tell = (line: string): void => void process.stdout.write(`${line}\n`);
  const as = release === '3.9.2' ? release : newestRelease;
  tell(JSON.stringify(await settingsCampaign({ seed: Number(seed), release: as }, tell)));
}
