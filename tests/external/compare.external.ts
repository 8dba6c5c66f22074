/**
 * Apache Kafka and the reference broker must answer generated requests alike, apart from the rows of
 * `reference-differences.ts`.
 *
 * Errors  the exit code of `ktck compare`.
 */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { newestRelease } from '../../spec/protocol/releases.ts';

const words = `compare apache-kafka@${newestRelease} --seed 1 --sequences 1`;
const { status, stdout, stderr } = spawnSync(process.execPath, ['cli/ktck.ts', ...words.split(' ')], {
  cwd: join(import.meta.dirname, '../..'),
  encoding: 'utf8',
});
process.stderr.write(`${stderr}${stdout}`);
process.exitCode = status ?? 1;
