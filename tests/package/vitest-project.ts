/**
 * Checks the types of an installed copy of `examples/vitest-project`, and runs its tests with and without the
 * bug.
 *
 * Errors  a failed step throws with the end of its output.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** Runs a command in the project, and returns its standard output. */
type Run = (command: string, ...args: string[]) => string;

/** Node.js cannot run this file on any release: it has an enum, and an import without its extension. */
const compiledAdapter = `import { fixtures } from 'kafka-tck/fixtures';
enum Least { Fixtures = 1 }
if (fixtures('HeartbeatRequest').length < Least.Fixtures) throw new Error('there are no fixtures');
export { default } from './adapter';
`;

const withRequire = `const { checkModel } = require('kafka-tck/properties');
const { fixtures } = require('kafka-tck/fixtures');
if (!checkModel || fixtures('HeartbeatRequest').length === 0) process.exit(1);
`;

/** The compiler knows the fields of a version, and the steps of a model. */
const typedCalls = `import { checkModel, messageArbitrary, type ModelOptions } from 'kafka-tck/properties';
import adapter from './adapter.ts';
declare const options: ModelOptions;
messageArbitrary('LeaderAndIsrRequest', 7).map(({ topicStates }) => topicStates.map(({ topicId }) => topicId.length));
// @ts-expect-error
messageArbitrary('LeaderAndIsrRequest', 1).map(({ topicStates }) => topicStates.length);
declare const anyModel: Parameters<typeof checkModel>[1];
void checkModel(adapter, anyModel, options);
void checkModel(adapter, 'log', { steps: [{ do: 'roll' }, { do: 'cut-tail', bytes: 1 }] });
// @ts-expect-error
void checkModel(adapter, 'log', { steps: [{ do: 'rol' }] });
`;

export function runVitestProject(folder: string, run: Run): void {
  writeFileSync(join(folder, 'typed-calls.ts'), typedCalls);
  run('npm', 'run', 'check');
  run('npm', 'test');
  const withBug = run('sh', '-c', '! TOY_LOG_BUG=1 npx vitest run model 2>&1');
  if (!/RCV-00\d .*seed: \d+.*steps: \[/s.test(withBug))
    throw new Error(`the model missed the bug:\n${withBug}`);
  writeFileSync(join(folder, 'compiled.ts'), compiledAdapter);
  run('npx', 'ktck', 'doctor', '--adapter', './compiled.ts');
  run('node', '-e', withRequire);
}
