/**
 * `npm start`: tests the reference broker in the simulator, with a thread for each processor, and runs short
 * forms of the campaigns.
 */

import { on } from 'node:events';
import { availableParallelism } from 'node:os';
import { Worker } from 'node:worker_threads';
import { exitCodeOfError, sentenceOf } from '../cli/exit.ts';
import { Progress } from '../conformance/reports/progress.ts';
import { standardScreen } from '../conformance/reports/terminal.ts';
import { defaultFolder } from '../conformance/runner/command-line.ts';
import { outlineSuite } from '../conformance/runner/suite.ts';
import { withCompileCache } from './compile-cache.ts';
import { flagsOf, toggle } from './flags.ts';
import tests from './start/generated/tests.json' with { type: 'json' };
import { address, type Job } from './start/jobs.ts';
import { StartReport } from './start/start-report.ts';

const help = `Tests the reference broker: for each requirement, one test that its mutant fails. npm run update chooses these
tests, which cover both modes and the old message formats.
It also tests the storage and the single mechanisms, with short versions of the longer campaigns.

  npm start
  npm start -- --all                also runs all other cases, and more power cuts; a long case takes the first value
                                    of each parameter, a quarter of the states, or two faults of a history
  npm start -- --verbose            prints each test, and the checks that it skips
  npm run ktck -- run --help        how to test any other broker
`;
const { all, verbose } = flagsOf(help, { options: { all: toggle, verbose: { type: 'boolean' } } }).values;

const screen = standardScreen('stdout');
const progress = new Progress(standardScreen(), { verbose, isOnlyLive: true });
const extent = all ? 'all cases, the long ones in part' : 'one test for each requirement';
screen.write(`Testing the reference broker (KRaft and ZooKeeper mode; ${extent})\n\n`);

/** Each thread loads and compiles the same code, so more of them gain little. */
const threads = Math.min(availableParallelism(), 4);

/** Takes jobs until the queue is empty. */
async function runThread(queue: Job[], report: StartReport): Promise<void> {
  const worker = new Worker(new URL('start/thread.ts', import.meta.url), {
    workerData: { hasAllCases: all },
    env: withCompileCache(),
    resourceLimits: { maxYoungGenerationSizeMb: 192 },
  });
  for (let job = queue.shift(); job !== undefined; job = queue.shift()) {
    worker.postMessage(job);
    for await (const [news] of on(worker, 'message')) {
      if (news === 'done') break;
      report.take(news);
    }
    report.done(job);
  }
  await worker.terminate();
}

try {
  const report = new StartReport({
    npmStart: { tests, hasAllCases: all },
    suite: await outlineSuite(),
    out: defaultFolder(address),
    screen,
    progress,
    verbose,
  });
  const queue = [...report.jobs];
  // Jobs are short, so those under way may finish.
  process.once('SIGINT', () => queue.splice(0));
  await Promise.all(Array.from({ length: threads }, () => runThread(queue, report)));
  process.exitCode = report.finish();
} catch (error) {
  progress.note(sentenceOf(error));
  process.exit(exitCodeOfError(error));
}
