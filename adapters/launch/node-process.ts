/**
 * Runs a node as a child process of ktck, for `launch` in a subject file and for `exec:`.
 *
 * Shape   the command gets its id, ports and directory as one line of JSON on standard input, and as KTCK_…
 *         variables. It stays in the foreground and stops on SIGTERM, or when its standard input closes. A
 *         broker that chooses its own port prints one line, {"ready": true, "bootstrap":
 *         ["127.0.0.1:49213"]}.
 * Errors  `START_REFUSED` for a missing folder, and for such a line without a loopback address.
 */

import { existsSync } from 'node:fs';
import { shownCommand } from '../../conformance/driver/security/shown-commands.ts';
import { OutputLog } from '../common/output-log.ts';
import { Refused } from '../common/subject.ts';
import { isLoopback, parseTcpAddress, type TcpAddress } from '../tcp/tcp-address.ts';
import type { NodeContract } from './cluster-plan.ts';
import type { LaunchCommand } from './launch-options.ts';
import { nodeEnvironment } from './node-environment.ts';
import type { OwnNode } from './own-node.ts';
import { ProcessGroup } from './process-group.ts';

export class NodeProcess implements OwnNode {
  readonly name: string;
  readonly log = new OutputLog();
  readonly #launch: LaunchCommand;
  #group: ProcessGroup | undefined;
  #readyLine: string | undefined;

  constructor(launch: LaunchCommand) {
    this.name = `The launch command (${shownCommand(launch.argv)})`;
    this.#launch = launch;
  }

  get pid(): number | undefined {
    return this.#group?.pid;
  }

  get hasExitedWithZero(): boolean {
    return this.#group?.exitCode === 0;
  }

  get isRunning(): boolean {
    return this.#group?.running ?? false;
  }

  get ended(): Promise<unknown> | undefined {
    return this.#group?.ended;
  }

  /** Kills the previous process if it still runs, starts the command, and returns before it answers. */
  async start({ line, variables }: NodeContract): Promise<void> {
    const { argv, cwd, env } = this.#launch;
    if (!existsSync(cwd))
      throw new Refused('START_REFUSED', `The folder of the launch command is missing: ${cwd}.`);
    await this.stop('kill', 0);
    this.#readyLine = undefined;
    this.#group = new ProcessGroup(argv, {
      cwd,
      env: nodeEnvironment(env, variables),
      firstLine: line,
      onLine: (printed) => {
        if (this.#readyLine === undefined && isAnnouncement(printed)) this.#readyLine = printed;
      },
    });
    this.#group.passOutputTo(this.log);
  }

  /**
   * Returns the address in the node's ready line, if it has printed one. Throws if it is no loopback address.
   */
  announced(): TcpAddress | undefined {
    const line = this.#readyLine;
    if (line === undefined) return undefined;
    const { bootstrap } = tryParseJson(line) ?? {};
    const address = parseTcpAddress(`tcp:${Array.isArray(bootstrap) ? bootstrap[0] : ''}`);
    if (address && isLoopback(address.host)) return address;
    const wanted = '{"ready": true, "bootstrap": ["127.0.0.1:49213"]}';
    throw new Refused('START_REFUSED', `${this.name} printed ${line}; expected a line like ${wanted}.`);
  }

  /** Returns how the process ended, or `undefined` while it runs. */
  async end(): Promise<string | undefined> {
    return this.#group ? await this.#group.end() : 'was not started';
  }

  /** Ends the process group, and returns whether SIGKILL was needed. Throws if it survives that too. */
  async stop(how: 'clean' | 'kill', graceMs: number): Promise<{ bySignal: boolean }> {
    const stopped = await this.#group?.stop(how, graceMs);
    if (this.isRunning) throw new Refused('STILL_ANSWERS', `${this.name} still runs after SIGKILL.`);
    return stopped ?? { bySignal: false };
  }

  async pause(): Promise<void> {
    await this.#group?.pause();
  }

  async resume(): Promise<void> {
    this.#group?.signal('SIGCONT');
  }

  lastLines(count: number): string[] {
    return this.#group?.lastLines(count) ?? [];
  }

  takeOutput(): string {
    return this.#group?.takeOutput() ?? '';
  }
}

/** Whether the line is meant for the runner. Any other line of JSON belongs to the broker's log. */
function isAnnouncement(line: string): boolean {
  if (!line.startsWith('{') || !line.includes('"ready"')) return false;
  const fields = tryParseJson(line);
  if (fields === undefined) return /^\{\s*"ready"\s*:/.test(line);
  return 'ready' in fields && ('bootstrap' in fields || Object.keys(fields).length === 1);
}

function tryParseJson(line: string): Readonly<Record<string, unknown>> | undefined {
  try {
    return JSON.parse(line);
  } catch {
    return undefined;
  }
}
