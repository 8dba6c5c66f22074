/**
 * Runs the `build` command of a subject file, so that the current code is tested.
 *
 * Shape   once in each process, however often the subject is opened.
 * Errors  `SubjectUnavailable` with the last output of the command.
 */
import { programOf, shownCommand } from '../../conformance/driver/security/shown-commands.ts';
import { type AdapterOptions, SubjectUnavailable } from '../../conformance/driver/subject/subject.ts';
import { WholeOutput } from '../common/whole-output.ts';
import type { NodeSettings } from './launch-options.ts';
import { nodeEnvironment } from './node-environment.ts';
import { withOutput } from './own-node.ts';
import { runInShell } from './shell-command.ts';

const timeoutMs = 3_600_000;
const keptOutput = 64 * 1024;
const done = new Set<string>();

/** Runs the build command, unless it has already succeeded in this process. Throws if it fails. */
export async function buildOnce(
  { build, cwd, env }: NodeSettings,
  { progress, outputFile }: AdapterOptions,
): Promise<void> {
  const key = JSON.stringify([build, cwd, env]);
  if (build === undefined || done.has(key)) return;

  progress(`Building with ${programOf(build)} …`);
  let output = '';
  const file = new WholeOutput(() => outputFile?.('build'));
  const onOutput = (text: string): void => {
    output = (output + text).slice(-keptOutput);
    file.add(text);
  };
  const error = await runInShell(build, { cwd, env: nodeEnvironment(env), timeoutMs, onOutput });
  file.flush();

  const lastLines = (count: number): string[] => output.trimEnd().split('\n').slice(-count);
  if (error !== undefined)
    throw new SubjectUnavailable(
      withOutput(`The build command (${shownCommand(build)}) ${error}.`, { lastLines, log: { file } }),
    );
  done.add(key);
}
