/** `npm start`: tests the reference broker in the simulator, with a thread for each processor, then its mechanisms as a library, and runs short forms of the storage campaigns. */

import { once } from 'node:events';
import { existsSync, rmSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import { exitCodeOfError, sentenceOf } from '../cli/exit.ts';
import { readEvidence, readReport } from '../cli/io/read-report.ts';
import { endingText } from '../cli/run/run-ending.ts';
import { reportPath, writeReport } from '../cli/run/run-report.ts';
import { merged } from '../conformance/reports/merge/merge.ts';
import { Progress, paint, standardScreen } from '../conformance/reports/terminal.ts';
import { withCompileCache } from './compile-cache.ts';
import { flagsOf } from './flags.ts';
import type { ShardNews, ShardOrder } from './start-shard.ts';

const help = `Tests the reference broker, then its storage and its single mechanisms with quick runs of the longer campaigns.

  npm start
  npm start -- --verbose            prints each test, and the checks that a quick run skips
  npm run ktck -- run --help        how to test any other broker
`;
const { verbose } = flagsOf(help, { options: { verbose: { type: 'boolean' } } }).values;

const screen = standardScreen('stdout');
const interruption = new AbortController();
process.once('SIGINT', () => interruption.abort());
screen.write('Testing the reference broker (KRaft and ZooKeeper mode, quick run)\n');

/** Each thread loads and compiles the same code, so more of them gain little. */
const count = Math.min(availableParallelism(), 4);
const out = reportPath({ address: 'builtin:reference' });
const orders = Array.from(
  { length: count },
  (_, at): ShardOrder => ({ shard: { index: at + 1, count }, out: join(out, `shard-${at + 1}`) }),
);
const progress = new Progress(standardScreen(), { verbose });

async function runShard(order: ShardOrder): Promise<void> {
  const worker = new Worker(new URL('start-shard.ts', import.meta.url), {
    workerData: order,
    env: withCompileCache(),
    resourceLimits: { maxYoungGenerationSizeMb: 192 },
  });
  interruption.signal.addEventListener('abort', () => worker.postMessage('interrupted'));
  worker.on('message', (news: ShardNews) => {
    if ('planned' in news) progress.tally.plan(...news.planned);
    else if ('started' in news) progress.started(news.started);
    else if ('ended' in news) progress.tally.ended(news.ended);
    else if ('judged' in news) progress.judged(news.judged);
    else progress.note(news.note);
  });
  await once(worker, 'exit');
}

/** The folder of a shard stays if it has a saved scenario, whose path was printed. */
function joinShards(): ReturnType<typeof writeReport> {
  const parts = orders.map(({ out: path }) => ({ path, report: readReport(path) }));
  const frames = new Map(parts.flatMap(({ path, report }) => [...readEvidence(path, report)]));
  for (const { path } of parts) if (!existsSync(join(path, 'scenarios'))) rmSync(path, { recursive: true });
  return writeReport(out, merged(parts), { frames, strict: false });
}

/** Runs the short forms; returns what is wrong. */
async function failuresOfShortForms(): Promise<string[]> {
  const failures: string[] = [];
  for (const { title, run } of (await import('./short-forms.ts')).shortForms) {
    if (interruption.signal.aborted) break;
    await run().then(
      (sentence) => progress.detail(`passed ${title}: ${sentence}`),
      (error: Error) => failures.push(`${title}: ${error.message}`),
    );
  }
  return failures;
}

try {
  const [failures] = await Promise.all([failuresOfShortForms(), ...orders.map(runShard)]);
  progress.end();
  const outcome = joinShards();
  if (interruption.signal.aborted) process.exit(outcome.exitCode);
  const moreRows =
    failures.map((failure) => `  ${paint(screen, 'red', '✗')} ${failure}\n`).join('') ||
    `  ${paint(screen, 'green', '✓')} Data directories, power cuts, and the mechanisms as libraries\n`;
  const exitCode = failures.length > 0 ? 1 : outcome.exitCode;
  const summary = { ...outcome.summary, exitCode };
  screen.write(endingText({ ...outcome, summary }, screen, { moreRows, verbose }));
  process.exitCode = exitCode;
} catch (error) {
  progress.note(sentenceOf(error));
  process.exit(exitCodeOfError(error));
}
