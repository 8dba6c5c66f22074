/**
 * Runs `ktck soak` on clusters that are connected only by a subject file: the example and Apache Kafka must
 * pass, and the example must lose records when its leaders acknowledge before they replicate.
 *
 * Shape   An argument selects the runs whose name has it.
 * Errors  exit 1 if a soak ends otherwise, 69 if a cluster cannot be started.
 */

import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { exitCodes } from '../../cli/exit.ts';
import { readMutants } from '../../conformance/mutants/source/catalogue.ts';
import { say } from '../support/external-session.ts';
import { mutantEnvironment } from '../support/mutant-processes.ts';

const sound = { status: 0, shows: /Acknowledged records survived/, env: {} };
const runs = [
  { name: 'the example', folder: 'examples/cluster', ...sound },
  {
    name: 'acknowledging before replication',
    folder: 'examples/cluster',
    status: 1,
    shows: /records were LOST/,
    env: mutantEnvironment(readMutants().find(({ id }) => id === 'GUA-016-a')!),
  },
  { name: 'Apache Kafka', folder: 'tests/products/apache-kafka-cluster', ...sound },
].filter(({ name }) => name.includes(process.argv[2] ?? ''));

let failed = 0;
for (const { name, folder, status, shows, env } of runs) {
  const words = [
    'cli/ktck.ts',
    'soak',
    '--subject',
    `${folder}/ktck.subject.yaml`,
    '--rounds',
    '10',
    '--kills',
    '4',
  ];
  const options = { cwd: join(import.meta.dirname, '../..'), env: { ...process.env, ...env } };
  const ended = spawnSync(process.execPath, words, { ...options, encoding: 'utf8' });
  say(`${name}:\n${ended.stdout}${ended.stderr}`.trimEnd());
  if (ended.status === exitCodes.unavailable && failed === 0) process.exit(exitCodes.unavailable);
  if (ended.status !== status || !shows.test(ended.stdout)) failed++;
}
say(`${runs.length - failed} of ${runs.length} soaks ended as they should`);
process.exitCode = failed === 0 && runs.length > 0 ? 0 : 1;
