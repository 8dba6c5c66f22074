/**
 * `npm run bench -- waiting`: how long the everyday commands take in this commit and in another one.
 *
 * Shape   both commits are cloned afresh. They take turns, so that a change in the machine's speed affects
 *         both.
 * Units   real seconds.
 */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, existsSync, mkdirSync, rmSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { ownUsage } from '../cli/run/own-load.ts';
import { temporaryDirectory } from '../reference/hosts/node/launch/temporary-directory.ts';
import { flagsOf, refuse } from '../tools/flags.ts';
import { median } from './lib/measure.ts';
import { publish } from './lib/page.ts';
import { table } from './lib/report.ts';

const help = `Times everyday commands in fresh clones of HEAD and of another commit. Nothing else should run.

  npm run bench -- waiting 9abf902b                          installation, list, explain, start and test
  npm run bench -- waiting 9abf902b --only start --turns 5   one of them, or ci; the default is 3 turns
  npm run bench -- waiting 9abf902b --subject FILE           also ktck run --quick and a whole run on this subject, with
                                                             their CPU time (--only quick, --only run); may be repeated
  npm run bench -- waiting 9abf902b --write                  puts the rows into docs/generated/bench.md

The output of each command and the report of each run stay in out/waiting. To compare the verdicts of two runs:

  npm run ktck -- diff out/waiting/run/cluster/before-1 out/waiting/run/cluster/now-1
`;
const { values: flags, positionals } = flagsOf(help, {
  options: {
    only: { type: 'string', multiple: true },
    turns: { type: 'string', default: '3' },
    subject: { type: 'string', multiple: true, default: [] },
    write: { type: 'boolean', default: false },
  },
  allowPositionals: true,
});

interface Work {
  readonly title: string;
  readonly argv: readonly string[];
  /** The command takes `--out`, and the exit codes 1 and 2 are its verdict on the subject. */
  readonly isRun?: boolean;
  /** Folders of the clone that are deleted before each turn. */
  readonly without?: readonly string[];
  /** Its first appearance in the output gets a row too. */
  readonly milestone?: { readonly title: string; readonly text: string };
}

const root = join(import.meta.dirname, '..');
const ktck = [process.execPath, 'cli/ktck.ts'];

const commands: Readonly<Record<string, Work>> = {
  installation: {
    title: 'installation for `npm start`, with an empty cache',
    argv: ['npm', 'start', '--cache=out/cache', '--', '--help'],
    without: ['node_modules', 'out/cache'],
  },
  list: { title: '`ktck list`', argv: [...ktck, 'list'] },
  explain: { title: '`ktck explain PRD-002`', argv: [...ktck, 'explain', 'PRD-002'] },
  start: {
    title: '`npm start`',
    argv: ['npm', 'start'],
    milestone: { title: '`npm start`, until the eight core rows', text: '✓ Compaction' },
  },
  test: { title: '`npm test`', argv: ['npm', 'test'] },
  ci: { title: '`.ci/run`', argv: ['bash', '.ci/run'] },
};

/** Returns the two runs on the subject of this file. */
function runsOn(file: string): [name: string, Work][] {
  const subject = basename(dirname(resolve(file)));
  const run = { argv: [...ktck, 'run', '--subject', resolve(file)], isRun: true };
  return [
    [`quick/${subject}`, { ...run, title: `\`--quick\` on ${subject}`, argv: [...run.argv, '--quick'] }],
    [`run/${subject}`, { ...run, title: `a whole run on ${subject}` }],
  ];
}

const works: Readonly<Record<string, Work>> = {
  ...commands,
  ...Object.fromEntries(flags.subject.flatMap(runsOn)),
};
const kindOf = (name: string): string => name.split('/')[0]!;

const [commit] = positionals;
const turns = Number(flags.turns);
const kinds = [...new Set(Object.keys(works).map(kindOf))];
const names = Object.keys(works).filter((name) => flags.only?.includes(kindOf(name)) ?? name !== 'ci');
if (commit === undefined || positionals.length > 1) refuse(help, 'Name one commit.');
if (!Number.isInteger(turns) || turns < 1) refuse(help, '--turns takes a whole number above 0.');
for (const file of flags.subject) if (!existsSync(file)) refuse(help, `There is no file ${file}.`);
if (flags.only?.some((kind) => !kinds.includes(kind))) refuse(help, `--only takes ${kinds.join(', ')}.`);

function cloneOf(revision: string, cwd: string): string {
  execFileSync('git', ['clone', '--quiet', root, cwd]);
  execFileSync('git', ['checkout', '--quiet', revision, '--'], { cwd });
  return cwd;
}

/**
 * The time until the end, and then the time until the milestone, or the CPU time of a run with its nodes. The
 * output is kept beside `out`, the folder for a report.
 */
async function timesOf(work: Work, cwd: string, out: string): Promise<number[]> {
  const { title, argv, isRun, without = [], milestone } = work;
  for (const folder of without) rmSync(join(cwd, folder), { recursive: true, force: true });
  const args = [...argv.slice(1), ...(isRun ? ['--out', out] : [])];
  const [beganMs, cpuBeforeMs] = [performance.now(), ownUsage().cpuMs];
  const elapsed = (): number => (performance.now() - beganMs) / 1000;
  const child = spawn(argv[0]!, args, { cwd, stdio: ['ignore', 'pipe', 'pipe'] });
  const log = `${out}.log`;
  for (const stream of [child.stdout, child.stderr])
    stream.on('data', (bytes: Buffer) => appendFileSync(log, bytes));
  let reached: number | undefined;
  child.stdout.on('data', (bytes: Buffer) => {
    if (milestone && bytes.includes(milestone.text)) reached ??= elapsed();
  });
  const [status] = await once(child, 'close');
  process.stderr.write(`  ${basename(cwd)}: ${elapsed().toFixed(2)} s, exit code ${status}\n`);
  if (!(isRun ? [0, 1, 2] : [0]).includes(status))
    throw new Error(`${title} failed. Its output is in ${log}.`);
  return [elapsed(), isRun ? (ownUsage().cpuMs - cpuBeforeMs) / 1000 : (reached ?? Number.NaN)];
}

async function rowsOf(name: string, clones: readonly string[]): Promise<string[][]> {
  const work = works[name]!;
  const outputs = join(root, 'out/waiting', name);
  rmSync(outputs, { recursive: true, force: true });
  mkdirSync(outputs, { recursive: true });
  if (!work.without)
    for (const cwd of clones) execFileSync(process.execPath, ['scripts/launch.cjs', '--version'], { cwd });
  const times = clones.map((): number[][] => []);
  for (let turn = 1; turn <= turns; turn++) {
    process.stderr.write(`${work.title}: turn ${turn} of ${turns}\n`);
    for (const [at, cwd] of clones.entries())
      times[at]!.push(await timesOf(work, cwd, join(outputs, `${basename(cwd)}-${turn}`)));
  }
  const second = work.isRun ? { title: '… its CPU time, with the nodes' } : work.milestone;
  return [work, second ?? []].flat().map(({ title }, column) => {
    const [before, now] = times.map((own) => median(own.map((each) => each[column]!))) as [number, number];
    return [title, String(turns), before.toFixed(2), now.toFixed(2), (now / before).toFixed(2)];
  });
}

const { path, remove } = temporaryDirectory('ktck-waiting-');
const clones = [cloneOf(commit, join(path, 'before')), cloneOf('HEAD', join(path, 'now'))];
const rows: string[][] = [];
for (const name of names) rows.push(...(await rowsOf(name, clones)));
await remove();
const text = `Each command is timed from the start to the end of its process, in fresh clones of two commits that take turns. The figures are medians, in seconds.

${table(['work', 'turns', `commit ${commit}`, 'the commit below', 'ratio'], rows)}`;
publish('waiting', [{ title: 'Everyday commands', text, isPartial: true }], flags.write);
