/**
 * Runs one node as this process: prints one JSON line when it is ready, and stays until it is asked to stop.
 *
 * Errors  `StartRefused` before the line is written; a later failure is the value `{ failed }`.
 */
import { addressText } from '../../../core/config/listeners.ts';
import { awaitReady } from './await-ready.ts';
import { keepYoungGenerationSmall } from './small-young-generation.ts';
import { described } from './start-cluster.ts';
import { type HostedNode, type HostedNodeOptions, startNode } from './start-node.ts';
import { type End, NO_CONTROLLER_YET, readyLine, untilAsked } from './until-asked.ts';

const NOTE_AFTER_MS = 2_000;
const SLOW_STOP_MS = 5_000;

export async function runNode(options: HostedNodeOptions, write: (line: string) => void): Promise<End> {
  keepYoungGenerationSmall();
  return await untilAsked(async (signal) => {
    const node = await startNode({ ...options, signal });
    const { isBroker, address } = node;
    const own = described(node);
    const ready = isBroker
      ? { bootstrap: [addressText(address)], nodes: [own] }
      : { bootstrap: [], nodes: [], controller: { host: address.host, ...own } };
    if (!options.isZk) write(readyLine(ready));
    else if (await knowsController(node, signal))
      write(readyLine({ ...ready, zookeeper: options.zookeeper }));
    return { failed: node.failed, stop: async () => await stopWithNote(node, options) };
  });
}

/** A broker that cannot reach a controller waits for minutes. */
async function stopWithNote(node: HostedNode, { isZk }: HostedNodeOptions): Promise<void> {
  const awaited = isZk
    ? 'the controller to move its partitions, which needs ZooKeeper'
    : 'the active controller, which needs a majority of the quorum';
  const line = `Note: node ${node.nodeId} is stopping, and waits for ${awaited}. SIGKILL ends process ${process.pid} at once.\n`;
  const note = setTimeout(() => process.stderr.write(line), SLOW_STOP_MS);
  await node.stop().finally(() => clearTimeout(note));
}

/**
 * The controller may be a node that is down, so there is no time limit. False if the node fails or is asked
 * to stop before.
 */
async function knowsController(node: HostedNode, asked: AbortSignal): Promise<boolean> {
  const failed = new AbortController();
  void node.failed.then(() => failed.abort());
  const signal = AbortSignal.any([asked, failed.signal]);
  const note = setTimeout(() => process.stderr.write(`${NO_CONTROLLER_YET}\n`), NOTE_AFTER_MS);
  try {
    await awaitReady([node], { signal, timeoutMs: Number.POSITIVE_INFINITY });
    return true;
  } catch (error) {
    if (signal.aborted) return false;
    throw error;
  } finally {
    clearTimeout(note);
  }
}
