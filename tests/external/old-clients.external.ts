/**
 * kcat as a client of brokers 0.8.2 to 0.10.0, on the reference of release 3.9 and on Apache Kafka 3.9.2:
 * what it stored and read is equal.
 */

import { SubjectUnavailable } from '../../conformance/driver/subject/subject.ts';
import { hasKcat } from '../real-clients/kcat.ts';
import { ages, oldKcatScript } from '../real-clients/old-kcat.ts';
import type { ClientResult } from '../real-clients/script.ts';
import { compareResults, recordsOf, withBroker } from '../support/client-brokers.ts';
import { conclude } from '../support/external-session.ts';

const release = '3.9.2';

async function scriptsOn(address: string): Promise<ClientResult[]> {
  return await withBroker(
    address,
    async (subject) => {
      const results: ClientResult[] = [];
      for (const age of ages) results.push(await oldKcatScript(subject, age));
      return results;
    },
    release,
  );
}

async function session(): Promise<string[]> {
  if (!hasKcat()) throw new SubjectUnavailable('There is no kcat (apt install kcat).');
  const reference = await scriptsOn('reference-process');
  const apache = await scriptsOn(`apache-kafka@${release}`);
  return reference.map((result, index) => {
    const difference = compareResults(result, apache[index]!);
    if (difference) throw new Error(`${result.client}: the reference differs: ${difference}`);
    return `${result.client}: ${recordsOf(result)} records equal`;
  });
}

await conclude(async () => (await session()).join('; '));
