/**
 * Tests that damaged requests neither end nor block the reference broker, leave no connections or memory
 * behind, and write nothing that the next start cannot read. Brokers with added errors show that the check
 * notices them. `node tests/bad-input/simulated-broker.ts --frames 100000` sends more requests.
 */
import { expect, test } from 'vitest';
import type { NodeMaker, RunningNode } from '../../reference/hosts/sim/sim-node.ts';
import { nodeMaker } from '../../reference/hosts/sim/start-simulated.ts';
import type { SocketServer } from '../../reference/network/requests/socket-server.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';
import { watched } from '../support/campaign-process.ts';
import { campaign } from './simulated-broker.ts';

const FRAMES = 1_200;
const SEED = Number(process.env.KTCK_SEED ?? 1);

test.each([newestRelease, '3.9.2'])(
  `survives ${FRAMES} damaged requests as %s, seed ${SEED}`,
  { timeout: 180_000 },
  async (release) => {
    const args = ['--frames', `${FRAMES}`, '--seed', `${SEED}`, '--release', release];
    const endings = await watched('bad-input/simulated-broker.ts', args);
    // Each kind of result has to occur often.
    for (const ending of ['answered', 'closed', 'waiting'])
      expect(endings[ending]).toBeGreaterThan(FRAMES / 200);
  },
);

/** The reference broker with one replaced network method. */
const broken =
  (replace: (server: SocketServer) => void): NodeMaker =>
  (...made) => {
    const core = nodeMaker({ brokers: 1 })(...made);
    if (!('refused' in core)) replace((core as RunningNode).listener);
    return core;
  };

test.each<[string, (server: SocketServer) => void, string]>([
  [
    'dies of a negative size',
    (server) => {
      const { received } = server;
      server.received = (id, bytes) => {
        if (bytes.length >= 4 && bytes[0] === 0xff) throw new RangeError('no such array length');
        received.call(server, id, bytes);
      };
    },
    'the broker died: RangeError: no such array length',
  ],
  [
    'forgets no connection',
    (server) => {
      const { closed } = server;
      server.closed = (id) => (id % 7 === 0 ? undefined : closed.call(server, id));
    },
    'connections are known after all have hung up',
  ],
  [
    'is deaf after a refused frame',
    (server) => {
      const { drop, received } = server;
      let deaf = false;
      server.drop = (connection, reason) => {
        deaf = true;
        drop.call(server, connection, reason);
      };
      server.received = (id, bytes) => (deaf ? undefined : received.call(server, id, bytes));
    },
    'a well-behaved client was not answered: {"timedOut":true}',
  ],
])('a broker that %s is found out', async (_, replace, sentence) => {
  const found = campaign({ frames: 1_000, seed: 1, maker: broken(replace), tell: () => undefined });
  await expect(found).rejects.toThrow(sentence);
  await expect(found).rejects.toThrow(
    /Repeat: node tests\/bad-input\/simulated-broker\.ts --frames 1 --seed \d+$/,
  );
});
