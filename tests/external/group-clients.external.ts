/**
 * Every client that consumes in groups, on the reference and on Apache Kafka 4.3.1: the same results.
 *
 * Shape   `--only kcat` takes the clients whose name contains the word, and `--broker` one broker alone,
 *         whose results are printed.
 */

import { parseArgs } from 'node:util';
import { newestRelease } from '../../spec/protocol/releases.ts';
import { groupClients } from '../group-clients/clients.ts';
import { compared } from '../group-clients/differences.ts';
import { type ClientResults, clientsOn } from '../group-clients/session.ts';
import { conclude } from '../support/external-session.ts';

const apache = `apache-kafka@${newestRelease}`;

const { values } = parseArgs({
  options: {
    only: { type: 'string' },
    broker: { type: 'string' },
  },
});

async function session(): Promise<string> {
  const chosen = groupClients.filter(({ name }) => name.includes(values.only ?? ''));
  if (values.broker !== undefined) {
    process.stdout.write(
      `${JSON.stringify(Object.fromEntries(await clientsOn(values.broker, chosen)), undefined, 2)}\n`,
    );
    return `${chosen.length} clients on ${values.broker}`;
  }
  // Mostly they wait.
  const both = ['reference-process', apache].map((address) => clientsOn(address, chosen));
  const [reference, expected] = (await Promise.all(both)) as [ClientResults, ClientResults];
  const differences = compared(expected, reference);
  if (differences.length > 0) throw new Error(differences.join('; '));
  return `${chosen.length} clients get the same results as on ${apache}`;
}

await conclude(session);
