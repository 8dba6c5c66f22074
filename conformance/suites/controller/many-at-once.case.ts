import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { type CaseContext, defineCase } from '../../case.ts';
import type { Connection } from '../../driver/client/client.ts';
import { asList } from '../../driver/client/destinations.ts';
import { promised } from '../../driver/waits.ts';
import { topicNamed } from '../../testkit/cluster/metadata.ts';
import { expectResponse } from '../../testkit/records/replies.ts';
import { oneRecordBatch } from '../../testkit/records/waiting-fetch.ts';
import type { Tree } from '../../wire/tree.ts';

const count = 8;
const timeoutMs = 30_000;

/** Sends the request that creates the topic, or the one that deletes it. */
async function send(
  { client }: CaseContext,
  connection: Connection,
  name: string,
  exists: boolean,
): Promise<void> {
  const topics = [
    { name, numPartitions: 1, replicationFactor: client.replicationFactor, assignments: [], configs: [] },
  ];
  if (exists)
    await connection.send('DeleteTopics', client.version('DeleteTopics', 5), {
      topicNames: [name],
      timeoutMs,
    });
  else await connection.send('CreateTopics', client.version('CreateTopics', 7), { topics, timeoutMs });
}

export default defineCase({
  id: 'controller/many-at-once',
  why: 'Several applications start at the same time, and each creates its own topics.',
  checks: ['TOP-059'],
  apis: { CreateTopics: 0, DeleteTopics: 0, Metadata: 1 },

  async run(context) {
    const { client, cluster, expect, topicName } = context;
    const written = topicName('written');
    await client.createTopic(written);
    const { controllerId } = await client.call('Metadata', { topics: [] });
    const node = cluster.nodes.find((id) => id === controllerId);
    const connections: Connection[] = [];
    while (connections.length < count) connections.push(await client.connect(node));
    const nameOf = (at: number): string => topicName(`t${at}`);
    // Asked for by name, some brokers would create a deleted topic again.
    const isKnown = async (at: number): Promise<boolean> =>
      topicNamed(await client.call('Metadata', { topics: null }), nameOf(at))?.errorCode === NONE;

    // The second round deletes every other topic of the first, and creates as many.
    for (const round of [0, 1]) {
      const deletes = (at: number): boolean => round === 1 && at % 2 === 0;
      const topicOf = (at: number): number => (deletes(at) ? at : round * count + at);
      for (const [at, connection] of connections.entries())
        await send(context, connection, nameOf(topicOf(at)), deletes(at));
      const { errorCode } = await client.produce(written, 0, await oneRecordBatch(client));
      expect('TOP-059', errorCode, 'error code of a Produce to another topic').isError('NONE');
      for (const [at, connection] of connections.entries()) {
        const api = deletes(at) ? 'DeleteTopics' : 'CreateTopics';
        const body: Tree = expectResponse(
          expect,
          'TOP-059',
          await connection.receive(2 * timeoutMs),
          `response to ${api}`,
        );
        const [result] = asList(body.topics ?? body.responses);
        expect('TOP-059', result?.errorCode, `error code of ${api}`).isError('NONE').orStop();
        const awaited = promised('TOP-059', `the result of ${api} in Metadata`);
        await client.waitFor(
          awaited,
          async () => await isKnown(topicOf(at)),
          (known) => known !== deletes(at),
        );
      }
    }
  },
});
