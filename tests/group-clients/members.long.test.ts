/**
 * Goal    kafkajs and @platformatic/kafka consume in groups: two members, a killed one, committed offsets, a
 *         restart of the broker.
 * Method  the steps that `npm run test:external` compares with Apache Kafka, on the reference broker as a
 *         process.
 */
import { expect, test } from 'vitest';
import { groupClients } from './clients.ts';
import { features } from './features.ts';
import { clientsOn } from './session.ts';

const clients = groupClients.filter(({ name }) => ['kafkajs', '@platformatic/kafka'].includes(name));

test('clients in JavaScript share a topic, take over from each other and live through a restart', {
  timeout: 300_000,
}, async () => {
  const results = await clientsOn('reference-process', clients);
  for (const { name, lacks } of clients) {
    const expected = features.map((feature) => [feature, lacks?.includes(feature) ? 'not supported' : 'yes']);
    expect([name, results.get(name)]).toEqual([name, Object.fromEntries(expected)]);
  }
});
