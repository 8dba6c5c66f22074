/**
 * How fast a node loads a snapshot of the metadata: the reference beside Apache Kafka's own classes on the
 * same file.
 *
 * Shape   each side loads the file again and again in a process of its own, in turns.
 * Units   records per second, from the file to the image in memory.
 * Errors  `SubjectUnavailable` if Java or Maven is missing.
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { resolveToolchain } from '../../adapters/apache-kafka/toolchain.ts';
import { SubjectUnavailable } from '../../conformance/driver/subject/subject.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';
import { median } from '../lib/measure.ts';
import { snapshotId, writeSnapshot } from './snapshot-files.ts';

/** How often one process loads one file. The first half is not counted. */
export const loads = 20;

/** Seconds of one load. */
type Side = (directory: string) => number;

export interface LoadSpeeds {
  readonly partitions: number;
  readonly records: number;
  /** Records per second. */
  readonly apache: number;
  readonly reference: number;
}

function measured(program: string, args: readonly string[]): number {
  const ran = spawnSync(program, args, { encoding: 'utf8' });
  const line = ran.stdout.trim().split('\n').at(-1);
  if (ran.status !== 0 || !line?.startsWith('{')) throw new Error(ran.stderr.slice(-600));
  return (JSON.parse(line) as { seconds: number }).seconds;
}

const reference: Side = (directory) => {
  const program = join(import.meta.dirname, 'snapshot-files.ts');
  return measured(process.execPath, ['--expose-gc', program, 'load', directory, String(loads)]);
};

function apacheSide(folder: string, say: (line: string) => void): Side {
  const { java, classPath } = resolveToolchain(newestRelease, say);
  const classes = join(folder, 'classes');
  const javac = process.env.JAVA_HOME ? join(process.env.JAVA_HOME, 'bin/javac') : 'javac';
  const source = join(import.meta.dirname, 'ApacheMetadata.java');
  const compiled = spawnSync(javac, ['-nowarn', '-cp', classPath, '-d', classes, source], {
    encoding: 'utf8',
  });
  if (compiled.error) throw new SubjectUnavailable('The metadata classes need a JDK with javac 17 or newer.');
  if (compiled.status !== 0) throw new Error(compiled.stderr);
  const jvm = ['-Xmx1g', '-cp', `${classes}${delimiter}${classPath}`, 'ApacheMetadata'];
  const { endOffset, epoch } = snapshotId;
  return (directory) => measured(java, [...jvm, directory, String(endOffset), String(epoch), String(loads)]);
}

export function measureLoads(
  sizes: readonly number[],
  rounds: number,
  say: (line: string) => void,
): LoadSpeeds[] {
  const folder = mkdtempSync(join(tmpdir(), 'ktck-metadata-'));
  try {
    const apache = apacheSide(folder, say);
    return sizes.map((partitions) => {
      const directory = join(folder, String(partitions));
      const records = writeSnapshot(directory, snapshotId, partitions);
      const [theirs, ours]: [number[], number[]] = [[], []];
      for (let round = 0; round < rounds; round += 1) {
        theirs.push(records / apache(directory));
        ours.push(records / reference(directory));
      }
      return { partitions, records, apache: median(theirs), reference: median(ours) };
    });
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
