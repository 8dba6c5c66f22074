/**
 * The interface of a node that ktck starts, as a child process (node-process.ts) or through commands
 * (commanded-node.ts). This file also adds the last output of a node to the messages about it.
 */

import { causeOfExit } from '../../conformance/driver/endings.ts';
import { withoutSecrets } from '../../conformance/driver/security/secrets.ts';
import type { OutputLog } from '../common/output-log.ts';
import type { TcpAddress } from '../tcp/tcp-address.ts';
import type { NodeContract } from './cluster-plan.ts';

export interface OwnNode {
  /** The name of its command in messages. */
  readonly name: string;
  readonly isRunning: boolean;
  readonly log: OutputLog;
  /** The id of its command and its process group, if it is a process of the runner. */
  readonly pid?: number | undefined;
  /** Its command has returned without an error, as one does that starts a daemon. */
  readonly hasExitedWithZero?: boolean;
  /** Resolves when the present start may have ended. Absent if nothing reports that. */
  readonly ended: Promise<unknown> | undefined;
  /** Starts the node, and returns before it answers. */
  start(contract: NodeContract): Promise<void>;
  /** The address that it has chosen itself and printed, if it has. */
  announced(): TcpAddress | undefined;
  /** How it ended, or `undefined` while it runs. */
  end(): Promise<string | undefined>;
  /** Stops the node, and returns whether it was killed. After `graceMs` a clean stop becomes a kill. */
  stop(how: 'clean' | 'kill', graceMs: number): Promise<{ bySignal: boolean }>;
  pause(): Promise<void>;
  resume(): Promise<void>;
  /** Removes the data that it has outside KTCK_DATA_DIR. */
  wipe?(): Promise<void>;
  /** Whether it has such data; `undefined` if nothing tells. */
  hasData?(): Promise<boolean | undefined>;
  /** Cuts it off from the other nodes, or ends that. */
  isolate?(isCut: boolean): Promise<void>;
  /** Its last lines of output. */
  lastLines(count: number): string[];
  /** Returns the recent output, and clears it. */
  takeOutput(): string;
}

const shownLines = 10;
const searchedLines = 200;

const isIndented = (line: string): boolean => /^\s/.test(line);

/** Returns the last lines, and before them the first line of the error if a stack trace has pushed it out. */
function withCause(lines: readonly string[]): string[] {
  const earlier = lines.slice(0, -shownLines);
  const last = lines.slice(-shownLines);
  const heading = last.slice(0, 2).some(isIndented)
    ? earlier.findLast((line) => !isIndented(line))
    : undefined;
  const causes = [earlier.findLast((line) => causeOfExit.test(line)), heading].flatMap((line) => line ?? []);
  return causes.length > 0 ? [...new Set(causes), '…', ...last] : last;
}

/** Appends to a sentence the end of the node's output, and the path of the file with the rest. */
export function withOutput(
  sentence: string,
  output: Pick<OwnNode, 'lastLines'> & { readonly log: Pick<OutputLog, 'file'> },
): string {
  const lines = withCause(output.lastLines(searchedLines).filter((line) => line.trim() !== ''));
  if (lines.length === 0) return `${sentence} It printed nothing.`;
  const path = output.lastLines(shownLines + 1).length > shownLines ? output.log.file?.flush() : undefined;
  return [
    `${sentence} Its last output:`,
    ...lines.map((line) => `  ${withoutSecrets(line)}`),
    ...(path === undefined ? [] : [`The whole output is in ${path}`]),
  ].join('\n');
}

/**
 * Returns how the node has ended, with the line of its output that says why, or `undefined` while it runs.
 */
export async function exitOf(node: OwnNode): Promise<string | undefined> {
  const how = await node.end();
  if (how === undefined) return undefined;
  const lines = node.lastLines(searchedLines).filter((line) => line.trim() !== '');
  const why = lines.findLast((line) => causeOfExit.test(line)) ?? lines.at(-1);
  return why === undefined ? how : `${how} (${withoutSecrets(why).trim().slice(0, 300)})`;
}
