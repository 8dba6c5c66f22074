/**
 * Logs with producers and transactions, written down with one word for each batch.
 *
 *     const log = scripted([], 'p1 a2 i3 a- a1', { now, leaderEpoch: 0 });
 *
 * Shape   a letter and a number of records: `p` has no producer, `i` is idempotent, and `a` to `d` are
 *         transactional. After one of these, `+` commits, `-` aborts, and `!` aborts with the next producer
 *         epoch.
 * Units   a marker has 78 bytes and every other batch twice as many, so that sums of them meet limits
 *         exactly.
 */
import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import type { CaseContext } from '../../case.ts';
import { unexpected } from '../../driver/endings.ts';
import { type EndedTransaction, ProducerTable } from '../../inspect/producers.ts';
import { type BatchSpec, lastOffset, type ParsedBatch, parseBatches, specOf } from '../../wire/batch.ts';
import { lastVersionWithAddPartitions, writeMarkers } from '../producers/markers.ts';
import { wallClock } from './appends.ts';
import { batch } from './batches.ts';

export const markerBytes = 78;

/** No cluster of a case gives out ids as high as these. */
const firstProducerId = 5_000_000_000n;

/** The idempotent producer wraps around in its second batch. */
const firstSequence = 2 ** 31 - 3;

export type Log = readonly ParsedBatch[];

/** The log end offset after these batches. */
export const endOffsetAfter = (log: Log): bigint => (log.length === 0 ? 0n : lastOffset(log.at(-1)!) + 1n);

/** Replays a log, and returns the producers at its end and its aborted transactions. */
export function replayLog(log: Log): { producers: ProducerTable['states']; aborted: EndedTransaction[] } {
  const table = new ProducerTable();
  const ended = log.flatMap((one) => table.add(one) ?? []);
  return { producers: table.states, aborted: ended.filter(({ isAborted }) => isAborted) };
}

interface Circumstances {
  readonly now: bigint;
  readonly leaderEpoch: number;
}

/** The log with the batches of the script behind it. */
export function withScript(log: Log, script: string, circumstances: Circumstances): Log {
  const whole = [...log];
  for (const word of script.split(' ')) whole.push(nextBatch(whole, word, circumstances));
  return whole;
}

/** Builds the batch or marker that one word of a script stands for. */
function nextBatch(log: Log, word: string, { now, leaderEpoch }: Circumstances): ParsedBatch {
  const [letter = '', sign = ''] = word;
  const producerId = firstProducerId + BigInt(letter.charCodeAt(0));
  const known = replayLog(log).producers.get(producerId);
  const producerEpoch = (known?.epoch ?? 300) + (sign === '!' ? 1 : 0);
  const baseSequence = ((known?.lastSequence ?? (letter === 'i' ? firstSequence - 1 : -1)) + 1) % 2 ** 31;
  const place = { baseOffset: endOffsetAfter(log), partitionLeaderEpoch: leaderEpoch };
  const producer = { producerId, producerEpoch, transactional: letter !== 'i' };
  // Times run forward with repetitions and steps back, and ahead of the markers that a broker writes.
  const timestamp = now + 600_000n + BigInt(1_000 * (log.length - [0, 0, 1, 0, 3][log.length % 5]!));
  const bytes = /\d/.test(sign)
    ? dataBatch(Number(sign), timestamp, letter === 'p' ? place : { ...place, ...producer, baseSequence })
    : markerBatch(sign === '+', log.length, now, { ...place, ...producer });
  return parseBatches(bytes)[0]!;
}

/** Builds a batch of `count` records that is at least twice as large as a marker. */
function dataBatch(count: number, timestamp: bigint, spec: BatchSpec): Uint8Array {
  for (let valueBytes = 50; ; valueBytes++) {
    const content = Array.from({ length: count }, (_, at) => ({
      key: `k${(Number(spec.baseOffset) + at) % 7}`,
      value: at === 0 ? 'v'.repeat(valueBytes) : '',
      timestamp: timestamp - BigInt(at === Math.min(1, count - 1) ? 0 : 1 + at),
    }));
    const bytes = batch(content, spec);
    if (bytes.length >= 2 * markerBytes) return bytes;
  }
}

/** Builds the control batch of a COMMIT or ABORT marker. */
export function markerBatch(
  commits: boolean,
  coordinatorEpoch: number,
  timestamp: bigint,
  spec: BatchSpec,
): Uint8Array {
  const key = Uint8Array.of(0, 0, 0, commits ? 1 : 0);
  const value = Uint8Array.of(0, 0, 0, 0, 0, coordinatorEpoch);
  return batch([{ key, value, timestamp }], { ...spec, control: true });
}

/**
 * Continues partition 0 by Produce and WriteTxnMarkers, and returns its whole log. The broker needs
 * `verificationOff`.
 */
export async function writeScript(
  context: CaseContext,
  topic: string,
  script: string,
  log: Log = [],
): Promise<Log> {
  const { client } = context;
  const whole = withScript(log, script, { now: await wallClock(client), leaderEpoch: -1 });
  for (const one of whole.slice(log.length)) {
    const errorCode = await send(context, topic, one);
    if (errorCode !== NONE)
      unexpected('not-acknowledged', `the batch at ${one.baseOffset} of ${topic} got error ${errorCode}`);
  }
  return [...log, ...(await client.fetchAll(topic, 0, endOffsetAfter(log)))];
}

/** Sends a scripted batch as a marker or with Produce, and returns the error code. */
async function send(context: CaseContext, topic: string, one: ParsedBatch): Promise<number> {
  const { client } = context;
  const { producerId, producerEpoch, control, transactional, records } = one;
  if (control) {
    const [committed, coordinatorEpoch] = [records[0]!.key![3] === 1, records[0]!.value![5]!];
    const marker = {
      producerId,
      producerEpoch,
      committed,
      coordinatorEpoch,
      partitions: [[topic, 0] as const],
    };
    return Object.values(await writeMarkers(context, [marker]))[0] ?? -1;
  }
  const { records: content = [], ...spec } = specOf(one);
  const options = {
    version: client.version('Produce', lastVersionWithAddPartitions),
    transactionalId: transactional ? 'script' : null,
  };
  return (await client.produce(topic, 0, batch(content, { ...spec, baseOffset: 0n }), options)).errorCode;
}
