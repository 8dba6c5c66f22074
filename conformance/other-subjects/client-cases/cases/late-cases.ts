/**
 * Cases for a client library in which a proxy holds one request or response while an *event* happens: a call
 * of the application, or a change of the cluster or group. The client must then recover.
 */

import { CaseEnded } from '../../../driver/endings.ts';
import type { ClientCase, ClientContext } from '../client-case.ts';
import { lateMessages } from '../fuzz/fault-table.ts';
import { apiOf, type Message } from '../proxy/hold.ts';
import type { Checks } from '../recovery/application.ts';
import { type Event, eventsOf, seek } from '../recovery/events.ts';
import { FaultSeries } from '../recovery/fault-series.ts';
import { lateTrial } from '../recovery/late-message.ts';
import { type Role, roles } from '../recovery/roles.ts';
import { Sweep } from '../recovery/sweep.ts';
import { Topic } from '../topic.ts';
import { varied } from '../variation.ts';

/** Holds one message of the client during each event, and checks that the client recovers. */
async function holdDuring(
  context: ClientContext,
  role: Role,
  checks: Checks,
  events: readonly Event[],
): Promise<void> {
  const message = context.axis.held as Message;
  const trials = events.flatMap((event) => {
    const lacking = event.needs?.find((operation) => !context.testBed.library.operations.has(operation));
    if (lacking === undefined) return [lateTrial(role, message, event)];
    context.noteGap('not-offered', `${lacking}, which the adapter does not offer`, []);
    return [];
  });
  const sweep = new Sweep(context, { role, api: apiOf(message), checks, newTopic: Topic.used });
  await sweep.run(trials, (some) => new FaultSeries(sweep).run(some));
}

/** Defines the case in which each request or response of a role arrives late. */
function lateCase(role: Role): ClientCase {
  const checks: Checks = role.name === 'consumer' ? ['CLT-099', 'CLT-001'] : ['CLT-100', 'CLT-002'];
  const apis = Object.keys(role.requests).filter((api) => api !== 'ApiVersions');
  return role.define({
    id: `clients/late-message-under-${role.name}`,
    why: 'A request or a response is held while the application makes a call, or the cluster or the group changes.',
    checks,
    axes: { held: apis.flatMap(lateMessages) },
    limitMs: 600_000,
    run: async (context) => await holdDuring(await varied(context), role, checks, eventsOf(role)),
  });
}

/**
 * A consumer whose first request of an API is held, because `requests` names no way to provoke a later one.
 */
const newConsumer: Role = { ...roles.find(({ name }) => name === 'consumer')!, requests: {} };

const seekAtStart: ClientCase = {
  id: 'clients/seek-at-start',
  why: 'The application seeks both partitions while the consumer waits for its first offsets or records.',
  checks: ['CLT-098', 'CLT-001'],
  operations: ['consumer.open', 'consumer.seek'],
  features: ['consumer-timeouts'],
  axes: { held: ['OffsetFetch-response', 'ListOffsets-response', 'Fetch-response'] },
  async run(context) {
    await holdDuring(context, newConsumer, ['CLT-098', 'CLT-001'], [seek]);
    const [refused] = context.testBed.clients.flatMap((client) => client.named('refused'));
    if (refused && context.testBed.blamed === undefined)
      throw new CaseEnded({
        kind: 'inapplicable',
        reason: `the library refused the seek: ${refused.message}`,
      });
  },
};

export const lateCases: readonly ClientCase[] = [seekAtStart, ...roles.map(lateCase)];
