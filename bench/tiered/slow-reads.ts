/**
 * The latency of local requests, alone and while four consumers wait for a remote tier whose reads take 200
 * ms.
 *
 * Units   microseconds.
 * Errors  remote reads that are not slow, or have no records, end the benchmark. `SubjectUnavailable` without
 *         a C compiler.
 */
import { spawnSync } from 'node:child_process';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { SubjectUnavailable } from '../../conformance/driver/subject/subject.ts';
import { RawClient } from '../../conformance/wire/raw-client.ts';
import type { BenchBroker } from '../lib/brokers.ts';
import { type Clients, raw } from '../lib/clients.ts';
import { acknowledged, fetched, fetchFrame, produceFrame } from '../lib/frames.ts';
import { TieredTopic } from './tiered-topic.ts';

export type LocalRequest = 'Produce' | 'Fetch';

export interface Latency {
  readonly aloneP99Us: number;
  readonly besideP99Us: number;
}

const REMOTE_CONSUMERS = 4;
const DELAY_US = 200_000;
const SEGMENT_BYTES = 16_000_000;

const flagOf = ({ folder }: Clients): string => join(folder, 'slow-tier');

/** The variables with which a broker has a remote directory that can be made slow. */
export function slowableEnvironment(clients: Clients): Record<string, string> {
  const library = join(clients.folder, 'slow-open.so');
  const source = join(import.meta.dirname, 'slow-open.c');
  const ran = spawnSync('cc', ['-O2', '-shared', '-fPIC', '-o', library, source, '-ldl'], {
    encoding: 'utf8',
  });
  if (ran.status !== 0) throw new SubjectUnavailable(`slow-open.c does not compile: ${ran.stderr}`);
  return { LD_PRELOAD: library, SLOW_TIER_FLAG: flagOf(clients) };
}

/** Makes the topic `slow`, and the files of requests for it. The local requests use its active segment. */
export async function prepareSlowReads(clients: Clients, broker: BenchBroker): Promise<void> {
  const topic = await TieredTopic.filled(clients, broker, 'slow', SEGMENT_BYTES);
  const localStart = await topic.copy(() => undefined);
  await topic.deleteLocalSegment();
  await topic.set({ 'segment.bytes': '1000000000' });
  topic.close();
  const client = await RawClient.connect(broker.bootstrap);
  const produce = produceFrame('slow', { partitions: 1, recordsEach: 1 });
  const localEnd = Number(await client.endOffset('slow'));
  await acknowledged(client, produce);
  const local = fetchFrame('slow', localEnd, 1_000);
  const remote = [0, 1, 2, 3].map((part) =>
    fetchFrame('slow', Math.floor((localStart * part) / 4), 1024 * 1024),
  );
  for (const frame of [local, ...remote]) await fetched(client, frame);
  client.close();
  writeFileSync(framesOf(clients, broker, 'Produce'), produce);
  writeFileSync(framesOf(clients, broker, 'Fetch'), local);
  writeFileSync(framesOf(clients, broker, 'remote'), Buffer.concat(remote));
}

const framesOf = ({ folder }: Clients, { port }: BenchBroker, kind: LocalRequest | 'remote'): string =>
  join(folder, `${port}-${kind}.frames`);

export async function latencyOf(
  clients: Clients,
  broker: BenchBroker,
  request: LocalRequest,
  seconds: number,
): Promise<Latency> {
  const load = (kind: LocalRequest | 'remote', connections: number): ReturnType<typeof raw> =>
    raw(clients, broker.port, framesOf(clients, broker, kind), {
      connections,
      window: 1,
      until: { seconds },
    });
  const alone = await load(request, 1);
  writeFileSync(flagOf(clients), '');
  const [remote, beside] = await Promise.all([load('remote', REMOTE_CONSUMERS), load(request, 1)]);
  rmSync(flagOf(clients));
  if (remote.p50Us < DELAY_US)
    throw new Error(`The remote reads of ${broker.name} took only ${remote.p50Us} µs`);
  return { aloneP99Us: alone.p99Us, besideP99Us: beside.p99Us };
}
