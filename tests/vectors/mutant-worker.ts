/**
 * The thread of a mutant of the ZooKeeper server: replaces a text in one source file while it is loaded, and
 * then runs the vectors of one file.
 *
 * Shape   `workerData` is a mutant. The only message is what differs first, or `undefined`.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parentPort, workerData } from 'node:worker_threads';
import type { Mutant } from '../../conformance/mutants/source/format.ts';
import { replaceWhenLoaded } from '../../conformance/mutants/source/replace-when-loaded.ts';

const mutant = workerData as Mutant;
const isReplaced = replaceWhenLoaded(mutant);
const { startZooKeeper } = await import('../../reference/hosts/node/launch/start-zookeeper.ts');
const { CONTAINER_CHECK_MS, vectorsOf } = await import('./zookeeper-vectors.ts');

/** A mutant may keep back what a client waits for. */
const patienceMs = 4_000;

const dataDirectory = mkdtempSync(join(tmpdir(), 'kafka-tck-zookeeper-'));
let running = await startZooKeeper({ dataDirectory, tickMs: 1_000, containerCheckMs: CONTAINER_CHECK_MS });
const { address, port } = running;
const restart = async (): Promise<void> => {
  await running.close();
  running = await startZooKeeper({
    dataDirectory,
    port,
    tickMs: 1_000,
    containerCheckMs: CONTAINER_CHECK_MS,
  });
};
if (!isReplaced()) throw new Error(`${mutant.file} is not loaded by the ZooKeeper server`);

let difference: string | undefined;
for (const { title, run } of vectorsOf(mutant.killedBy)) {
  try {
    await run({ address, restart, patienceMs });
  } catch (error) {
    difference = `${title}: ${error instanceof Error ? error.message : error}`;
    break;
  }
}
await running.close();
rmSync(dataDirectory, { recursive: true });
parentPort!.postMessage(difference);
