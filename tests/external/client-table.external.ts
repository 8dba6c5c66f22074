/**
 * The table of clients in a report agrees with the real clients, on brokers that lack APIs or have faults.
 *
 * Shape   part of `npm run test:external`: the last line on standard error is the verdict. Exit 0 if at least 90 % of the cells agree on
 *         each broker, 1 if not, 69 if a tool is missing. A cell agrees if it says "works" exactly when the real client works; "not tested"
 *         does not agree. `--only tansu` takes the brokers whose name contains the word, `--all` also prints the failures that agree.
 */
import { parseArgs } from 'node:util';
import { claimsOf } from '../../cli/run/run-subject.ts';
import { KafkaClient } from '../../conformance/driver/kafka-client.ts';
import type { Subject } from '../../conformance/driver/operations.ts';
import { Permits } from '../../conformance/driver/permits.ts';
import type { Session } from '../../conformance/driver/session.ts';
import { Transcript } from '../../conformance/driver/transcript.ts';
import { playClients } from '../../conformance/played-clients/client-table.ts';
import { prepareTopic } from '../../conformance/played-clients/features.ts';
import { startCluster } from '../../conformance/runner/cluster-host.ts';
import type { ClientCell } from '../../conformance/runner/result.ts';
import { realClients, tryFeature } from '../real-clients/features/real-clients.ts';
import { withSubject, youngBrokers } from '../real-clients/features/young-brokers.ts';
import { conclude } from '../support/external-session.ts';

const least = 0.9;
const atOnce = 4;

const { values } = parseArgs({ options: { only: { type: 'string' }, all: { type: 'boolean' } } });

let tries = 0;

async function tryCell(
  session: Session,
  command: readonly string[],
  cell: ClientCell,
): Promise<string | undefined> {
  const topic = `${cell.client.split(' ')[0]}-${cell.feature}-${++tries}`;
  const client = new KafkaClient(session, new Transcript());
  await prepareTopic(client, cell.feature, topic).finally(() => client.dispose());
  const { host, port } = session.nodes[0]!;
  return await tryFeature(command, cell.feature, { server: `${host}:${port}`, topic });
}

/** How many cells agree, and how many were compared. */
async function compare(subject: Subject, name: string): Promise<[number, number]> {
  const commands = realClients();
  const claims = claimsOf({ address: name });
  const { clients } = await playClients(subject, { claims, timeoutScale: 1, limitMs: 30_000 });
  const cells = clients.filter(({ client, feature }) => !(client.startsWith('kcat') && feature === 'admin'));
  const session = await startCluster(subject, { config: {}, brokers: 1, release: claims.release });
  const permits = new Permits(atOnce);
  const late: ClientCell[] = [];
  const agrees = async (cell: ClientCell): Promise<boolean> => {
    const { client, feature, state, cause = '' } = cell;
    const failure = await tryCell(session, commands.get(client)!, cell);
    const isSame = state !== 'not tested' && (state === 'works') === (failure === undefined);
    if (!isSame && failure?.startsWith('did not end') && !late.includes(cell)) {
      late.push(cell);
      return false;
    }
    if (!isSame || (values.all && failure))
      process.stdout.write(
        `${isSame ? 'same' : 'DIFFERS'} ${name}, ${client}, ${feature}: ${state} ${cause} | really: ${failure ?? 'works'}\n`,
      );
    return isSame;
  };
  const results = await Promise.all(cells.map((cell) => permits.use(async () => await agrees(cell))));
  // On a busy machine a client may have been slow: it gets a second try, alone.
  for (const cell of late) results.push(await agrees(cell));
  return [results.filter(Boolean).length, cells.length];
}

await conclude(async () => {
  const chosen = youngBrokers(values.only);
  const figures: string[] = [];
  let isEnough = chosen.length > 0;
  for (const broker of chosen) {
    const [same, all] = await withSubject(broker, (subject) => compare(subject, broker.name));
    figures.push(`${broker.name} ${same} of ${all}`);
    isEnough &&= same >= least * all;
  }
  const verdict = `cells that agree with the real clients: ${figures.join(', ') || 'no broker has this name'}`;
  if (!isEnough) throw new Error(verdict);
  return verdict;
});
