/**
 * Real clients give the same results on the laxest brokers that pass the profile `protocol` as on the
 * reference.
 *
 * Shape   For each workload with another result it prints the differences, and finds the switch behind the
 *         first one by bisection. `--only flink` takes one client, or with `java.calls` one of its workloads,
 *         and `--cluster oldest` one cluster. `--with TXN-056-a` adds a mutant or a limitation, to show that
 *         a client depends on a MUST. These flags may be repeated.
 */
import { parseArgs } from 'node:util';
import { firstHarmful } from '../laxest-broker/bisect.ts';
import type { Freedom } from '../laxest-broker/freedom.ts';
import { freedomNamed, laxestBrokers } from '../laxest-broker/freedoms.ts';
import type { Difference } from '../laxest-broker/permitted-differences.ts';
import { failuresIn, harmfulDifferences } from '../laxest-broker/results.ts';
import { type Layout, runWorkloads, type Workload, workloads } from '../laxest-broker/workloads.ts';
import { conclude } from '../support/external-session.ts';

const mostShown = 10;

interface Cluster extends Layout {
  readonly name: string;
  readonly versions: keyof typeof laxestBrokers;
}

const clusters: readonly Cluster[] = [
  { name: 'newest', versions: 'newest', brokers: 1 },
  { name: 'oldest', versions: 'oldest', brokers: 1 },
  { name: 'three-brokers', versions: 'oldest', brokers: 3 },
  { name: 'lost-broker', versions: 'oldest', brokers: 4, losesBroker: true },
];

const { values } = parseArgs({
  options: {
    only: { type: 'string', multiple: true },
    cluster: { type: 'string', multiple: true },
    with: { type: 'string', multiple: true, default: [] },
  },
});

const nameOf = ({ client, name }: Workload): string => `${client}.${name}`;
const textOf = ({ path, onReference = 'missing', found = 'missing' }: Difference): string =>
  `${path} is ${found}, and ${onReference} on the reference`;

/** Returns a sentence for each workload that the cluster harms. */
async function harmsOf(
  cluster: Cluster,
  added: readonly Freedom[],
  expected: ReadonlyMap<Workload, readonly string[]>,
): Promise<string[]> {
  const { name, versions, brokers } = cluster;
  const freedoms = [...laxestBrokers[versions], ...added];
  // The results of the calls name brokers and replicas, and the reference has only one.
  const chosen = [...expected.keys()].filter((workload) => brokers === 1 || workload.name !== 'calls');
  const results = await runWorkloads(chosen, freedoms, cluster);

  const harms: string[] = [];
  for (const [at, workload] of chosen.entries()) {
    const compare = (lines: readonly string[]): Difference[] =>
      harmfulDifferences(expected.get(workload)!, lines, versions, Date.now());
    const differences = compare(results[at]!);
    const [first] = differences;
    console.log(`${name}: ${nameOf(workload)} has ${first ? 'other' : 'the same'} results`);
    for (const difference of differences.slice(0, mostShown)) console.log(`  ${textOf(difference)}`);
    if (!first) continue;

    const shows = async (some: readonly Freedom[]): Promise<boolean> =>
      compare((await runWorkloads([workload], some, cluster))[0]!).some(({ path }) => path === first.path);
    const cause = (await shows(freedoms))
      ? `with ${(await firstHarmful(freedoms, shows)).name}`
      : 'in one of two runs';
    harms.push(`${name}: ${nameOf(workload)} ${cause}: ${textOf(first)}`);
  }
  return harms;
}

await conclude(async () => {
  const chosen = workloads.filter(
    (each) => values.only?.some((name) => name === each.client || name === nameOf(each)) ?? true,
  );
  const lax = clusters.filter(({ name }) => values.cluster?.includes(name) ?? true);
  const clients = (some: readonly Workload[]): string =>
    [...new Set(some.map(({ client }) => client))].join(', ');
  if (chosen.length === 0) throw new Error(`--only takes one of ${clients(workloads)}`);
  if (lax.length === 0)
    throw new Error(`--cluster takes one of ${clusters.map(({ name }) => name).join(', ')}`);
  const added = values.with.map(freedomNamed);

  const results = await runWorkloads(chosen, [], { brokers: 1 });
  const expected = new Map(chosen.map((workload, at) => [workload, results[at]!]));
  for (const [workload, lines] of expected) {
    const [failure] = failuresIn(lines);
    if (failure) throw new Error(`${nameOf(workload)} fails on the unchanged reference: ${failure}`);
  }

  const harms: string[] = [];
  for (const cluster of lax) harms.push(...(await harmsOf(cluster, added, expected)));
  if (harms.length > 0) throw new Error(harms.join('; '));
  const switches = new Set(lax.flatMap(({ versions }) => laxestBrokers[versions])).size;
  return `${clients(chosen)}: the same results with ${switches} switches as on the reference`;
});
