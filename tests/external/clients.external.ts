/**
 * kcat and kafkajs on the reference and on Apache Kafka 4.3.1: the same script, compared record by record and
 * word by word.
 */

import { newestRelease } from '../../spec/protocol/releases.ts';
import { kafkajsScript } from '../real-clients/kafkajs.ts';
import { hasKcat, kcatScript } from '../real-clients/kcat.ts';
import type { ClientResult, ClientSubject } from '../real-clients/script.ts';
import { compareResults, recordsOf, withBroker } from '../support/client-brokers.ts';
import { conclude } from '../support/external-session.ts';

const release = `apache-kafka@${newestRelease}`;

/** Every client there is on this machine, one after the other, on one broker. */
async function scriptsOn(address: string): Promise<ClientResult[]> {
  try {
    return await withBroker(address, async (subject: ClientSubject) => {
      const kafkajs = await kafkajsScript(subject);
      return hasKcat() ? [kafkajs, await kcatScript(subject)] : [kafkajs];
    });
  } catch (error) {
    if (error instanceof Error) error.message = `${address}: ${error.message}`;
    throw error;
  }
}

async function session(): Promise<string[]> {
  const reference = await scriptsOn('reference-process');
  const apache = await scriptsOn(release);
  return reference.map((result, index) => {
    const difference = compareResults(result, apache[index]!);
    if (difference) throw new Error(`${result.client}: the reference differs from ${release}: ${difference}`);
    return `${result.client}: ${recordsOf(result)} records equal`;
  });
}

await conclude(async () => {
  const equal = await session();
  return `${equal.join('; ')}${hasKcat() ? '' : '; left out: no kcat (apt install kcat)'}`;
});
