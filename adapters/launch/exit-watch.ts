/**
 * Runs the `wait` command of a subject file, which returns when its node has ended and prints the exit code.
 *
 * Units   times are real milliseconds.
 * Errors  a command that fails or prints no code says nothing about the node, and so is no crash.
 */
import { type GroupOptions, ProcessGroup } from './process-group.ts';

const keptOutput = 1024;

export class ExitWatch {
  /** Resolves when the command has ended, and `exitCode` or `failure` is set. */
  readonly ended: Promise<void>;
  /** The exit code of the node, once it has ended. */
  exitCode: number | undefined;
  /** How the command itself has failed, as the end of a sentence. */
  failure: string | undefined;
  readonly #group: ProcessGroup;

  constructor(command: string, options: Pick<GroupOptions, 'cwd' | 'env'>) {
    let printed = '';
    const onOutput = (chunk: Buffer): void => {
      printed = (printed + chunk).slice(-keptOutput);
    };
    this.#group = new ProcessGroup(['sh', '-c', command], { ...options, firstLine: '', onOutput });

    this.ended = this.#group.ended.then((how) => {
      const lastLine = printed.trim().split('\n').at(-1)!;
      if (this.#group.exitCode !== 0)
        this.failure = [how, ...this.#group.lastLines(1).filter(Boolean)].join(': ');
      else if (/^\d+$/.test(lastLine)) this.exitCode = Number(lastLine);
      else this.failure = 'returned without printing the exit code of the node';
    });
  }

  /** Kills the command if it still runs. */
  async stop(): Promise<void> {
    await this.#group.stop('kill', 0);
  }
}
