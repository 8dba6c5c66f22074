/**
 * Waits until a cluster is ready for clients: each broker names a controller and all the others in its
 * Metadata.
 *
 * Shape   asks as another broker does, so that it works for nodes of this process and of others.
 * Units   milliseconds.
 * Errors  `StartRefused` that says what is missing; the reason of the signal if that is aborted.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { NodeAddress } from '../../../core/ports/network.ts';
import type { Messages } from '../../../core/protocol/codec.ts';
import { type AskedNode, askNode } from './ask-node.ts';
import { StartRefused } from './start-refused.ts';

interface Broker {
  readonly nodeId: number;
  /** As it is advertised. */
  readonly address: NodeAddress;
  /**
   * The listener that is asked, if it is another one or has a login. It may be advertised with the address of
   * a proxy.
   */
  readonly peer?: { readonly bound: AskedNode; readonly address: NodeAddress };
}

export interface ReadyOptions {
  readonly signal?: AbortSignal | undefined;
  readonly timeoutMs?: number;
}

const PAUSE_MS = 10;
/** Longer than the sessions that brokers of an earlier run may still have. */
const TIMEOUT_MS = 60_000;

export async function awaitReady(brokers: readonly Broker[], options: ReadyOptions = {}): Promise<void> {
  const { signal, timeoutMs = TIMEOUT_MS } = options;
  const deadline = performance.now() + timeoutMs;
  for (const { nodeId: id, address, peer } of brokers) {
    for (;;) {
      signal?.throwIfAborted();
      const metadata = await askNode(peer?.bound ?? address, 'Metadata', 4, {
        topics: [],
        allowAutoTopicCreation: false,
      });
      const missing = missingIn(metadata, brokers);
      if (missing === undefined) break;
      if (performance.now() > deadline)
        throw new StartRefused(
          'unavailable',
          `The cluster is not ready after ${timeoutMs / 1_000} s: broker ${id} ${missing}.`,
        );
      await sleep(PAUSE_MS);
    }
  }
}

function missingIn(
  metadata: Messages['MetadataResponse'] | undefined,
  brokers: readonly Broker[],
): string | undefined {
  if (metadata === undefined) return 'does not respond';
  if (metadata.controllerId < 0) return 'does not know the controller';
  // Another port is that of an earlier process.
  const isShown = ({ nodeId, address, peer }: Broker): boolean =>
    metadata.brokers.some(
      (shown) => shown.nodeId === nodeId && shown.port === (peer?.address ?? address).port,
    );
  const unknown = brokers.find((broker) => !isShown(broker));
  return unknown && `does not know broker ${unknown.nodeId}`;
}
