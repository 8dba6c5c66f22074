/**
 * Finding a random remote segment of one partition, by offset and by time, in the classes of both brokers.
 *
 * Units   nanoseconds of CPU time for one lookup, in the best of five rounds.
 * Errors  a segment that is not found ends the benchmark.
 */
import { execFileSync } from 'node:child_process';
import { delimiter, join } from 'node:path';
import { resolveToolchain } from '../../adapters/apache-kafka/toolchain.ts';
import { runTool } from '../../cli/real-clients/tool-cache.ts';
import { leaderEpoch, offset } from '../../reference/core/base/ids.ts';
import { RemoteSegments } from '../../reference/storage/tiered/remote-segments.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';

export interface LookupCost {
  readonly offset: number;
  readonly time: number;
}

const MAIN_CLASS = 'org.apache.kafka.server.log.remote.metadata.storage.ApacheLookups';
const RECORDS = 1_000;
const ROUNDS = 5;
const ROUND_MS = 200;
const EPOCH = leaderEpoch(0);

/** The program is compiled into `folder`. */
export function apacheLookups(counts: readonly number[], folder: string): LookupCost[] {
  const { java, classPath } = resolveToolchain(
    newestRelease,
    (line) => void process.stderr.write(`${line}\n`),
  );
  const javac = process.env.JAVA_HOME ? join(process.env.JAVA_HOME, 'bin/javac') : 'javac';
  const source = join(import.meta.dirname, 'ApacheLookups.java');
  runTool(javac, ['-proc:none', '-nowarn', '-cp', classPath, '-d', folder, source], folder);
  const args = ['-Xmx1g', '-cp', classPath + delimiter + folder, MAIN_CLASS, ...counts.map(String)];
  const printed = execFileSync(java, args, { encoding: 'utf8', stdio: 'pipe' });
  return [...printed.matchAll(/^([\d.E]+) ([\d.E]+)$/gm)].map(([, byOffset, byTime]) => ({
    offset: Number(byOffset),
    time: Number(byTime),
  }));
}

export function referenceLookups(count: number): LookupCost {
  const segments = filled(count);
  const byTime = (at: number): boolean => {
    const [first] = segments.finished(offset(0), at);
    return first?.maxTimestampMs === at;
  };
  return {
    offset: nanoseconds(count, (at) => segments.find(EPOCH, offset(at * RECORDS + 1)) !== undefined),
    time: nanoseconds(count, byTime),
  };
}

function filled(count: number): RemoteSegments {
  const partition = { topic: 't', topicId: '1'.repeat(32), partition: 0 };
  const segments = new RemoteSegments(partition);
  for (let at = 0; at < count; at++) {
    const [id, startOffset] = [at.toString(16).padStart(32, '0'), offset(at * RECORDS)];
    segments.apply({
      ...partition,
      id,
      state: 'copy-started',
      brokerId: 1,
      startOffset,
      endOffset: offset(startOffset + RECORDS),
      maxTimestampMs: at,
      sizeBytes: 1_000,
      leaderEpochs: [{ epoch: EPOCH, startOffset }],
      hasTransactionIndex: false,
    });
    segments.apply({ ...partition, id, state: 'copy-finished' });
  }
  return segments;
}

function nanoseconds(count: number, finds: (at: number) => boolean): number {
  const round = (): number => {
    const startMs = performance.now();
    const cpuBefore = process.threadCpuUsage();
    let lookups = 0;
    while (performance.now() - startMs < ROUND_MS)
      for (let i = 0; i < 100; i++, lookups++)
        if (!finds(Math.floor(Math.random() * count))) throw new Error('A segment was not found');
    const { user, system } = process.threadCpuUsage(cpuBefore);
    return ((user + system) * 1_000) / lookups;
  };
  return Math.min(...Array.from({ length: ROUNDS }, round));
}
