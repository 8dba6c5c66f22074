/**
 * One request of the host to one of its brokers, on a connection of its own. The host logs in as another
 * broker would.
 *
 * Units   milliseconds.
 * Errors  `undefined` if the node refuses or closes the connection, or is silent.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { NodeAddress } from '../../../core/ports/network.ts';
import type { Draft, Messages } from '../../../core/protocol/codec.ts';
import type { PeerApi } from '../../../network/channels/channel.ts';
import { Channels } from '../../../network/channels/channels.ts';
import { isDisconnected } from '../../../network/channels/disconnected.ts';
import { EventLoop } from '../ports/event-loop.ts';
import { NodeNetwork } from '../ports/sockets.ts';
import type { SecuredNode } from './secure-node.ts';
import { StartRefused } from './start-refused.ts';

/** A listener between brokers. */
export interface AskedNode extends NodeAddress {
  readonly secured?: SecuredNode | undefined;
}

const SILENCE_MS = 10_000;
const PAUSE_MS = 10;
/** Waits are counted, so that a busy machine gets more time. */
const MOST_LOOKS = 6_000;

export async function askNode<Name extends PeerApi>(
  { host, port, secured }: AskedNode,
  api: Name,
  version: number,
  body: Draft<Messages[`${Name}Request`]>,
): Promise<Messages[`${Name}Response`] | undefined> {
  const network = new NodeNetwork({ readInPlace: false });
  network.secure(secured?.tls ?? new Map());
  const channels = new Channels(network, secured?.security);
  const loop = new EventLoop([channels], () => network.flush());
  network.attach(undefined, () => loop.run());
  const channel = channels.open({
    clientId: 'kafka-tck-host',
    address: () => ({ host, port }),
    requestTimeoutMs: SILENCE_MS,
    backoffMs: { first: 1, most: 1 },
  });
  try {
    return await new Promise((answered) => {
      channel.send(api, version, body, (reply) => answered(isDisconnected(reply) ? undefined : reply));
      loop.run();
    });
  } finally {
    loop.stop();
    await network.shutdown();
  }
}

/** Waits until every broker has what an option of `startCluster` has stored; else `StartRefused`. */
export async function untilAll(
  brokers: readonly AskedNode[],
  option: string,
  hasThem: (broker: AskedNode) => Promise<boolean | undefined>,
): Promise<void> {
  for (const broker of brokers)
    for (let looks = 0; !(await hasThem(broker)); looks++) {
      if (looks === MOST_LOOKS)
        throw new StartRefused('unavailable', `The ${option} have not reached all brokers.`);
      await sleep(PAUSE_MS);
    }
}
