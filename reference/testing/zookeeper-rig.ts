/**
 * A ZooKeeper server whose network is a list: tests deliver bytes, and read what was sent.
 *
 * Shape   `sent` has the frames of each connection, or `'closed'`.
 */
import type { Now } from '../core/base/actor.ts';
import { assert } from '../core/base/assert.ts';
import { monotonicMs, wallMs } from '../core/base/ids.ts';
import type { OutgoingPart } from '../core/ports/network.ts';
import { nodeDigest } from '../hosts/node/ports/digest.ts';
import { SimDisk } from '../hosts/sim/sim-disk.ts';
import { ZooKeeperServer } from '../zookeeper/server/zookeeper-server.ts';
import * as messages from '../zookeeper/wire/messages.ts';
import { seededRandom } from './disk-random.ts';

export interface ZooKeeperRig {
  readonly server: ZooKeeperServer;
  readonly sent: Map<number, OutgoingPart[] | 'closed'>;
}

export const momentOf = (ms: number): Now => ({ monotonicMs: monotonicMs(ms), wallMs: wallMs(ms) });

/** A frame that asks for a new session. */
export const greeting: Uint8Array = messages.frame((output) =>
  messages.connectRequest.write(output, {
    protocolVersion: 0,
    lastZxidSeen: 0,
    timeoutMs: 10_000,
    sessionId: 0n,
    password: new Uint8Array(16),
  }),
);

export function zooKeeperRig(): ZooKeeperRig {
  const disk = new SimDisk({ random: seededRandom(1) });
  disk.makeDirectory('zk');
  const sent: ZooKeeperRig['sent'] = new Map();
  const network = {
    send(id: number, parts: readonly OutgoingPart[]): void {
      const before = sent.get(id) ?? [];
      if (before !== 'closed') sent.set(id, [...before, ...parts]);
    },
    close: (id: number) => void sent.set(id, 'closed'),
    pause: () => undefined,
    resume: () => undefined,
  };
  const ports = { disk, network, random: seededRandom(2), digest: nodeDigest() };
  const server = ZooKeeperServer.start({ ports, directory: 'zk' }, momentOf(0));
  assert(!('refused' in server), 'a server starts on a new disk');
  return { server, sent };
}
