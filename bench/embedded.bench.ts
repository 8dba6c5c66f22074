/**
 * `npm run bench -- embedded [--write]`: how long `startCluster()` takes until a client can connect.
 *
 * Shape   each first start has a process of its own; the others follow in the same process, as in a suite of
 *         tests.
 * Units   milliseconds of the clock, and of the processor, which other load on the machine changes less.
 * Errors  exit code 64 for invalid flags.
 */
import { spawnSync } from 'node:child_process';
import { startCluster } from '../index.ts';
import { flagsOf, toggle } from '../tools/flags.ts';
import { median } from './lib/measure.ts';
import { publish } from './lib/page.ts';

const help = `npm run bench -- embedded [--write]
The time of startCluster().
  --write   renews its sections of docs/generated/bench.md`;
const { values: flags } = flagsOf(help, { options: { write: toggle, starts: { type: 'string' } } });

const processes = 7;
const startsEach = 20;

interface Start {
  readonly ms: number;
  readonly cpuMs: number;
}

/** The times of starts one after the other. */
async function starts(count: number): Promise<Start[]> {
  const times: Start[] = [];
  for (let i = 0; i < count; i++) {
    const began = performance.now();
    const usage = process.cpuUsage();
    const cluster = await startCluster();
    const { user, system } = process.cpuUsage(usage);
    times.push({ ms: performance.now() - began, cpuMs: (user + system) / 1_000 });
    await cluster.stop();
  }
  return times;
}

function inAnotherProcess(): Start[] {
  const args = [import.meta.filename, '--starts', String(startsEach)];
  const { stdout } = spawnSync(process.execPath, args, { encoding: 'utf8' });
  return JSON.parse(stdout) as Start[];
}

if (flags.starts !== undefined) process.stdout.write(JSON.stringify(await starts(Number(flags.starts))));
else {
  const runs = Array.from({ length: processes }, inAnotherProcess);
  const spread = (times: readonly number[]): string =>
    `${median(times).toFixed(0)} (${Math.min(...times).toFixed(0)}–${Math.max(...times).toFixed(0)})`;
  const row = (name: string, all: readonly Start[]): string =>
    `| ${name} | ${spread(all.map(({ ms }) => ms))} | ${spread(all.map(({ cpuMs }) => cpuMs))} |`;
  const text = [
    '`startCluster()` is timed until clients can connect. The table shows medians and ranges.',
    '',
    '| start | ms | CPU ms |',
    '|---|---|---|',
    row(
      `the first in a process (${processes} processes)`,
      runs.map(([first]) => first!),
    ),
    row(
      'each further one',
      runs.flatMap((times) => times.slice(1)),
    ),
    '',
  ].join('\n');
  publish('embedded', [{ title: 'Start of the embedded broker', text }], flags.write);
}
