/**
 * Sends damaged frames to a reference broker in the simulator, while another client checks that it is served.
 *
 *     node tests/bad-input/simulated-broker.ts --frames 100000 --seed 7
 *
 * Shape   `campaign` runs many brokers, each with its own seed: start, frames, disconnect, restart. If one
 *         fails, it searches for the fewest frames that cause the failure. The program prints one line for
 *         each broker, so that its caller sees progress.
 * Units   memory in bytes; waits are virtual milliseconds.
 * Errors  `BrokerFailure`, whose message says what the broker did wrong.
 */
import { parseArgs } from 'node:util';
import * as fc from 'fast-check';
import { shrink } from '../../conformance/properties/shrink.ts';
import { codec } from '../../reference/core/protocol/codec.ts';
import { decodeResponseHeader, encodeRequest } from '../../reference/core/protocol/headers.ts';
import { nodeCompression } from '../../reference/hosts/node/ports/compression.ts';
import { nodeDigest } from '../../reference/hosts/node/ports/digest.ts';
import { SimCluster } from '../../reference/hosts/sim/sim-cluster.ts';
import type { NodeMaker, RunningNode } from '../../reference/hosts/sim/sim-node.ts';
import { nodeMaker } from '../../reference/hosts/sim/start-simulated.ts';
import type { ReleaseName } from '../../spec/protocol/api-keys.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';
import { type Damage, damaged, someDamage, TOPIC, type WellFormed, wellFormed } from './frames.ts';

const NODE = 1;
const FRAMES_PER_ROUND = 250;
/** The largest number of brokers for the search for the fewest frames. */
const ATTEMPTS = 40;
const CHECK_EVERY = 10;
const ANSWER_WAIT_MS = 40;
const CHECK_WAIT_MS = 2_000;
/**
 * The memory limit of the process, which needs about 150 MB. A frame with a length of 100 MB must not take as
 * much memory.
 */
const MOST_GROWTH_BYTES = 384 * 1024 * 1024;
/** Other tests may have run in this process. */
const bytesBefore = process.memoryUsage.rss();
const CREATE_TOPICS = 19;

/** A violation by the broker. */
class BrokerFailure extends Error {
  override readonly name = 'BrokerFailure';
}

/** One broker, a client that sends valid requests, and the ids in the damaged frames. */
class Rig {
  readonly cluster: SimCluster;
  #core: RunningNode | undefined;

  constructor(seed: number, maker: NodeMaker) {
    const make: NodeMaker = (...made) => {
      const core = maker(...made);
      this.#core = core as RunningNode;
      return core;
    };
    this.cluster = new SimCluster({ seed, make, compression: nodeCompression(), digest: nodeDigest() });
    this.start();
  }

  start(): void {
    const refused = this.cluster.startNode(NODE, { 'socket.request.max.bytes': '1048576' });
    if (refused !== undefined) throw new BrokerFailure(`the broker refused to start: ${refused}`);
  }

  get connections(): number {
    return this.#core?.listener.connectionCount ?? 0;
  }

  /** Creates the topic that the requests name and returns its id. */
  createTopic(): string {
    const header = { correlationId: 1, clientId: 'rig' };
    const topics = [{ name: TOPIC, numPartitions: 2, replicationFactor: 1, assignments: [], configs: [] }];
    const frame = this.ask(encodeRequest('CreateTopics', 7, header, { topics, timeoutMs: 1_000 }));
    const { end } = decodeResponseHeader(CREATE_TOPICS, 7, frame);
    return codec('CreateTopicsResponse', 7).decode(frame, end).value.topics[0]!.topicId;
  }

  /** Sends a valid request, which must be answered. */
  ask(request: Uint8Array): Uint8Array {
    const line = this.cluster.open(NODE);
    this.cluster.send(line, request);
    const got = this.cluster.receive(line, CHECK_WAIT_MS);
    this.cluster.close(line);
    if (!('frame' in got))
      throw new BrokerFailure(`a well-behaved client was not answered: ${JSON.stringify(got)}`);
    return got.frame;
  }

  mustLive(): void {
    const { alive, exit } = this.cluster.alive(NODE);
    if (!alive) throw new BrokerFailure(`the broker died: ${exit ?? 'without a word'}`);
  }
}

const question = (): Uint8Array =>
  encodeRequest('Metadata', 9, { correlationId: 9, clientId: 'healthy' }, { topics: [] });

/** The numbers of frames that were answered, that closed the connection, and that are waiting. */
export interface Endings {
  answered: number;
  closed: number;
  waiting: number;
}

/** The options of a run. */
export interface Campaign {
  /** The least number of frames; each broker gets a few hundred. */
  readonly frames: number;
  /** The seed of the first broker; each next one has the next seed. */
  readonly seed: number;
  /** The broker under test, by default the reference broker. */
  readonly maker?: NodeMaker;
  /** Which release the broker is, and whose versions and formats the frames have. */
  readonly release?: ReleaseName;
  /** Called with the progress. */
  readonly tell: (line: string) => void;
}

/** Runs one broker with damaged frames. */
function feed(rig: Rig, damages: readonly Damage[], requests: readonly WellFormed[], endings: Endings): void {
  rig.createTopic();
  for (const [number, damage] of damages.entries()) {
    const line = rig.cluster.open(NODE);
    rig.cluster.send(line, damaged(requests, damage));
    const got = rig.cluster.receive(line, ANSWER_WAIT_MS);
    if ('frame' in got) endings.answered++;
    else if ('closed' in got) endings.closed++;
    else endings.waiting++;
    rig.cluster.close(line);
    rig.mustLive();
    if (number % CHECK_EVERY === 0) rig.ask(question());
  }
  rig.ask(question());
  rig.cluster.advance(0);
  if (rig.connections > 0)
    throw new BrokerFailure(`${rig.connections} connections are known after all have hung up`);
  rig.cluster.stopNode(NODE, damages.length % 2 === 0 ? 'kill' : 'clean');
  rig.start(); // The restart reads again what the damaged frames wrote.
  rig.ask(question());
  const grown = process.memoryUsage.rss() - bytesBefore;
  if (grown > MOST_GROWTH_BYTES)
    throw new BrokerFailure(`the process has grown by ${Math.round(grown / 1024 / 1024)} MB`);
}

const total = ({ answered, closed, waiting }: Endings): number => answered + closed + waiting;
const noEndings = (): Endings => ({ answered: 0, closed: 0, waiting: 0 });

/** The violation in one run, or `undefined`. Every exception is a violation. */
function failureOf(
  rig: Rig,
  damages: readonly Damage[],
  requests: readonly WellFormed[],
  endings: Endings,
): string | undefined {
  try {
    feed(rig, damages, requests, endings);
    return undefined;
  } catch (error) {
    return error instanceof BrokerFailure ? error.message : (error as Error).stack;
  }
}

/**
 * Runs all brokers. A violation is thrown with the fewest frames that cause it and the command that repeats
 * it.
 */
export async function campaign(asked: Campaign): Promise<Endings> {
  const { frames, seed, release = newestRelease, tell } = asked;
  const maker = asked.maker ?? nodeMaker({ brokers: 1 }, { release: release });
  const endings = noEndings();
  const rounds = fc.array(someDamage, { minLength: FRAMES_PER_ROUND, maxLength: FRAMES_PER_ROUND });
  for (let roundSeed = seed; total(endings) < frames; roundSeed += 1) {
    const [damages = []] = await fc.sample(rounds, { seed: roundSeed, numRuns: 1 });
    const requests = await wellFormed(roundSeed, new Rig(roundSeed, maker).createTopic(), release);
    const failure = failureOf(new Rig(roundSeed, maker), damages, requests, endings);
    tell(`${total(endings)} frames`);
    if (failure === undefined) continue;
    tell('the broker failed; looking for the frames that caused it');
    const again = (fewer: readonly Damage[]) =>
      failureOf(new Rig(roundSeed, maker), fewer, requests, noEndings());
    const fewest = await shrink(damages, async (fewer) => again(fewer) !== undefined, ATTEMPTS);
    const why = again(fewest) ?? failure;
    const as = release === newestRelease ? '' : ` --release ${release}`;
    const repeat = `node tests/bad-input/simulated-broker.ts --frames 1 --seed ${roundSeed}${as}`;
    throw new BrokerFailure(`${why}\nAfter: ${JSON.stringify(fewest)}\nRepeat: ${repeat}`);
  }
  return endings;
}

if (import.meta.main) {
  const text = { type: 'string' } as const;
  const options = { frames: text, seed: text, release: text };
  const { frames = '100000', seed = '1', release } = parseArgs({ options }).values;
  const tell = (line: string): void => void process.stdout.write(`${line}\n`);
  tell(
    JSON.stringify(
      await campaign({
        frames: Number(frames),
        seed: Number(seed),
        release: release === '3.9.2' ? release : newestRelease,
        tell,
      }),
    ),
  );
}
