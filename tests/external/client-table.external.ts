/**
 * The table of clients in a report agrees with the real clients, on brokers that lack APIs or have faults.
 *
 * Shape   Exit 0 if no cell says "works" wrongly and enough cells agree, 1 if not. A cell agrees if it says
 *         "works" exactly when the real client works; "not tested" does not agree. `--only tansu` takes the
 *         brokers whose name contains the word, `--seeds 1-30` limited brokers and mutants instead, and
 *         `--lowest` the reference with only the lowest versions of the features. `--without Java` leaves out
 *         a client, and `--all` also prints the failures that agree.
 */
import { parseArgs } from 'node:util';
import { claimsOf } from '../../cli/run/run-subject.ts';
import { Permits } from '../../conformance/driver/permits.ts';
import type { Subject } from '../../conformance/driver/subject/subject.ts';
import type { ClientCell } from '../../conformance/judging/report.ts';
import { startCluster } from '../../conformance/runner/execution/cluster-host.ts';
import { clientFeatures } from '../../conformance/testkit/emulated-clients/client-features.ts';
import { knownClients } from '../../conformance/testkit/emulated-clients/clients.ts';
import { versionsOf } from '../../conformance/wire/schema.ts';
import { at, type ComparedBroker, generatedBrokers } from '../real-clients/features/generated-brokers.ts';
import { lowestVersionsFor } from '../real-clients/features/lowest-versions.ts';
import { tryOnNewTopic } from '../real-clients/features/real-clients.ts';
import { withSubject, youngBrokers } from '../real-clients/features/young-brokers.ts';
import { conclude } from '../support/external-session.ts';
import { runClientFeatures } from '../support/run-client-features.ts';

const least = 0.95;
const atOnce = 8;

const { values } = parseArgs({
  options: {
    only: { type: 'string' },
    seeds: { type: 'string' },
    without: { type: 'string' },
    lowest: { type: 'boolean' },
    all: { type: 'boolean' },
  },
});

interface Comparison extends ClientCell {
  /** How the real client has failed. */
  readonly failure: string | undefined;
}

const agrees = ({ state, failure }: Comparison): boolean =>
  state !== 'not tested' && (state === 'works') === (failure === undefined);

async function compare(
  subject: Subject,
  { name, features = clientFeatures }: ComparedBroker,
): Promise<Comparison[]> {
  const claims = claimsOf({ address: name });
  const clients = await runClientFeatures(subject, { claims, features, jobs: atOnce });
  const cells = clients.filter(({ client }) => client.split(' ')[0] !== values.without);
  const session = await startCluster(subject, { config: {}, brokers: 1, release: claims.release });
  const tried = async (cell: ClientCell): Promise<Comparison> => ({
    ...cell,
    failure: await tryOnNewTopic(
      session,
      knownClients.find(({ name }) => name === cell.client)!,
      cell.feature,
    ).catch(String),
  });
  const permits = new Permits(atOnce);
  const results = await Promise.all(cells.map((cell) => permits.use(() => tried(cell))));
  // On a busy machine a client may have been slow: it gets a second try, alone.
  for (const [at, result] of results.entries())
    if (result.state === 'works' && result.failure) results[at] = await tried(result);
  return results;
}

function print(name: string, results: readonly Comparison[]): void {
  process.stdout.write(`${name}: ${results.filter(agrees).length} of ${results.length}\n`);
  for (const result of results.filter((each) => !agrees(each) || (values.all && each.failure))) {
    const { client, feature, state, cause = '', failure = 'works' } = result;
    process.stdout.write(
      `  ${agrees(result) ? 'same' : 'DIFFERS'} ${client}, ${feature}: ${state} ${cause} | really: ${failure}\n`,
    );
  }
}

async function chosenBrokers(): Promise<ComparedBroker[]> {
  if (values.seeds) return (await Promise.all(versionsOf(values.seeds).map(generatedBrokers))).flat();
  if (!values.lowest) return youngBrokers(values.only);
  return clientFeatures.map((column) => ({
    ...at(`builtin:limited/${lowestVersionsFor(column)}?sockets`),
    features: [column],
  }));
}

await conclude(async () => {
  const brokers = await chosenBrokers();
  const { NODE_OPTIONS = '' } = process.env;
  const all: Comparison[] = [];
  for (const broker of brokers) {
    process.env.NODE_OPTIONS = `${NODE_OPTIONS} ${broker.nodeOptions ?? ''}`;
    const results = await withSubject(broker, (subject) => compare(subject, broker));
    print(broker.name, results);
    all.push(...results);
  }
  const same = all.filter(agrees).length;
  const failing = all.filter(({ failure }) => failure);
  const missed = failing.filter(({ state }) => state === 'works').length;
  const verdict = `${same} of ${all.length} cells on ${brokers.length} brokers agree with the real clients; these fail in ${failing.length}, of which ${missed} say "works"`;
  if (all.length === 0 || missed > 0 || same < least * all.length) throw new Error(verdict);
  return verdict;
});
