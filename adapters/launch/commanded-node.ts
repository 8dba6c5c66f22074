/**
 * A node that runs elsewhere, for example in a container, and that the `commands` of a subject file start and
 * disturb.
 *
 * Shape   a shell runs each command with the KTCK_… variables of the node. The runner does not see the node's
 *         process: it counts as running from `start` to `stop` or `kill`. However the runner ends, `reset`
 *         still runs, or the commands that undo what was done.
 * Errors  `START_REFUSED` if `start` fails, `COMMAND_FAILED` for the other commands; both with their last
 *         output.
 */

import { type CancelCleanup, cleanUpAtExit } from '../../reference/hosts/node/launch/cleanup.ts';
import { OutputLog } from '../common/output-log.ts';
import { Refused } from '../common/subject.ts';
import type { NodeContract } from './cluster-plan.ts';
import type { NodeCommands, NodeSettings } from './launch-options.ts';
import { nodeEnvironment } from './node-environment.ts';
import { type OwnNode, withOutput } from './own-node.ts';
import { ProcessGroup } from './process-group.ts';
import { runInShell, type ShellOptions } from './shell-command.ts';

type Action = Exclude<keyof NodeCommands, keyof NodeSettings | 'logs'>;

const keptOutput = 64 * 1024;
const longestTimerMs = 2 ** 31 - 1;
/** The exit code after SIGKILL. With it the stop command says that it had to kill the node. */
const killedCode = 137;

export class CommandedNode implements OwnNode {
  readonly name: string;
  readonly log = new OutputLog();
  readonly #commands: NodeCommands;
  readonly #timeoutMs: number;
  /** The commands that run if the runner ends now. */
  readonly #cleanups = new Map<Action, CancelCleanup>();
  #contract: NodeContract;
  #isRunning = false;
  #output = '';
  #logsCommand: ProcessGroup | undefined;

  constructor(commands: NodeCommands, contract: NodeContract, timeoutMs: number) {
    this.name = `The node of the start command (${commands.start})`;
    this.#commands = commands;
    this.#contract = contract;
    this.#timeoutMs = Math.min(Math.ceil(timeoutMs), longestTimerMs);
  }

  get isRunning(): boolean {
    return this.#isRunning;
  }

  /** Runs the start command and then the logs command, and registers the cleanup for the runner's exit. */
  async start(contract: NodeContract): Promise<void> {
    this.#contract = contract;
    this.#isRunning = true;
    this.#undoAtExit('wipe');
    this.#undoAtExit(this.#commands.kill === undefined ? 'stop' : 'kill');

    await this.#killLogsCommand();
    await this.#run('start');

    const { logs, cwd } = this.#commands;
    if (logs === undefined) return;
    const env = nodeEnvironment(this.#commands.env, this.#contract.variables);
    this.#logsCommand = new ProcessGroup(['sh', '-c', logs], { cwd, env, firstLine: '' });
    this.#logsCommand.passOutputTo(this.log, false);
  }

  /** Returns `undefined`, because such a node cannot announce an address of its own choice. */
  announced(): undefined {
    return undefined;
  }

  /** Returns how the node ended, or `undefined` while it counts as running. */
  async end(): Promise<string | undefined> {
    return this.isRunning ? undefined : 'was stopped';
  }

  /**
   * Runs the stop or the kill command, and returns whether the node was killed. If the file has only one of
   * them, that one is used, so that a cluster that is no longer needed always ends.
   */
  async stop(how: 'clean' | 'kill'): Promise<{ bySignal: boolean }> {
    if (!this.isRunning) return { bySignal: false };

    const { stop, kill } = this.#commands;
    const action = stop === undefined || (how === 'kill' && kill !== undefined) ? 'kill' : 'stop';
    let bySignal = action === 'kill';
    const isSuccess = (code: number | null): boolean => {
      bySignal ||= code === killedCode;
      return code === 0 || (action === 'stop' && code === killedCode);
    };
    await this.#run(action, { isSuccess }).finally(async () => await this.#killLogsCommand());

    this.log.ended(`was ended by the ${action} command`);
    this.#isRunning = false;
    await this.#cancelCleanups('stop', 'kill', 'resume');
    return { bySignal };
  }

  /** Runs the pause command, and registers the resume command for the runner's exit. */
  async pause(): Promise<void> {
    this.#undoAtExit('resume');
    await this.#run('pause');
  }

  async resume(): Promise<void> {
    await this.#run('resume');
  }

  async wipe(): Promise<void> {
    await this.#run('wipe');
  }

  /** Whether the command `hasData` succeeds; `undefined` if the subject file has none. */
  async hasData(): Promise<boolean | undefined> {
    if (this.#commands.hasData === undefined) return undefined;
    return await this.#run('hasData').then(
      () => true,
      () => false,
    );
  }

  /**
   * Runs the kill command although the node counts as stopped, because something else has started it again.
   */
  async killAgain(): Promise<void> {
    this.#isRunning = true;
    await this.stop('kill');
  }

  /** Runs the isolate command, or the rejoin command if `isCut` is false. */
  async isolate(isCut: boolean): Promise<void> {
    if (isCut) this.#undoAtExit('rejoin');
    await this.#run(isCut ? 'isolate' : 'rejoin');
  }

  /** Removes all nodes of the cluster with their data. */
  async reset(): Promise<void> {
    await this.#run('reset');
  }

  /** Registers the reset command for the runner's exit. One node of a cluster does this for all. */
  resetAtExit(): void {
    this.#runAtExit('reset');
  }

  /** Marks a node that `reset` has removed as stopped, ends its logs command, and cancels its cleanups. */
  async forget(): Promise<void> {
    this.#isRunning = false;
    await this.#killLogsCommand();
    await this.#cancelCleanups(...this.#cleanups.keys());
  }

  lastLines(count: number): string[] {
    return this.#output.trimEnd().split('\n').slice(-count);
  }

  takeOutput(): string {
    const output = this.#output;
    this.#output = '';
    return output;
  }

  get #variables(): Record<string, string> {
    return { ...this.#commands.env, ...this.#contract.variables };
  }

  async #killLogsCommand(): Promise<void> {
    await this.#logsCommand?.stop('kill', 0);
    this.#logsCommand = undefined;
  }

  /**
   * Runs the command for the action, if there is one, and throws if it fails. After a success the command no
   * longer runs at the runner's exit.
   */
  async #run(action: Action, more: Pick<ShellOptions, 'isSuccess'> = {}): Promise<void> {
    const { [action]: command, cwd } = this.#commands;
    if (command === undefined) return;

    const onOutput = (text: string): void => {
      this.#output = (this.#output + text).slice(-keptOutput);
      if (action !== 'hasData') this.log.add(text, action);
    };
    const env = nodeEnvironment(this.#commands.env, this.#contract.variables);
    const fault = await runInShell(command, { cwd, env, timeoutMs: this.#timeoutMs, onOutput, ...more });
    if (fault === undefined) return await this.#cancelCleanups(action);

    const { KTCK_NODE_ID: id, KTCK_ROLES: roles } = this.#contract.variables;
    const node = action === 'reset' || roles === 'service' ? '' : ` for node ${id}`;
    const sentence = withOutput(`The ${action} command (${command})${node} ${fault}.`, this);
    throw new Refused(action === 'start' ? 'START_REFUSED' : 'COMMAND_FAILED', sentence, false);
  }

  /**
   * Registers a command for the runner's exit, unless it ends or wipes the node and `reset` takes its place.
   */
  #undoAtExit(action: Action): void {
    if (this.#commands.reset === undefined || action === 'resume' || action === 'rejoin')
      this.#runAtExit(action);
  }

  #runAtExit(action: Action): void {
    const { [action]: command, cwd } = this.#commands;
    if (command === undefined || this.#cleanups.has(action)) return;
    const cleanup = { command, cwd, variables: this.#variables, timeoutMs: this.#timeoutMs };
    this.#cleanups.set(action, cleanUpAtExit(cleanup));
  }

  async #cancelCleanups(...actions: Action[]): Promise<void> {
    for (const action of actions) {
      await this.#cleanups.get(action)?.();
      this.#cleanups.delete(action);
    }
  }
}
