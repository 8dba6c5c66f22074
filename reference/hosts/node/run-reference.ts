/**
 * Runs one node, which is a whole cluster, in this process: prints one JSON line when it is ready, and stays until it is asked to stop.
 *
 * Errors  `StartRefused` before the line is written; a later failure is the value `{ failed }`.
 */
import { keepYoungGenerationSmall } from './small-young-generation.ts';
import { type ClusterOptions, startCluster } from './start-node.ts';
import { type End, untilAsked } from './until-asked.ts';

export async function runReference(options: ClusterOptions, write: (line: string) => void): Promise<End> {
  keepYoungGenerationSmall();
  return await untilAsked(async () => {
    const cluster = await startCluster(options);
    const { bootstrap, nodes } = cluster;
    write(`${JSON.stringify({ ready: true, bootstrap, nodes })}\n`);
    return cluster;
  });
}
