import { defineCase } from '../../case.ts';
import type { Connection } from '../../driver/client/client.ts';
import { BROKER, SET } from '../../testkit/admin/configs.ts';
import { patienceMs } from '../../testkit/records/waiting-fetch.ts';

/** The limit also applies to the controller, so it leaves room for the several connections of each broker. */
const limit = 40;

/** Sends a request and tells whether it is answered at once. */
async function isServed(connection: Connection): Promise<boolean> {
  await connection.send('ApiVersions', 0, {});
  const reply = await connection.receiveFrame(500);
  return reply.kind === 'frame';
}

export default defineCase({
  id: 'requests/connections-of-a-broker',
  why: 'A connection above max.connections waits until another one is closed, so its client need not reconnect.',
  checks: ['PIPE-010'],
  needs: ['config'],
  apis: { IncrementalAlterConfigs: 0 },
  config: { 'max.connections': String(limit) },
  minEvidence: { waited: 1, closed: 1 },

  async run({ client, cluster, expect, evidence }) {
    // Open connections until one is not served. It must be served when two others are closed. Then lower
    // max.connections to 2, which must close the connection that was idle longest.
    // The controller of ZooKeeper mode also holds a connection to the broker.
    const connections: Connection[] = [];
    let last = await client.connect();
    while (connections.length <= limit && (await isServed(last))) {
      connections.push(last);
      last = await client.connect();
    }
    expect('PIPE-010', connections.length, 'connections that are served at once').atMost(limit);
    // Its request was sent before and is answered when the number of connections allows it.
    await connections.shift()!.close();
    await connections.shift()!.close();
    const reply = await last.receiveFrame(patienceMs);
    if (
      expect('PIPE-010', reply.kind, 'a new connection after two others were closed').equals('frame').passed
    )
      evidence('waited');

    const configs = [{ name: 'max.connections', configOperation: SET, value: '2' }];
    const resources = [{ resourceType: BROKER, resourceName: String(cluster.nodes[0]), configs }];
    await last.call('IncrementalAlterConfigs', client.version('IncrementalAlterConfigs', 1), { resources });
    const gone = await connections[0]!.receiveFrame(patienceMs);
    if (expect('PIPE-010', gone, 'the connection that was idle longest').isClosed().passed)
      evidence('closed');
    for (const connection of [...connections, last]) await connection.close();
  },
});
