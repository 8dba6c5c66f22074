/**
 * `npm run bench -- dump`: `ktck dump` beside Apache Kafka's DumpLogSegments, on the same segment.
 *
 * Shape   the programs take turns. Each is timed as a whole process, and its output is discarded.
 * Units   seconds.
 */
import { spawnSync } from 'node:child_process';
import { closeSync, openSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ownUsage } from '../cli/run/own-load.ts';
import { buildBatch } from '../conformance/wire/batch.ts';
import { temporaryDirectory } from '../reference/hosts/node/launch/temporary-directory.ts';
import { javaTools } from '../tests/group-clients/clients.ts';
import { flagsOf, refuse, toggle } from '../tools/flags.ts';
import { median } from './lib/measure.ts';
import { publish } from './lib/page.ts';
import { table } from './lib/report.ts';

const help = `Times ktck dump and Apache Kafka's DumpLogSegments on one segment. It needs Java and Maven.

  npm run bench -- dump                    a segment of 100 MB
  npm run bench -- dump --megabytes 1000   another size, up to 2000
  npm run bench -- dump --write            puts the result into docs/generated/bench.md
`;
const { values: flags } = flagsOf(help, {
  options: { megabytes: { type: 'string', default: '100' }, write: toggle },
});
const megabytes = Number(flags.megabytes);
if (!(megabytes >= 1 && megabytes <= 2000)) refuse(help, '--megabytes takes a number from 1 to 2000.');

const turns = 3;
const recordsPerBatch = 128;

/** Writes batches of records with values of 100 bytes, and returns the log end offset. */
function writeSegment(path: string): bigint {
  const records = Array.from({ length: recordsPerBatch }, (_, at) => ({
    key: Buffer.from(`key-${at}`),
    value: Buffer.from(`value ${at} `.padEnd(100, 'abcdefghij')),
  }));
  const batch = Buffer.from(buildBatch({ records }));
  const file = openSync(path, 'w');
  let offset = 0n;
  for (let sizeBytes = 0; sizeBytes < megabytes * 1e6; sizeBytes += batch.length) {
    batch.writeBigInt64BE(offset); // The checksum does not cover the offset.
    writeFileSync(file, batch);
    offset += BigInt(recordsPerBatch);
  }
  closeSync(file);
  return offset;
}

/** Runs a program, and returns its real time and its CPU time. */
function secondsOf([command, ...args]: readonly string[]): number[] {
  const [beganMs, cpuBeforeMs] = [performance.now(), ownUsage().cpuMs];
  const { status, stderr } = spawnSync(command!, args, { stdio: ['ignore', 'ignore', 'pipe'] });
  if (status !== 0) throw new Error(`${command} failed: ${stderr}`);
  return [(performance.now() - beganMs) / 1000, (ownUsage().cpuMs - cpuBeforeMs) / 1000];
}

const { path, remove } = temporaryDirectory('ktck-dump-');
const segment = join(path, '00000000000000000000.log');
const endOffset = writeSegment(segment);
const ktck = [process.execPath, join(import.meta.dirname, '../cli/ktck.ts'), 'dump', segment];
const apache = ['java', '-cp', javaTools(), 'org.apache.kafka.tools.DumpLogSegments', '--files', segment];
const forms = [
  { title: 'all records', ours: [], theirs: ['--print-data-log'] },
  { title: 'only the batches', ours: ['--no-records'], theirs: [] },
  { title: 'the last two records', ours: ['--offset', `${endOffset - 2n}..`], theirs: [] },
];

const rows = forms.map(({ title, ours, theirs }) => {
  process.stderr.write(`${title} …\n`);
  const times = Array.from({ length: turns }, () => [
    ...secondsOf([...apache, ...theirs]),
    ...secondsOf([...ktck, ...ours]),
  ]);
  return [title, ...times[0]!.map((_, column) => median(times.map((turn) => turn[column]!)).toFixed(2))];
});
await remove();

const text = `\`ktck dump\` and DumpLogSegments of Apache Kafka 4.3.1 print a segment of ${megabytes} MB, whose batches have ${recordsPerBatch} records of 100 bytes. DumpLogSegments cannot select offsets, so in the last row it prints all batches without their records. The figures are medians of ${turns} turns, in seconds.

${table(['output', 'DumpLogSegments', 'its CPU time', 'ktck dump', 'its CPU time'], rows)}`;
publish('dump', [{ title: 'Dumping a segment', text }], flags.write);
