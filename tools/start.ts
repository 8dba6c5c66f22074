/** `npm start`: tests the reference broker in the simulator and runs short forms of the storage campaigns. */

import { exitCodeOfError, sentenceOf } from '../cli/exit.ts';
import { runSubject } from '../cli/run/run-subject.ts';
import { mechanismTable, Progress, standardScreen, summaryLine } from '../conformance/reports/terminal.ts';
import { flagsOf } from './flags.ts';
import { shortForms } from './short-forms.ts';

const help = `Tests the reference broker, then its storage with short forms of the longer campaigns.

  npm start
  npm run ktck -- run --help        how to test any other broker
`;
flagsOf(help, { options: {} });

const screen = standardScreen();
const interruption = new AbortController();
process.once('SIGINT', () => interruption.abort());
screen.write(
  'Testing the reference broker against the specification, in KRaft and ZooKeeper mode and with old formats …\n',
);

/** Runs the short forms; returns whether one failed. */
async function storage(): Promise<boolean> {
  let broken = false;
  screen.write('\nStorage, short forms (in full: npm run crash-points, exchange, crash-images):\n');
  for (const { title, run } of shortForms) {
    const began = performance.now();
    const [mark, result] = await run().then(
      (sentence) => ['✓', sentence] as const,
      (error: Error) => ['✗', error.message] as const,
    );
    broken ||= mark === '✗';
    screen.write(`  ${mark} ${title}: ${result} (${((performance.now() - began) / 1_000).toFixed(1)} s)\n`);
  }
  screen.write('\n');
  return broken;
}

try {
  const outcome = await runSubject({
    address: 'builtin:reference',
    selection: { select: [], skip: [], reqs: [], levels: [] },
    progress: new Progress(screen),
    signal: interruption.signal,
    argv: ['run', 'builtin:reference'],
  });
  if (interruption.signal.aborted) process.exit(outcome.exitCode);
  const { folder, summary } = outcome;
  screen.write(`\n${mechanismTable(summary, screen)}\n`);
  const broken = await storage();
  screen.write(
    `Reports: ${folder}/report.html (open it in a browser), ${folder}/report.json, ${folder}/events.ndjson\n`,
  );
  screen.write('Next, test your own broker: npm run ktck -- run --help\n');
  screen.write(`${summaryLine(summary, `${folder}/report.html`)}\n`);
  process.exitCode = broken ? 1 : outcome.exitCode;
} catch (error) {
  screen.write(`${sentenceOf(error)}\n`);
  process.exitCode = exitCodeOfError(error);
}
