/**
 * Controls a node that runs elsewhere, for example in a container, through the shell commands under
 * `commands` in the subject file.
 *
 * Shape   a shell runs each command with the KTCK_… variables of the node. The node counts as running
 *         from `start` until `stop` or `kill`, or until `wait` reports its exit. However the runner ends,
 *         `reset` still runs, or the commands that undo what was done.
 * Errors  `START_REFUSED` if `start` fails, `COMMAND_FAILED` for the other commands; both with their last
 *         output.
 */

import { withoutSecrets } from '../../conformance/driver/security/secrets.ts';
import { shownCommand } from '../../conformance/driver/security/shown-commands.ts';
import { type CancelCleanup, cleanUpAtExit } from '../../reference/hosts/node/launch/cleanup.ts';
import { endsWithin } from '../common/ends-within.ts';
import { OutputLog } from '../common/output-log.ts';
import { Refused } from '../common/subject.ts';
import type { NodeContract } from './cluster-plan.ts';
import { ExitWatch } from './exit-watch.ts';
import type { NodeCommands, NodeSettings } from './launch-options.ts';
import { nodeEnvironment } from './node-environment.ts';
import { type OwnNode, withOutput } from './own-node.ts';
import { ProcessGroup } from './process-group.ts';
import { runInShell, type ShellOptions } from './shell-command.ts';

type Action = Exclude<keyof NodeCommands, keyof NodeSettings | 'logs' | 'wait'>;

const keptOutput = 64 * 1024;
const longestTimerMs = 2 ** 31 - 1;
/** The exit code after SIGKILL. With it the stop command says that it had to kill the node. */
const killedCode = 137;
/** The time by which the commands `wait` and `logs` may lag behind the node. */
const reportDelayMs = 3_000;

export class CommandedNode implements OwnNode {
  readonly name: string;
  readonly log = new OutputLog();
  readonly #commands: NodeCommands;
  readonly #timeoutMs: number;
  /** The commands that run if the runner ends now. */
  readonly #cleanups = new Map<Action, CancelCleanup>();
  #contract: NodeContract;
  #isStarted = false;
  #mayWipe = false;
  #output = '';
  #logsCommand: ProcessGroup | undefined;
  #exitWatch: ExitWatch | undefined;
  #loggedExit: Promise<void> | undefined;

  constructor(commands: NodeCommands, contract: NodeContract, timeoutMs: number) {
    this.name = `The node of the start command (${shownCommand(commands.start)})`;
    this.#commands = commands;
    this.#contract = contract;
    this.#timeoutMs = Math.min(Math.ceil(timeoutMs), longestTimerMs);
  }

  get isRunning(): boolean {
    return this.#isStarted && this.#exitWatch?.exitCode === undefined;
  }

  get ended(): Promise<unknown> | undefined {
    return this.#exitWatch?.ended;
  }

  /**
   * Runs the start command and then the commands `logs` and `wait`, and registers the cleanup for the
   * runner's exit.
   */
  async start(contract: NodeContract): Promise<void> {
    await this.#stopWatching();
    this.#contract = contract;
    this.#isStarted = true;
    this.#output = '';
    if (this.#mayWipe) this.#undoAtExit('wipe');
    this.#undoAtExit(this.#endAction);

    await this.#run('start');
    this.#startWatching();
  }

  /** Returns `undefined`, because such a node cannot announce an address of its own choice. */
  announced(): undefined {
    return undefined;
  }

  /**
   * Returns how the node ended, once its last output has been read; `undefined` while it counts as running.
   * Throws if the wait command has failed.
   */
  async end(): Promise<string | undefined> {
    const { exitCode, failure } = this.#exitWatch ?? {};
    if (failure !== undefined)
      throw new Refused(
        'COMMAND_FAILED',
        withoutSecrets(`The wait command (${shownCommand(this.#commands.wait!)}) ${failure}.`),
      );
    if (exitCode === undefined) return this.#isStarted ? undefined : 'was stopped';

    await this.#loggedExit;
    return `ended with code ${exitCode}`;
  }

  /**
   * Gives the wait command time to report an exit, if `answers` says that the node does not answer. A
   * container engine reports an exit later than clients notice it.
   */
  async awaitExitUnless(answers: () => Promise<boolean>): Promise<void> {
    const watch = this.#exitWatch;
    if (watch && !(await answers())) await endsWithin(watch.ended, reportDelayMs);
  }

  /**
   * Runs the stop or the kill command, and returns whether the node was killed. If the file has only one of
   * them, that one is used, so that a cluster that is no longer needed always ends.
   */
  async stop(how: 'clean' | 'kill'): Promise<{ bySignal: boolean }> {
    try {
      const bySignal = this.isRunning && (await this.#runStopCommand(how));
      this.#isStarted = false;
      await this.#cancelCleanups('stop', 'kill', 'resume');
      return { bySignal };
    } finally {
      await this.#stopWatching();
    }
  }

  /** Ends the running node, and returns whether it was killed. */
  async #runStopCommand(how: 'clean' | 'kill'): Promise<boolean> {
    const { stop, kill } = this.#commands;
    const action = stop === undefined || (how === 'kill' && kill !== undefined) ? 'kill' : 'stop';
    let bySignal = action === 'kill';
    const isSuccess = (code: number | null): boolean => {
      bySignal ||= code === killedCode;
      return code === 0 || (action === 'stop' && code === killedCode);
    };

    // The exit that follows is no crash.
    await Promise.all([this.#stopExitWatch(), this.#run(action, { isSuccess })]);
    this.log.ended(`was ended by the ${action} command`);
    return bySignal;
  }

  /** Runs the pause command, and registers the resume command for the runner's exit. */
  async pause(): Promise<void> {
    if (!this.isRunning) return;
    this.#undoAtExit('resume');
    await this.#run('pause');
  }

  async resume(): Promise<void> {
    if (this.isRunning) await this.#run('resume');
  }

  /** Runs the wipe command. It does nothing before `permitWipe`, because the data may be the user's. */
  async wipe(): Promise<void> {
    if (this.#mayWipe) await this.#run('wipe');
  }

  /** Lets the wipe command run from now on, also at the runner's exit. */
  async permitWipe(): Promise<void> {
    this.#mayWipe = true;
    if (!this.#isStarted) return;

    // The cleanups run in reverse order, and the node must end before its wipe.
    const cancelEnd = this.#cleanups.get(this.#endAction);
    this.#cleanups.delete(this.#endAction);
    this.#undoAtExit('wipe');
    this.#undoAtExit(this.#endAction);
    await cancelEnd?.();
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
    await this.#stopWatching();
    this.#isStarted = true;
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

  /** Marks a node that `reset` has removed as stopped, stops watching it, and cancels its cleanups. */
  async forget(): Promise<void> {
    this.#isStarted = false;
    await this.#stopWatching();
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

  /** The command that ends the node at the runner's exit. */
  get #endAction(): Action {
    return this.#commands.kill === undefined ? 'stop' : 'kill';
  }

  get #variables(): Record<string, string> {
    return { ...this.#commands.env, ...this.#contract.variables };
  }

  #keepOutput(text: string): void {
    this.#output = (this.#output + text).slice(-keptOutput);
  }

  /** Starts the commands `logs` and `wait`, as far as the file has them. */
  #startWatching(): void {
    const { logs, wait, cwd } = this.#commands;
    const env = nodeEnvironment(this.#commands.env, this.#contract.variables);
    if (logs !== undefined) {
      const onLine = (line: string): void => this.#keepOutput(`${line}\n`);
      this.#logsCommand = new ProcessGroup(['sh', '-c', logs], { cwd, env, firstLine: '', onLine });
      this.#logsCommand.passOutputTo(this.log, false);
    }
    if (wait !== undefined) {
      this.#exitWatch = new ExitWatch(wait, { cwd, env });
      this.#loggedExit = this.#logExit(this.#exitWatch);
    }
  }

  /** If the node ends by itself, waits for its last output and then adds the exit to its log. */
  async #logExit(watch: ExitWatch): Promise<void> {
    await watch.ended;
    if (watch !== this.#exitWatch || watch.exitCode === undefined) return;
    if (this.#logsCommand) await endsWithin(this.#logsCommand.ended, reportDelayMs);
    this.log.ended(`ended with code ${watch.exitCode}`);
  }

  async #stopExitWatch(): Promise<void> {
    const watch = this.#exitWatch;
    this.#exitWatch = undefined;
    if (watch?.exitCode !== undefined) await this.#loggedExit;
    await watch?.stop();
  }

  /** Ends the commands `wait` and `logs`. */
  async #stopWatching(): Promise<void> {
    await this.#stopExitWatch();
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
      if (action === 'hasData') return;
      this.#keepOutput(text);
      this.log.add(text, action);
    };
    const env = nodeEnvironment(this.#commands.env, this.#contract.variables);
    const error = await runInShell(command, { cwd, env, timeoutMs: this.#timeoutMs, onOutput, ...more });
    if (error === undefined) return await this.#cancelCleanups(action);

    const { KTCK_NODE_ID: id, KTCK_ROLES: roles } = this.#contract.variables;
    const node = action === 'reset' || roles === 'service' ? '' : ` for node ${id}`;
    const sentence = withOutput(`The ${action} command (${shownCommand(command)})${node} ${error}.`, this);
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
