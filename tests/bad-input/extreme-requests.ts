/**
 * Sends valid requests with extreme values, of every API and version that a node advertises, to simulated
 * clusters. No node may end, and each must start again on what the requests have stored.
 *
 * Shape   each cluster has its own seed. The program prints one line for each, and its counts at the end.
 * Units   waits are virtual milliseconds.
 * Errors  exit 1. Each failure has a command that repeats it and looks for the fewest requests that cause it.
 */
import { inspect } from 'node:util';
import { shrink } from '../../conformance/properties/shrink.ts';
import { planMessage } from '../../reference/core/protocol/schema.ts';
import { seededRandom } from '../../reference/testing/disk-random.ts';
import { ask } from '../../reference/testing/sim-client.ts';
import { type ApiName, apiKeys } from '../../spec/protocol/api-keys.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';
import { flagsOf } from '../../tools/flags.ts';
import { hasError } from '../support/has-error.ts';
import { boundaryValues } from './boundary-values.ts';
import { ExtremeValues, invalidated, type Vocabulary } from './extreme-values.ts';
import { SECURITY_APIS, SECURITY_SAMPLES, USER } from './security-samples.ts';
import { askOn } from './sim-login.ts';
import { GROUPS, type Shape, shapes, TOPICS, TRANSACTIONAL_ID, UsedCluster } from './used-cluster.ts';

const REQUESTS_A_CLUSTER = 200;
const ANSWER_WAIT_MS = 50;
/** Long enough for sessions and transactions to time out. */
const AFTERWARDS_MS = 35_000;
const SHRINK_ATTEMPTS = 60;
/** The process needs about 400 MB. Buffers count here, and not in the limit of the heap. */
const MEMORY_CEILING_BYTES = 1024 * 1024 * 1024;

interface Step {
  readonly node: number;
  readonly api: ApiName;
  readonly version: number;
  readonly clientId: string;
  /** The request comes after a login. */
  readonly user: string | undefined;
  readonly body: unknown;
}

interface Counts {
  answered: number;
  /** The number of answered requests without any error code. */
  accepted: number;
  unanswered: number;
}

const vocabularyOf = (shape: Shape, { nodes }: UsedCluster): Vocabulary => ({
  usual: {
    topic: [...TOPICS, ...TOPICS, 'new', '1', '__consumer_offsets', '__cluster_metadata'],
    group: [...GROUPS, 'new'],
    transactionalId: [TRANSACTIONAL_ID, TRANSACTIONAL_ID, 'new'],
    partition: [0, 0, 1],
    node: [...nodes, -1],
    memberId: [''],
    generation: [0, -1],
    leaderEpoch: [-1],
    timeoutMs: [10_000],
    maxBytes: [1_000_000],
    sessionId: [0],
    resourceType: [2, 2, 4, 32],
    protocolType: ['consumer'],
    protocolName: ['range'],
    serverAssignor: ['range', 'uniform'],
    subscribedTopicRegex: ['', '.*'],
    feature: ['metadata.version', 'group.version', 'transaction.version', 'eligible.leader.replicas.version'],
    clientSoftwareName: ['a'],
    clientSoftwareVersion: ['1'],
  },
  samples: SECURITY_SAMPLES,
  // A limit of 0 connections is honoured, and would lock the next requests out.
  settings: (['topic', 'topic', 'topic', 'topic', 'broker'] as const)
    .flatMap((scope) => boundaryValues(shape.endsWith('zk') ? '3.9.2' : newestRelease, scope))
    .filter(({ name }) => !name.startsWith('max.connections')),
});

/** The response, or `undefined` if the connection was closed or the request waits. */
function send(cluster: UsedCluster, { node, api, version, clientId, user, body }: Step): unknown {
  const { sim } = cluster;
  if (!sim.node(node).accepts) return undefined;
  const line = cluster.open(node, user);
  const response = askOn(sim, line, [api as never, version, body as never], {
    clientId,
    waitMs: ANSWER_WAIT_MS,
    changed: invalidated,
  });
  sim.close(line);
  return response;
}

/** Draws and sends the requests of one cluster; `steps` receives each before it is sent. */
function explore(shape: Shape, seed: number, steps: Step[], counts: Counts): void {
  const cluster = new UsedCluster(shape, seed);
  const random = seededRandom(seed);
  const draw = (bound: number): number => random.draw('requests', bound);
  const values = new ExtremeValues(draw, vocabularyOf(shape, cluster));
  for (const response of cluster.responses) values.learn(response);
  const names = new Map(Object.entries(apiKeys).map(([name, key]) => [key as number, name as ApiName]));
  const served = cluster.nodes.flatMap((node) =>
    ask(cluster.sim, node, 'ApiVersions', 0, {})!.apiKeys.map((range) => ({ node, ...range })),
  );
  // Some of the APIs only, so that they meet each other more often, and most clusters keep their topics and
  // brokers.
  const keys = new Set(Array.from({ length: 3 + draw(20) }, () => served[draw(served.length)]!.apiKey));
  if (cluster.isSecured) for (const name of SECURITY_APIS) if (draw(2) === 0) keys.add(apiKeys[name]);
  const users = cluster.isSecured ? [undefined, 'admin', USER] : [undefined];
  const chosen = served.filter(({ apiKey }) => keys.has(apiKey));
  while (steps.length < REQUESTS_A_CLUSTER) {
    const { node, apiKey, minVersion, maxVersion } = chosen[draw(chosen.length)]!;
    const api = names.get(apiKey)!;
    const version = draw(2) === 0 ? maxVersion : minVersion + draw(maxVersion - minVersion + 1);
    const clientId = draw(20) === 0 ? 'x'.repeat(32_767) : 'extreme';
    const step = {
      node,
      api,
      version,
      clientId,
      user: users[draw(users.length)],
      body: values.message(planMessage(`${api}Request`, version)!),
    };
    steps.push(step);
    const response = send(cluster, step);
    cluster.expectAlive();
    checkMemory();
    counts[response === undefined ? 'unanswered' : 'answered']++;
    if (response === undefined || hasError(response)) continue;
    counts.accepted++;
    values.learn(response);
  }
  checkAfterwards(cluster);
}

function checkAfterwards(cluster: UsedCluster): void {
  cluster.sim.advance(AFTERWARDS_MS);
  cluster.expectAlive();
  cluster.restart();
  cluster.sim.advance(AFTERWARDS_MS);
  cluster.expectAlive();
  for (const node of cluster.nodes.filter((id) => cluster.sim.node(id).accepts))
    if (ask(cluster.sim, node, 'ApiVersions', 0, {}) === undefined)
      throw new Error(`node ${node} does not answer`);
}

function checkMemory(): void {
  const rss = process.memoryUsage.rss();
  if (rss > MEMORY_CEILING_BYTES) throw new Error(`the process holds ${Math.round(rss / 1024 / 1024)} MB`);
}

function replay(shape: Shape, seed: number, steps: readonly Step[]): void {
  const cluster = new UsedCluster(shape, seed);
  for (const node of cluster.nodes) ask(cluster.sim, node, 'ApiVersions', 0, {});
  for (const step of steps) {
    send(cluster, step);
    cluster.expectAlive();
  }
  checkAfterwards(cluster);
}

function failureOf(run: () => void): Error | undefined {
  try {
    run();
    return undefined;
  } catch (error) {
    return error as Error;
  }
}

/** The last requests before a failure; with `shrinks`, of the fewest that cause it. */
async function reportOf(
  shape: Shape,
  seed: number,
  failure: Error,
  steps: readonly Step[],
  shrinks: boolean,
): Promise<string> {
  const failsAlike = async (fewer: readonly Step[]): Promise<boolean> =>
    failureOf(() => replay(shape, seed, fewer))?.message === failure.message;
  const last = shrinks ? (await shrink(steps, failsAlike, SHRINK_ATTEMPTS)).slice(-5) : steps.slice(-1);
  const shown = inspect(last, {
    depth: 9,
    maxArrayLength: 4,
    maxStringLength: 40,
    breakLength: 160,
    compact: 9,
  });
  const repeat = `npm run extreme-requests -- --clusters 1 --shape ${shape} --seed ${seed} --shrink`;
  return `${failure.message}\nAfter ${steps.length} requests, at last: ${shown}\nRepeat: ${repeat}\n`;
}

const text = { type: 'string' } as const;
const help = `Sends valid requests with extreme values to simulated clusters of the reference.

  npm run extreme-requests                               300 clusters, beginning with a random seed
  npm run extreme-requests -- --clusters 20 --seed 7     the clusters of the seeds 7 to 26
  npm run extreme-requests -- --shape zk                 only one kind of cluster: ${shapes.join(', ')}
  npm run extreme-requests -- --shrink                   looks for the fewest requests that cause each failure
`;
const { values: flags } = flagsOf(help, {
  options: { clusters: text, seed: text, shape: text, shrink: { type: 'boolean', default: false } },
});
const firstSeed = Number(flags.seed ?? Math.floor(Math.random() * 1e9));
const counts: Counts = { answered: 0, accepted: 0, unanswered: 0 };
for (let seed = firstSeed; seed < firstSeed + Number(flags.clusters ?? 300); seed++) {
  const shape = shapes.find((name) => name === flags.shape) ?? shapes[seed % shapes.length]!;
  process.stdout.write(`${shape}, seed ${seed}\n`);
  const steps: Step[] = [];
  const failure = failureOf(() => explore(shape, seed, steps, counts));
  if (failure === undefined) continue;
  process.stderr.write(await reportOf(shape, seed, failure, steps, flags.shrink));
  process.exitCode = 1;
}
process.stdout.write(`${JSON.stringify(counts)}\n`);
