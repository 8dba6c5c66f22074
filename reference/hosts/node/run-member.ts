/**
 * Runs one node of a cluster in its own process: prints one JSON line when it serves, and stops as `ktck reference` does.
 *
 * Errors  `StartRefused` before the line is written; a later failure is the value `{ failed }`.
 */
import { keepYoungGenerationSmall } from './small-young-generation.ts';
import { type MemberOptions, startMember } from './start-member.ts';
import { type End, untilAsked } from './until-asked.ts';

export async function runMember(options: MemberOptions, write: (line: string) => void): Promise<End> {
  keepYoungGenerationSmall();
  return await untilAsked(async (signal) => {
    const member = await startMember({ ...options, signal });
    const { nodeId: id, port, dataDirectory: dataDir, broker } = member;
    const node = { id, port, pid: process.pid, dataDir };
    const own = options.controllers.find((controller) => controller.id === id);
    const ready =
      broker === undefined
        ? { bootstrap: [], nodes: [], controller: { host: own!.host, ...node } }
        : { bootstrap: [`127.0.0.1:${port}`], nodes: [node] };
    write(`${JSON.stringify({ ready: true, ...ready })}\n`);
    return member;
  });
}
