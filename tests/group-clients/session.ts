/**
 * Takes all clients through the scenario on one broker. The broker restarts once, while each client has a
 * member in its group.
 */
import type { ClientSubject } from '../real-clients/script.ts';
import { withBroker } from '../support/client-brokers.ts';
import type { GroupClient } from './clients.ts';
import type { Results } from './features.ts';
import { GroupScenario } from './scenario.ts';

/** By the name of the client. */
export type ClientResults = ReadonlyMap<string, Results>;

/** Clients that start at the same time; more of them are slow on two cores. */
const sideBySide = 4;

const timeouts = {
  // The first member of a group would wait three seconds for others.
  'group.initial.rebalance.delay.ms': '0',
  // For members with the consumer protocol: longer than the slowest client needs to start.
  'group.consumer.min.session.timeout.ms': '1000',
  'group.consumer.session.timeout.ms': '15000',
  'group.consumer.min.heartbeat.interval.ms': '500',
  'group.consumer.heartbeat.interval.ms': '500',
};

export async function clientsOn(address: string, clients: readonly GroupClient[]): Promise<ClientResults> {
  const starts = clients.map((client) => [client, client.prepare()] as const);
  const work = async (broker: ClientSubject) => {
    const scenarios = starts.map(([client, start]) => new GroupScenario(client, start, broker.bootstrap));
    try {
      const waiting = [...scenarios];
      const joinOneByOne = async () => {
        for (let next = waiting.shift(); next !== undefined; next = waiting.shift())
          await next.joinAndLeave();
      };
      await Promise.all(Array.from({ length: sideBySide }, joinOneByOne));
      await broker.restart();
      await Promise.all(scenarios.map((scenario) => scenario.survivesRestart()));
    } finally {
      for (const scenario of scenarios) await scenario.end();
    }
    return new Map(scenarios.map(({ client, results }) => [client.name, results]));
  };
  return await withBroker(address, work, undefined, timeouts);
}
