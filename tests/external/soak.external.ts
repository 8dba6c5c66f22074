/**
 * Kills and cuts off brokers under load: the reference as long as `ktck soak --kills 20 --records 100000`,
 * Apache Kafka 4.3.1 shorter.
 *
 * Shape   part of `npm run test:external`: the last line on standard error is the verdict. Exit 0 nothing is
 *         lost, 1 something is, 69 a tool is missing.
 */

import { exitCodes } from '../../cli/exit.ts';
import { withSubject } from '../../cli/subjects/own-subject.ts';
import { SubjectUnavailable } from '../../conformance/driver/subject/operations.ts';
import { soak } from '../../conformance/soak/soak.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';

const runs = [
  { address: 'reference-process', kills: 20, records: 100_000 },
  { address: `apache-kafka@${newestRelease}`, kills: 6, records: 20_000 },
];
const seed = Date.now() % 1_000_000;
const say = (line: string): void => void process.stderr.write(`${line}\n`);
let failed = 0;
let acknowledged = 0;

try {
  for (const { address, kills, records } of runs) {
    await withSubject({ address, seed, progress: say }, async (subject, release) => {
      const result = await soak(subject, { brokers: 3, kills, records, seed, release, progress: say });
      acknowledged += result.acknowledged;
      if (result.problems.length === 0 && result.undecided === undefined) return;
      failed++;
      for (const problem of [...result.problems, result.undecided ?? []].flat()) say(problem);
      say(`Repeat it: npm run ktck -- soak ${address} --kills ${kills} --records ${records} --seed ${seed}`);
    });
  }
  say(`${acknowledged} records acknowledged, ${failed} of ${runs.length} soaks failed`);
  process.exitCode = failed === 0 ? 0 : 1;
} catch (error) {
  if (!(error instanceof SubjectUnavailable)) throw error;
  say(error.message);
  process.exitCode = exitCodes.unavailable;
}
