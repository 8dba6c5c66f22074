/**
 * A node that runs elsewhere, for example in a container, and that the `commands` of a subject file start and disturb.
 *
 * Shape   a shell runs each command with the KTCK_… variables of the node. The runner does not see the node's process: it counts as running
 *         from `start` to `stop` or `kill`. If the runner has to exit at once, it still runs `reset`, or kills the node.
 * Errors  `START_REFUSED` if `start` fails, `COMMAND_FAILED` for the other commands; both with their last output.
 */
import { spawnSync } from 'node:child_process';
import { Refused } from '../common/subject.ts';
import type { NodeContract } from './cluster-plan.ts';
import type { NodeCommands, NodeSettings } from './launch-options.ts';
import { type OwnNode, withOutput } from './own-node.ts';
import { runInShell } from './shell-command.ts';

type Action = Exclude<keyof NodeCommands, keyof NodeSettings | 'addresses'>;

const keptOutput = 64 * 1024;
const longestTimerMs = 2 ** 31 - 1;

export class CommandedNode implements OwnNode {
  static readonly #running = new Set<CommandedNode>();
  static {
    process.on('exit', () => {
      // Services have started first, and end last.
      for (const node of [...CommandedNode.#running].reverse()) node.#endAtOnce();
    });
  }

  readonly name: string;
  readonly #commands: NodeCommands;
  readonly #timeoutMs: number;
  #contract: NodeContract;
  #output = '';

  constructor(commands: NodeCommands, contract: NodeContract, timeoutMs: number) {
    this.name = `The node of the start command (${commands.start})`;
    this.#commands = commands;
    this.#contract = contract;
    this.#timeoutMs = Math.min(Math.ceil(timeoutMs), longestTimerMs);
  }

  get isRunning(): boolean {
    return CommandedNode.#running.has(this);
  }

  async start(contract: NodeContract): Promise<void> {
    this.#contract = contract;
    CommandedNode.#running.add(this);
    await this.#run('start');
  }

  announced(): undefined {
    return undefined;
  }

  async end(): Promise<string | undefined> {
    return this.isRunning ? undefined : 'was stopped';
  }

  /** With only one of the two commands, that one ends a cluster that is not needed any more. */
  async stop(how: 'clean' | 'kill'): Promise<{ bySignal: boolean }> {
    if (!this.isRunning) return { bySignal: false };
    const { stop, kill } = this.#commands;
    const bySignal = stop === undefined || (how === 'kill' && kill !== undefined);
    await this.#run(bySignal ? 'kill' : 'stop');
    CommandedNode.#running.delete(this);
    return { bySignal };
  }

  async pause(): Promise<void> {
    await this.#run('pause');
  }

  async resume(): Promise<void> {
    await this.#run('resume');
  }

  async wipe(): Promise<void> {
    await this.#run('wipe');
  }

  async isolate(isCut: boolean): Promise<void> {
    await this.#run(isCut ? 'isolate' : 'rejoin');
  }

  /** Removes all nodes of the cluster with their data. */
  async reset(): Promise<void> {
    await this.#run('reset');
  }

  /** Forgets a node that `reset` has removed. */
  forget(): void {
    CommandedNode.#running.delete(this);
  }

  lastLines(count: number): string[] {
    return this.#output.trimEnd().split('\n').slice(-count);
  }

  takeOutput(): string {
    const output = this.#output;
    this.#output = '';
    return output;
  }

  get #env(): NodeJS.ProcessEnv {
    return { ...process.env, ...this.#commands.env, ...this.#contract.variables };
  }

  async #run(action: Action): Promise<void> {
    const { [action]: command, cwd } = this.#commands;
    if (command === undefined) return;
    const onOutput = (text: string): void => {
      this.#output = (this.#output + text).slice(-keptOutput);
    };
    const fault = await runInShell(command, { cwd, env: this.#env, timeoutMs: this.#timeoutMs, onOutput });
    if (fault === undefined) return;
    const { KTCK_NODE_ID: id, KTCK_ROLES: roles } = this.#contract.variables;
    const node = action === 'reset' || roles === 'service' ? '' : ` for node ${id}`;
    const sentence = withOutput(`The ${action} command (${command})${node} ${fault}.`, this);
    throw new Refused(action === 'start' ? 'START_REFUSED' : 'COMMAND_FAILED', sentence, false);
  }

  #endAtOnce(): void {
    const { reset, kill, stop, cwd } = this.#commands;
    const options = { cwd, env: this.#env, stdio: 'ignore', timeout: this.#timeoutMs } as const;
    spawnSync('sh', ['-c', (reset ?? kill ?? stop)!], options);
  }
}
