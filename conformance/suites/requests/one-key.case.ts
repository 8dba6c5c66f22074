import { errorRow, errorText } from '../../../spec/protocol/errors.ts';
import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { type CaseContext, defineCase } from '../../case.ts';
import { same } from '../../driver/checks/values.ts';
import type { Connection } from '../../driver/client/client.ts';
import { sendConcurrently } from '../../testkit/cluster/send-concurrently.ts';
import type { Tree } from '../../wire/tree.ts';
import { type Write, writers, writes } from './writes-to-one-key.ts';

/** Returns the first error at any depth of a response, or NONE. */
function errorIn(value: unknown): number {
  if (typeof value !== 'object' || value === null) return NONE;
  return ((value as Tree).errorCode as number) || (Object.values(value).map(errorIn).find(Boolean) ?? NONE);
}

/** Thrown if no request of a write has succeeded, or if the effect of one is unknown. */
class Undecided extends Error {}

/**
 * Sends the requests of a write on several connections at once, or one after the other on one. It may throw
 * `Undecided`.
 */
async function runRow(
  { client, cluster, topicName }: CaseContext,
  write: Write,
  isTogether: boolean,
): ReturnType<Write['run']> {
  const topic = topicName(`${write.api}-${isTogether ? 'together' : 'serial'}`);
  return await write.run(client, topic, async (version, bodyOf, node) => {
    const { controllerId } = await client.call('Metadata', { topics: [] });
    const connections: Connection[] = [];
    for (const _ of writers)
      connections.push(await client.connect(node ?? cluster.nodes.find((id) => id === controllerId)));
    // A connection that the broker has yet to accept would come after the others.
    for (const connection of connections) await connection.call('Metadata', { topics: [] });
    const bodies = writers.map(bodyOf);
    const responses = isTogether ? await sendConcurrently(connections, write.api, version, bodies) : [];
    for (const body of bodies.slice(responses.length))
      responses.push(await connections[0]!.request(write.api, version, body));
    for (const connection of connections) await connection.close();

    const codes = responses.map(errorIn);
    if (!codes.includes(NONE) || codes.some((code) => errorRow(code)?.retriable))
      throw new Undecided(`${write.api} was answered with ${[...new Set(codes)].map(errorText).join(', ')}`);
    return responses.flatMap((response, writer) => (codes[writer] === NONE ? { writer, response } : []));
  });
}

/**
 * Expects that the concurrent requests have the effect of some serial order. If they go wrong without a race
 * too, other cases report that.
 */
async function check(context: CaseContext, write: Write): Promise<void> {
  const { found, expected } = await runRow(context, write, true);
  const after = context.recentExchanges();
  if (!same(found, expected)) {
    const control = await runRow(context, write, false);
    if (!same(control.found, control.expected))
      throw new Undecided(`${write.api} does not work from one connection either`);
  }
  const what = `${write.what}, after ${write.api} on ${writers.length} connections`;
  context.expect('PIPE-012', found, what, { after }).equals(expected);
  context.evidence('apis');
}

export default defineCase({
  id: 'requests/one-key',
  why: 'A broker that reads its state, waits for a write and then changes that state can confirm a change and lose it.',
  checks: ['PIPE-012'],
  since: '4.0',
  apis: { Metadata: 1 },
  minEvidence: { apis: 1 },

  async run(context) {
    // Each entry of `writes` is an API that several connections use at once to change the same thing, such as
    // four CreateTopics requests for one name.
    await context.eachExample(writes, async (write) => {
      if (!context.canCheck({ [write.api]: 0, ...write.apis })) return;
      await check(context, write).catch((error: unknown) => {
        if (!(error instanceof Undecided)) throw error;
        context.noteGap('not-occurred', error.message, []);
      });
    });
  },
});
