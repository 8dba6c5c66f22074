/**
 * `npm run bench -- waiting`: how long the everyday commands take in this commit and in another one.
 *
 * Shape   both commits are cloned afresh. They take turns, so that a change in the machine's speed affects
 *         both.
 * Units   real seconds.
 */
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { ownUsage } from '../cli/run/own-load.ts';
import { temporaryDirectory } from '../reference/hosts/node/launch/temporary-directory.ts';
import { flagsOf, refuse } from '../tools/flags.ts';
import { median } from './lib/measure.ts';
import { publish } from './lib/page.ts';
import { table } from './lib/report.ts';
import type { RunnerCost } from './lib/runner-cost.ts';

const help = `Times everyday commands in fresh clones of HEAD and of another commit. Nothing else should run.

  npm run bench -- waiting 9abf902b                          installation, list, explain, verify, start and test
  npm run bench -- waiting 9abf902b --only start --turns 5   one of them, ci or starter; the default is 3 turns
  npm run bench -- waiting 9abf902b --subject FILE           also ktck run --quick and a whole run on this subject, with
                                                             their CPU time, requests and connections (--only quick,
                                                             --only run); may be repeated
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
  /** Commands that run once in each clone, before the turns. The first turn fails if they have not worked. */
  readonly preparation?: readonly (readonly string[])[];
  /** Its CPU time gets a row too. */
  readonly showsCpu?: boolean;
  /** Folders of the clone that are deleted before each turn. */
  readonly without?: readonly string[];
  /** Its first appearance in the output gets a row too. */
  readonly milestone?: { readonly title: string; readonly text: string };
}

const root = join(import.meta.dirname, '..');
const costCounter = import.meta.resolve('./lib/runner-cost.ts');
const ktck = [process.execPath, 'cli/ktck.ts'];
const verify = [
  process.execPath,
  'dist/ktck.js',
  'verify',
  'PRD-002',
  'builtin:reference',
  '--report',
  'out/bug',
];

const commands: Readonly<Record<string, Work>> = {
  installation: {
    title: 'installation for `npm start`, with an empty cache',
    argv: ['npm', 'start', '--cache=out/cache', '--', '--help'],
    without: ['node_modules', 'out/cache'],
  },
  list: { title: '`ktck list`', argv: [...ktck, 'list'] },
  explain: { title: '`ktck explain PRD-002`', argv: [...ktck, 'explain', 'PRD-002'] },
  verify: {
    title: '`ktck verify` of one entry, from the package',
    argv: verify,
    preparation: [
      ['npm', 'run', 'prepack'],
      [...ktck, 'run', 'builtin:mutant/PRD-002-a', '--select', 'produce/invalid-acks', '--out', 'out/bug'],
      verify,
    ],
    showsCpu: true,
  },
  start: {
    title: '`npm start`',
    argv: ['npm', 'start'],
    milestone: { title: '`npm start`, until the eight core rows', text: '✓ Compaction' },
  },
  test: { title: '`npm test`', argv: ['npm', 'test'] },
  starter: {
    title: '`--quick` on the starter',
    argv: [...ktck, 'run', '--subject', 'out/starter/ktck.subject.yaml', '--quick'],
    preparation: [
      [
        'sh',
        '-c',
        'mkdir -p out/starter && cd out/starter && "$0" ../../cli/ktck.ts init cluster',
        process.execPath,
      ],
    ],
    isRun: true,
  },
  ci: { title: '`.ci/run`', argv: ['bash', '.ci/run'] },
};

/** Returns the two runs on the subject of this file. */
function runsOn(file: string): [name: string, Work][] {
  const subject = basename(dirname(resolve(file)));
  // Each clone tests its own version of a subject of the project.
  const inClone = relative(root, file);
  const path = inClone.startsWith('..') ? resolve(file) : inClone;
  const run = { argv: [...ktck, 'run', '--subject', path], isRun: true };
  return [
    [`quick/${subject}`, { ...run, title: `\`--quick\` on ${subject}`, argv: [...run.argv, '--quick'] }],
    [`run/${subject}`, { ...run, title: `a whole run on ${subject}` }],
  ];
}

const works: Readonly<Record<string, Work>> = {
  ...commands,
  ...Object.fromEntries(flags.subject.flatMap(runsOn)),
};
/** These take minutes, and run only if `--only` names them. */
const slowWorks = ['ci', 'starter'];
const kindOf = (name: string): string => name.split('/')[0]!;

const [commit] = positionals;
const turns = Number(flags.turns);
const kinds = [...new Set(Object.keys(works).map(kindOf))];
const names = Object.keys(works).filter(
  (name) => flags.only?.includes(kindOf(name)) ?? !slowWorks.includes(name),
);
if (commit === undefined || positionals.length > 1) refuse(help, 'Name one commit.');
if (!Number.isInteger(turns) || turns < 1) refuse(help, '--turns takes a whole number above 0.');
for (const file of flags.subject) if (!existsSync(file)) refuse(help, `There is no file ${file}.`);
if (flags.only?.some((kind) => !kinds.includes(kind))) refuse(help, `--only takes ${kinds.join(', ')}.`);

function cloneOf(revision: string, cwd: string): string {
  execFileSync('git', ['clone', '--quiet', root, cwd]);
  execFileSync('git', ['checkout', '--quiet', revision, '--'], { cwd });
  return cwd;
}

/** Runs the work, and returns its figures by the titles of their rows. The output is kept beside `out`. */
async function figuresOf(work: Work, cwd: string, out: string): Promise<Record<string, number>> {
  const { title, argv, isRun, without = [], milestone, showsCpu } = work;
  for (const folder of without) rmSync(join(cwd, folder), { recursive: true, force: true });
  const args = isRun ? ['--import', costCounter, ...argv.slice(1), '--out', out] : argv.slice(1);
  const env = { ...process.env, KTCK_COST_FILE: `${out}.cost.json` };

  const [beganMs, cpuBeforeMs] = [performance.now(), ownUsage().cpuMs];
  const elapsed = (): number => (performance.now() - beganMs) / 1000;
  const child = spawn(argv[0]!, args, { cwd, env, stdio: ['ignore', 'pipe', 'pipe'] });
  const log = `${out}.log`;
  for (const stream of [child.stdout, child.stderr])
    stream.on('data', (bytes: Buffer) => appendFileSync(log, bytes));
  let reached = Number.NaN;
  child.stdout.on('data', (bytes: Buffer) => {
    if (milestone && Number.isNaN(reached) && bytes.includes(milestone.text)) reached = elapsed();
  });
  const [status] = await once(child, 'close');
  process.stderr.write(`  ${basename(cwd)}: ${elapsed().toFixed(2)} s, exit code ${status}\n`);
  if (!(isRun ? [0, 1, 2] : [0]).includes(status))
    throw new Error(`${title} failed. Its output is in ${log}.`);

  const cpuSeconds = (ownUsage().cpuMs - cpuBeforeMs) / 1000;
  if (showsCpu) return { [title]: elapsed(), '… its CPU time': cpuSeconds };
  if (!isRun) return { [title]: elapsed(), ...(milestone && { [milestone.title]: reached }) };
  const cost: RunnerCost = JSON.parse(readFileSync(env.KTCK_COST_FILE, 'utf8'));
  return {
    [title]: elapsed(),
    '… its CPU time, with the nodes': cpuSeconds,
    '… the CPU time of the runner': cost.cpuSeconds,
    '… its requests': cost.requests,
    '… its connections': cost.connections,
  };
}

async function measureRows(name: string, clones: readonly string[]): Promise<string[][]> {
  const work = works[name]!;
  const outputs = join(root, 'out/waiting', name);
  rmSync(outputs, { recursive: true, force: true });
  mkdirSync(outputs, { recursive: true });
  if (!work.without)
    for (const cwd of clones) execFileSync(process.execPath, ['scripts/launch.cjs', '--version'], { cwd });
  for (const cwd of clones)
    for (const [command, ...args] of work.preparation ?? [])
      spawnSync(command!, args, { cwd, stdio: 'ignore' });

  const figures = clones.map((): Record<string, number>[] => []);
  for (let turn = 1; turn <= turns; turn++) {
    process.stderr.write(`${work.title}: turn ${turn} of ${turns}\n`);
    for (const [at, cwd] of clones.entries())
      figures[at]!.push(await figuresOf(work, cwd, join(outputs, `${basename(cwd)}-${turn}`)));
  }

  const shown = (figure: number): string => (figure < 1_000 ? figure.toFixed(2) : figure.toFixed(0));
  return Object.keys(figures[0]![0]!).map((title) => {
    const [before, now] = figures.map((own) => median(own.map((each) => each[title]!))) as [number, number];
    return [title, String(turns), shown(before), shown(now), (now / before).toFixed(2)];
  });
}

const { path, remove } = temporaryDirectory('ktck-waiting-');
const clones = [cloneOf(commit, join(path, 'before')), cloneOf('HEAD', join(path, 'now'))];
const rows: string[][] = [];
for (const name of names) rows.push(...(await measureRows(name, clones)));
await remove();
const text = `Each command is timed from the start to the end of its process, in fresh clones of two commits that take turns. The figures are medians, and the times are in seconds. The connections include the polls of starting nodes, and those of the proxies between nodes.

${table(['work', 'turns', `commit ${commit}`, 'the commit below', 'ratio'], rows)}`;
publish('waiting', [{ title: 'Everyday commands', text, isPartial: true }], flags.write);
