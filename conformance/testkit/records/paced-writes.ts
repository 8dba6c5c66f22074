/**
 * A broker may flush its storage for each request of a connection, so that hundreds of writes would take too
 * long. This sends them in portions, and leaves out those for which there is no time.
 */
import type { Client } from '../../driver/client/client.ts';

const firstPortion = 4;
/**
 * A later portion takes about so long at the pace of the one before. No portion begins after twice this time.
 */
const portionMs = 5_000;

/**
 * Passes the items to `store` in portions, as many as the broker stores in a few seconds. `store` sends a
 * portion, and waits until it is in the log.
 */
export async function storeInPortions<Item>(
  client: Pick<Client, 'now'>,
  items: readonly Item[],
  store: (portion: readonly Item[]) => Promise<void>,
): Promise<void> {
  let stored = 0;
  let spentMs = 0;
  let size = firstPortion;

  while (stored < items.length && spentMs < 2 * portionMs) {
    const portion = items.slice(stored, stored + size);
    const began = await client.now();
    await store(portion);
    const tookMs = (await client.now()).monotonicMs - began.monotonicMs;

    stored += portion.length;
    spentMs += tookMs;
    size = Math.ceil((portion.length * portionMs) / Math.max(1, tookMs));
  }
}
