/**
 * Real clients give the same results on the laxest brokers that pass the profile `protocol` as on the
 * reference.
 *
 * Shape   part of `npm run test:external`: the last line on standard error is the verdict. Exit 0, 1, or 69
 *         if a tool is missing. For each workload with another result it prints the differences, and finds
 *         the switch behind the first one by bisection. `--only flink` takes one client, or with
 *         `java.calls` one of its workloads, and `--broker oldest` one broker. `--with TXN-056-a` adds a
 *         mutant or a limitation, to show that a client depends on a MUST. These flags may be repeated.
 */
import { parseArgs } from 'node:util';
import { firstHarmful } from '../laxest-broker/bisect.ts';
import { type Freedom, freedomNamed, laxestBrokers } from '../laxest-broker/freedoms.ts';
import { type Difference, failuresIn, harmfulDifferences } from '../laxest-broker/results.ts';
import { runWorkloads, type Workload, workloads } from '../laxest-broker/workloads.ts';
import { conclude } from '../support/external-session.ts';

const mostShown = 10;

const { values } = parseArgs({
  options: {
    only: { type: 'string', multiple: true },
    broker: { type: 'string', multiple: true },
    with: { type: 'string', multiple: true, default: [] },
  },
});

const nameOf = ({ client, name }: Workload): string => `${client}.${name}`;
const textOf = ({ path, onReference = 'missing', found = 'missing' }: Difference): string =>
  `${path} is ${found}, and ${onReference} on the reference`;

/** Returns a sentence for each workload that the broker harms. */
async function harmsOf(
  broker: string,
  freedoms: readonly Freedom[],
  expected: ReadonlyMap<Workload, readonly string[]>,
): Promise<string[]> {
  const chosen = [...expected.keys()];
  const results = await runWorkloads(chosen, freedoms);
  const harms: string[] = [];
  for (const [at, workload] of chosen.entries()) {
    const compare = (lines: readonly string[]): Difference[] =>
      harmfulDifferences(expected.get(workload)!, lines, broker, Date.now());
    const differences = compare(results[at]!);
    const [first] = differences;
    console.log(`${nameOf(workload)} on the ${broker} versions: ${first ? 'different' : 'the same'} results`);
    for (const difference of differences.slice(0, mostShown)) console.log(`  ${textOf(difference)}`);
    if (!first) continue;

    const shows = async (some: readonly Freedom[]): Promise<boolean> =>
      compare((await runWorkloads([workload], some))[0]!).some(({ path }) => path === first.path);
    const cause = (await shows(freedoms))
      ? (await firstHarmful(freedoms, shows)).name
      : 'only one of two runs';
    harms.push(`${nameOf(workload)} with ${cause}: ${textOf(first)}`);
  }
  return harms;
}

await conclude(async () => {
  const chosen = workloads.filter(
    (each) => values.only?.some((name) => name === each.client || name === nameOf(each)) ?? true,
  );
  const brokers = Object.entries(laxestBrokers).filter(([name]) => values.broker?.includes(name) ?? true);
  const clients = (some: readonly Workload[]): string[] => [...new Set(some.map(({ client }) => client))];
  if (chosen.length === 0) throw new Error(`--only takes one of ${clients(workloads).join(', ')}`);
  if (brokers.length === 0) throw new Error(`--broker takes ${Object.keys(laxestBrokers).join(' or ')}`);
  const added = values.with.map(freedomNamed);

  const results = await runWorkloads(chosen, []);
  const expected = new Map(chosen.map((workload, at) => [workload, results[at]!]));
  for (const [workload, lines] of expected)
    for (const failure of failuresIn(lines))
      throw new Error(`${nameOf(workload)} fails on the unchanged reference: ${failure}`);

  const harms: string[] = [];
  for (const [name, freedoms] of brokers)
    harms.push(...(await harmsOf(name, [...freedoms, ...added], expected)));
  if (harms.length > 0) throw new Error(harms.join('; '));
  const switches = new Set(brokers.flatMap(([, freedoms]) => freedoms)).size;
  return `${clients(chosen).join(', ')}: the same results with ${switches} freedoms as on the reference`;
});
