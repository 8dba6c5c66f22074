import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import type { Connection } from '../../driver/client/client.ts';

const [connections, each] = [8, 130];

export default defineCase({
  id: 'controller/producer-ids-at-once',
  why: 'After a deployment many producers start together, and use up more than one block of ids.',
  checks: ['TOP-024'],
  apis: { InitProducerId: 0 },
  minEvidence: { ids: each },

  async run({ client, cluster, expect, evidence }) {
    await client.initProducerId();
    const version = client.version('InitProducerId', 5);
    const body = { transactionalId: null, transactionTimeoutMs: 60_000 };
    const open: Connection[] = [];
    while (open.length < connections)
      open.push(await client.connect(cluster.nodes[open.length % cluster.nodes.length]));
    for (let sent = 0; sent < each; sent++)
      await Promise.all(
        open.map(async (connection) => await connection.send('InitProducerId', version, body)),
      );

    const ids: unknown[] = [];
    for (const connection of open)
      for (let received = 0; received < each; received++) {
        const reply = await connection.receive();
        if (reply.kind !== 'answer')
          expect('TOP-024', reply, 'response to InitProducerId').isAnswer().orStop();
        else if (reply.body.errorCode === NONE) ids.push(reply.body.producerId);
      }
    evidence('ids', ids.length);
    expect('TOP-024', new Set(ids).size, 'number of different producer ids').equals(ids.length);
  },
});
