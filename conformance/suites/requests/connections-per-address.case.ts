import { defineCase } from '../../case.ts';
import type { Connection } from '../../driver/client/client.ts';

/** The limit also applies to the controller, so it leaves room for the several connections of each broker. */
const limit = 40;

export default defineCase({
  id: 'requests/connections-per-address',
  why: 'One client that never closes its connections must not use up those of all others.',
  checks: ['PIPE-009'],
  needs: ['config'],
  // The case comes from one address, so it can check an override only.
  config: { 'max.connections.per.ip': '100', 'max.connections.per.ip.overrides': `127.0.0.1:${limit}` },
  minEvidence: { served: 1, closed: 1 },

  async run({ client, expect, evidence, eachExample }) {
    const served: Connection[] = [];
    for (let i = 0; i <= limit; i++) {
      const connection = await client.connect();
      const reply = await connection.tryRequest('ApiVersions', 0, {});
      if (reply.kind === 'answer') served.push(connection);
      else if (expect('PIPE-009', reply, `connection ${i + 1}`).isClosed().passed) evidence('closed');
    }
    expect('PIPE-009', served.length, `served connections with a limit of ${limit}`).atMost(limit);
    await eachExample(served, async (connection) => {
      const reply = await connection.tryRequest('ApiVersions', 0, {});
      if (expect('PIPE-009', reply, 'an older connection').isAnswer().passed) evidence('served');
    });
    for (const connection of served) await connection.close();
  },
});
