/**
 * Cuts the power or lets the disk fail at every call that the logs of a node make, and checks that flushed
 * records are still there.
 *
 *     node tests/crash/crash-points.ts --histories 4000 --seed 1
 *
 * Shape   all histories of up to `--length` steps are cut at every call of their last step, and `--histories`
 *         random long ones at every call. `--workers` threads share the work.
 * Units   a point is one image of the disk after a power failure. It is recovered, compared, and recovered
 *         again.
 * Errors  exit code 1 at the first lost or wrong record; the message names the history, the call and the
 *         seed.
 */

import { Worker } from 'node:worker_threads';
import { flagsOf, wholeNumber } from '../../tools/flags.ts';
import { STEPS } from './history.ts';
import type { Counts, Share } from './share.ts';

const usage = `Cuts the power, or lets the disk fail, at every call that a node's logs make.

  npm run crash-points                        a million points: two moves, all short histories and 4,000 random long ones (a quarter of an hour)
  npm run crash-points -- --histories 40      fewer long ones
  npm run crash-points -- --seed 7            the seed of the long histories
  npm run crash-points -- --length 3          every history of up to three steps, instead of four
  npm run crash-points -- --fault-length 2    disk faults in every history of up to two steps, instead of three
  npm run crash-points -- --workers 4         threads, instead of two
  npm run crash-points -- --tiered 20         only so many histories of a broker with tiered storage, each with the next seed
  npm run crash-points -- --moves 20          only so many moves between log directories, each with the next seed; it also kills the node
  npm run crash-points -- --write             also prints the number of points in each kind of step, as Markdown
`;

/** The options. */
export type Campaign = Omit<Share, 'worker'>;

/** Distributes the work and adds the counts of the workers. */
export async function campaign(asked: Campaign, tell: (line: string) => void): Promise<Counts> {
  const lived = new Map<number, number>();
  const shares = Array.from({ length: asked.workers }, (_, worker) =>
    inThread({ ...asked, worker }, (histories) => {
      lived.set(worker, histories);
      tell(`${[...lived.values()].reduce((sum, one) => sum + one, 0)} histories`);
    }),
  );
  const counts: Counts = { short: new Map(), long: new Map(), faults: new Map() };
  for (const done of await Promise.all(shares)) {
    add(counts.short, done.short);
    add(counts.long, done.long);
    add(counts.faults, done.faults);
  }
  return counts;
}

function inThread(share: Share, tell: (histories: number) => void): Promise<Counts> {
  const worker = new Worker(new URL('./share.ts', import.meta.url), { workerData: share });
  return new Promise((resolve, reject) => {
    worker.on('message', (message: { histories: number } | { counts: Counts }) => {
      if ('counts' in message) resolve(message.counts);
      else tell(message.histories);
    });
    worker.on('error', reject);
  });
}

function add<Key>(into: Map<Key, number>, more: ReadonlyMap<Key, number>): void {
  for (const [key, count] of more) into.set(key, (into.get(key) ?? 0) + count);
}

const total = (counts: ReadonlyMap<unknown, number>): number =>
  [...counts.values()].reduce((sum, one) => sum + one, 0);

/** The total number of points. */
export const pointsOf = ({ short, long }: Counts): number => total(short) + total(long);

/** The result in Markdown. */
function page(asked: Campaign, counts: Counts): string {
  const number = (value: number | undefined): string => (value ?? 0).toLocaleString('en-US');
  const rows = STEPS.map(
    (step) => `| ${step} | ${number(counts.short.get(step))} | ${number(counts.long.get(step))} |`,
  );
  const faults = [...counts.faults].map(([code, count]) => `| ${code} | ${number(count)} |`);
  return `${[
    '# Crash points',
    '',
    `A power failure is simulated at every call that changes the disk: in every history of up to ${asked.length} steps, and in`,
    `${number(asked.histories)} long histories of seed ${asked.seed}. At each point any prefix of the directory changes and any set of 512-byte`,
    'sectors since the last sync may have reached the disk. After the next start every record that was flushed was there, once and in',
    'order; nothing was there that was never appended; indexes agreed with the log; producers were remembered; and a second start',
    'changed nothing. At every fourth point the power was cut again right after the first start.',
    '',
    `**${number(pointsOf(counts))} points, no violation.**`,
    '',
    '| in the step | points of short histories | points of long histories |',
    '|---|---:|---:|',
    ...rows,
    '',
    `A disk fault at every call of the last step, in every history of up to ${asked.faultLength} steps, once and permanently: a`,
    'directory that went offline accepted no record afterwards, and every flushed record was there after the next start.',
    '',
    '| fault | calls |',
    '|---|---:|',
    ...faults,
    '',
    `Repeat: \`node tests/crash/crash-points.ts --length ${asked.length} --fault-length ${asked.faultLength} --histories ${asked.histories} --seed ${asked.seed}\``,
  ].join('\n')}\n`;
}

async function tieredCampaign(firstSeed: number, histories: number): Promise<void> {
  const { tryTieredHistory } = await import('./tiered-points.ts');
  for (let seed = firstSeed; seed < firstSeed + histories; seed++)
    process.stdout.write(`Seed ${seed}: ${tryTieredHistory(seed)} points, no violation\n`);
}

async function moveCampaign(firstSeed: number, histories: number): Promise<void> {
  const { tryMove } = await import('./move-points.ts');
  for (let seed = firstSeed; seed < firstSeed + histories; seed++)
    process.stdout.write(`Move with seed ${seed}: ${tryMove(seed)} points, no violation\n`);
}

async function main(): Promise<void> {
  const text = { type: 'string' } as const;
  const options = {
    histories: text,
    seed: text,
    length: text,
    'fault-length': text,
    workers: text,
    tiered: text,
    moves: text,
  } as const;
  const { values } = flagsOf(usage, { options: { ...options, write: { type: 'boolean' } } });
  const number = (flag: keyof typeof options, unlessTold: string, least = 0): number =>
    wholeNumber(usage, flag, values[flag] ?? unlessTold, least);
  if (values.tiered !== undefined) {
    await tieredCampaign(number('seed', '1'), number('tiered', '', 1));
    return;
  }
  await moveCampaign(number('seed', '1'), number('moves', '2', 1));
  if (values.moves !== undefined) return;

  const asked: Campaign = {
    histories: number('histories', '4000'),
    seed: number('seed', '1'),
    length: number('length', '4'),
    faultLength: number('fault-length', '3'),
    workers: number('workers', '2', 1),
  };
  const began = process.cpuUsage();
  const counts = await campaign(asked, (line) => process.stderr.write(`\r${line} `));
  const { user, system } = process.cpuUsage(began);
  const perSecond = Math.round(pointsOf(counts) / ((user + system) / 1e6));
  const faults = total(counts.faults);
  process.stdout.write(`\n${pointsOf(counts)} points, ${faults} faults, ${perSecond} points a CPU-second\n`);
  if (values.write === true) process.stdout.write(`\n${page(asked, counts)}`);
}

if (import.meta.main) await main();
