/**
 * Goal    the commands and edits of the tutorial work as they are printed, and give the printed results.
 * Method  its steps run in a project whose `ktck` is this clone, with `--quick` narrowed to one case.
 *         tests/package covers step 1.
 */
import { execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { expect, test } from 'vitest';
import { readMutants } from '../conformance/mutants/source/catalogue.ts';
import { writeScript } from '../tests/support/cluster-guide.ts';
import { clone } from '../tests/support/example-project.ts';
import { folderOfFile } from '../tests/support/temporary-folder.ts';

const steps = readFileSync(join(import.meta.dirname, 'tutorial.md'), 'utf8').split(/^## \d\. /m);
const blocksOf = (step: number, language: string): string[] =>
  Array.from(steps[step].matchAll(new RegExp(`^\`{3}${language}\\n(.*?)^\`{3}`, 'gms')), ([, text]) => text);

const parent = folderOfFile('ktck-tutorial-');

/** Creates an empty project. */
function project() {
  const cwd = mkdtempSync(join(parent, 'project-'));
  const startNode = join(cwd, 'start-node');
  mkdirSync(join(cwd, 'bin'));
  writeScript(
    join(cwd, 'bin/ktck'),
    `export KTCK_CALLED_AS=ktck\ncase " $* " in *" --quick "*) set -- "$@" --select guarantees/killed-leader;; esac
exec "${process.execPath}" "${join(clone, 'cli/ktck.ts')}" "$@"`,
  );
  const env = { ...process.env, NO_COLOR: '1', PATH: `${join(cwd, 'bin')}${delimiter}${process.env.PATH}` };

  /** Runs a block of commands, requires this exit code, and returns the output. */
  async function run(commands: string, exitCode = 0): Promise<string> {
    const [code, output] = await new Promise<[unknown, string]>((resolve) =>
      execFile('sh', ['-ec', commands], { cwd, env }, (error, stdout, stderr) =>
        resolve([error?.code ?? 0, stdout + stderr]),
      ),
    );
    expect(code, `${commands}${output}`).toBe(exitCode);
    return output;
  }

  /** Applies a diff of one line to `start-node`. */
  function edit(diff: string): void {
    const [before, after] = diff.split('\n').map((line) => `\n${line.slice(1)}\n`);
    const script = readFileSync(startNode, 'utf8');
    expect(script).toContain(before);
    writeFileSync(
      startNode,
      script.replace(before, () => after),
    );
  }

  return { cwd, startNode, run, edit };
}

const withoutNumbers = (text: string): string =>
  text
    .replace(/\[[\d,\s]+\]|\b\d[\d,]*/g, 'N')
    .replace(/\s+/g, ' ')
    .trim();

/** Requires the printed lines in the output, apart from their numbers and from those that match `varying`. */
function expectPrinted(output: string, printed: string, varying?: RegExp): void {
  const lines = printed.split('\n').filter((line) => line.trim() !== '…' && !varying?.test(line));
  for (const line of lines) expect(withoutNumbers(output)).toContain(withoutNumbers(line));
}

const [init, firstRun] = blocksOf(2, 'sh');
const [bugOn] = blocksOf(3, 'diff');

test.concurrent('steps 2 to 5: the starter passes, fails with the bug, and is fixed', {
  timeout: 300_000,
}, async () => {
  const { run, edit } = project();
  await run(init);
  expectPrinted(await run(firstRun), blocksOf(2, 'text')[0]);

  edit(bugOn);
  const failed = await run(blocksOf(3, 'sh')[0], 1);
  expectPrinted(failed, blocksOf(3, 'text')[0]);
  expectPrinted(failed, blocksOf(4, 'text')[0], /Found|What happened|^ +\d\.\d+ s /);
  expect(failed).toMatch(/<- contradicted later.*is killed.*<- first contradiction/s);
  await run(`grep -q 'contradicting responses' ${/Open `(\S+)` in a browser/.exec(steps[4])[1]}`);
  expect(await run(blocksOf(4, 'sh')[0])).toContain('Implemented in:');

  edit(blocksOf(5, 'diff')[0]);
  expectPrinted(await run(blocksOf(5, 'sh')[0]), blocksOf(5, 'text')[0]);
});

test.concurrent('steps 6 and 7: a broker with the bug passes with its baseline', {
  timeout: 300_000,
}, async () => {
  const { cwd, startNode, run, edit } = project();
  // tests/package runs the starter for one node, and tests/subjects/first-steps.long.test.ts runs `smoke`.
  const [, ownCommand, doctor, , quickRun, list] = blocksOf(6, 'sh');
  await run(init);
  edit(bugOn);
  // The script of the starter takes the place of the user's broker, and gets its flags from the variables.
  writeScript(join(cwd, 'my-broker'), `set --\n${readFileSync(startNode, 'utf8')}`);
  writeScript(startNode, ownCommand);

  expectPrinted(await run(doctor), blocksOf(6, 'text')[0]);
  await run(quickRun, 1);
  expect(await run(list)).toMatch(/^1 .* GUA-014 /m);
  const [update, withBaseline] = blocksOf(7, 'sh');
  const [added, passed] = blocksOf(7, 'text');
  expectPrinted(await run(update), added);
  expectPrinted(await run(withBaseline), passed);
});

test('step 4 shows the change of the mutant', () => {
  const { to } = readMutants().find(({ id }) => bugOn.includes(id));
  expect(blocksOf(4, 'ts')[0].replace(' // the bug\n', ' ').trim()).toContain(to);
});

test.each([
  ['--mutant GUA-014-z', 'There is no mutant GUA-014-z'],
  ['--mutant GUA-014-a --brokers 3', '--mutant changes one node in KRaft mode'],
])(
  'ktck reference refuses %s, which would run without a bug',
  { timeout: 60_000 },
  async (flags, message) => {
    expect(await project().run(`ktck reference ${flags}`, 64)).toContain(message);
  },
);
