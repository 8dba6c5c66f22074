/**
 * Every client that consumes in groups, on the reference and on Apache Kafka 4.3.1: the same results.
 *
 * Shape   part of `npm run test:external`: the last line on standard error is the verdict. Exit 0 equal, 1 different, 69 a tool is missing.
 *         `--write` renews docs/generated/group-clients.md, `--only kcat` takes the clients whose name contains the word, and `--broker`
 *         one broker alone, whose results are printed.
 */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { withCommit } from '../../conformance/ledger/measured-commit.ts';
import { groupClients } from '../group-clients/clients.ts';
import { type ClientResults, clientsOn } from '../group-clients/session.ts';
import { compared, pageOf } from '../group-clients/table.ts';
import { conclude } from '../support/external-session.ts';

const apache = 'apache-kafka@4.3.1';
const page = join(import.meta.dirname, '../../docs/generated/group-clients.md');

const { values } = parseArgs({
  options: {
    write: { type: 'boolean', default: false },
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
  const both = ['reference-process', apache].map((address) => clientsOn(address, chosen)); // Mostly they wait.
  const [reference, expected] = (await Promise.all(both)) as [ClientResults, ClientResults];
  if (values.write && values.only === undefined) writeFileSync(page, withCommit(pageOf(expected, reference)));
  const differences = compared(expected, reference);
  if (differences.length > 0) throw new Error(differences.join('; '));
  return `${chosen.length} clients get the same results as on ${apache}`;
}

await conclude(session);
