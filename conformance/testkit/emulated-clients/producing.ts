/**
 * The applications that write records with an emulated client library: with default settings, with
 * idempotence, and with each codec. They throw `Broken` where the real library would fail. `emulator.facts`
 * describes that library.
 */

import { asList } from '../../driver/client/destinations.ts';
import { zstdApis } from '../../driver/subject/ranges.ts';
import { type ParsedBatch, parseBatches } from '../../wire/batch.ts';
import { contents } from '../records/batches.ts';
import { storeInPortions } from '../records/paced-writes.ts';
import { Broken, type Emulator } from './emulator.ts';
import { frameOf } from './forms.ts';
import { storedValues } from './preparation.ts';
import { type Entry, initProducer, Producer } from './producer.ts';
import { decodeRecording, recordings } from './recorded.ts';
import { rebuildBatch } from './records.ts';
import { findTopic, type Topic } from './topics.ts';

/**
 * Each row has the values for the first, second and third partition. Their numbers differ, so that the
 * partitions of one request have different sequence numbers.
 */
const rounds: readonly (readonly (readonly string[])[])[] = [
  [['a', 'b']],
  [['c'], ['d', 'e'], ['f']],
  [['g'], ['h'], ['i', 'j']],
  [['large'.padEnd(200_000, '.')]],
];

/**
 * Returns the values that the client sends with acks=0. That is the default of kafka-go's `Writer`, which
 * therefore sends more than the 256 requests that some proxies keep open on a connection.
 */
const valuesWithoutAcks = ({ facts }: Emulator): string[] =>
  Array.from({ length: facts.key === 'kafka-go' ? 300 : 10 }, (_, number) => `acks0-${number}`);

const isIdempotentByDefault = (emulator: Emulator): boolean =>
  !!emulator.facts.producerId && emulator.version('InitProducerId') !== undefined;

async function openProducer(emulator: Emulator, topic: Topic, isIdempotent: boolean): Promise<Producer> {
  return new Producer(emulator, topic, {
    identity: isIdempotent ? await initProducer(emulator, null) : undefined,
  });
}

/**
 * Sends the entries in one request. A wrong offset is kept in `wrong`, because only the log shows whether
 * records are lost.
 */
async function send(
  producer: Producer,
  entries: readonly Entry[],
  wrong: Broken[],
  isRepeated = false,
): Promise<void> {
  const expected = entries.map(({ partition }) => BigInt(producer.written[partition]?.length ?? 0));
  for (const [at, offset] of (await producer.send(entries, isRepeated)).entries())
    if (offset !== undefined && offset !== expected[at])
      wrong.push(
        new Broken(
          `Produce answers base offset ${offset} for the record at offset ${expected[at]}`,
          'PRD-007.1',
          {
            api: 'Produce',
            field: 'baseOffset',
            consequence: 'offset',
          },
        ),
      );
}

/**
 * Compares the partitions with what was written. Lost records are worse than repeated ones, and these than a
 * wrong offset.
 */
async function requireStored(
  emulator: Emulator,
  { name }: Topic,
  written: readonly (readonly string[] | undefined)[],
  rules: {
    /** The requirements that a lost and a repeated record violate. Without `lost`, it is that of the case. */
    readonly lost?: Broken['requirement'];
    readonly repeated?: Broken['requirement'];
    readonly isUnacknowledged?: boolean;
  },
): Promise<void> {
  // A missing record may still come, so that error is returned, and `until` asks again. A thrown one is
  // final.
  await emulator.until(async () => {
    const logs = await storedValues(emulator.client, name);
    if (logs === undefined) return undefined;
    const count = written.flat().length;
    const lost = written.flatMap((values = [], partition) =>
      values.filter((value) => !logs[partition]?.includes(value)),
    ).length;
    if (lost > 0)
      return new Broken(
        `Fetch does not return ${lost} of the ${count} records that were written`,
        rules.lost,
        { consequence: rules.isUnacknowledged ? 'state' : 'lost' },
      );
    if (rules.repeated && logs.flat().length > count)
      throw new Broken('a batch that an idempotent producer sends again is stored twice', rules.repeated, {
        consequence: 'records',
      });
    return undefined;
  });
}

async function writeRounds(
  emulator: Emulator,
  topic: Topic,
  isIdempotent: boolean,
  retries: boolean,
): Promise<Producer> {
  const producer = await openProducer(emulator, topic, isIdempotent);
  const wrong: Broken[] = [];
  for (const round of rounds) {
    const entries = topic.partitions
      .slice(0, round.length)
      .map((partition, at) => ({ partition, values: round[at]! }));
    for (const request of emulator.facts.joinsPartitions ? [entries] : entries.map((entry) => [entry]))
      await send(producer, request, wrong, retries && round === rounds[0]);
  }
  await requireStored(emulator, topic, producer.written, {
    lost: 'PRD-009',
    repeated: retries ? 'IDM-001' : undefined,
  });
  if (wrong[0]) throw wrong[0];
  return producer;
}

/** Writes with the client's default settings, and then with acks=0. */
export async function produce(emulator: Emulator, name: string): Promise<void> {
  const topic = await findTopic(emulator, 'produce', name);
  await writeRounds(emulator, topic, isIdempotentByDefault(emulator), false);
  // From here on, a report says that the feature works in part.
  emulator.hasPassedBasicUse = true;

  const producer = new Producer(emulator, topic);
  const connection = await emulator.client.connect(await emulator.client.leaderOf(name));
  await storeInPortions(emulator.client, valuesWithoutAcks(emulator), async (values) => {
    await producer.sendWithoutAcks(connection, 0, values);
    await requireStored(emulator, topic, producer.written, { lost: 'PRD-001.3', isUnacknowledged: true });
  });
  // A client that closes its connection with unread responses resets it, and the broker drops the requests
  // that it has not read.
  if (emulator.failsOn('a response to acks=0') && (await connection.receiveFrame(1)).kind === 'frame')
    throw new Broken(
      'a Produce with acks=0 is answered, so the client stalls or loses its last records',
      'PRD-001.1',
    );
}

/** Writes with idempotence, and sends the first batch twice, as after a lost response. */
export async function produceIdempotently(emulator: Emulator, name: string): Promise<void> {
  await writeRounds(emulator, await findTopic(emulator, 'produce', name), true, true);
}

/** The recorded batches of the client, one for each kind of frame and each size. */
function compressedBatches({ facts }: Emulator): ParsedBatch[] {
  const isIdempotent = facts.producerId !== undefined;
  const batches = recordings
    .filter(({ client, feature }) => client === facts.key && feature === 'compression')
    .flatMap((recording) => asList(decodeRecording(recording).body.topicData))
    .flatMap(({ partitionData }) => asList(partitionData))
    .flatMap(({ records }) => parseBatches(records as Uint8Array))
    .filter(
      ({ codec, producerId }) => codec !== 'none' && (isIdempotent ? producerId >= 0n : producerId < 0n),
    );
  const kindOf = (batch: ParsedBatch): string =>
    `${frameOf(batch)} ${batch.records.some(({ value }) => value!.length > 1_000)}`;
  return [...new Map(batches.map((batch) => [kindOf(batch), batch])).values()];
}

/**
 * Sends the compressed batches that were recorded from the real library, and reads them back. It then checks
 * that the library would compress at all with the versions that this broker advertises.
 */
export async function produceCompressed(emulator: Emulator, name: string): Promise<void> {
  const turnedOff = emulator.whyTurnedOff('format 2');
  if (turnedOff) throw turnedOff;
  emulator.requireVersion('Produce', 3);
  const topic = await findTopic(emulator, 'produce', name);
  const isIdempotent = isIdempotentByDefault(emulator);
  const producer = await openProducer(emulator, topic, isIdempotent);
  const hasZstd = emulator.version('Produce')! >= zstdApis.Produce;
  const wrong: Broken[] = [];
  for (const batch of compressedBatches(emulator).filter(({ codec }) => hasZstd || codec !== 'zstd')) {
    const values = contents([batch]).map(({ value }) => value ?? '');
    // A batch that was recorded with a producer id loses it if the broker cannot give the client one.
    const withoutProducer =
      isIdempotent || batch.producerId < 0n ? {} : { producerId: -1n, producerEpoch: -1, baseSequence: -1 };
    const encode: Entry['encode'] = (timestamp, fields) =>
      rebuildBatch(batch, timestamp, { ...withoutProducer, ...fields });
    await send(producer, [{ partition: 0, values, encode }], wrong).catch((error: unknown) => {
      // The error names the codec, unless the broker lacks an API.
      if (!(error instanceof Broken) || error.facts.lacks) throw error;
      throw new Broken(`${error.message} for a batch in ${frameOf(batch)}`, error.requirement, error.facts);
    });
  }
  await requireStored(emulator, topic, producer.written, {});
  if (wrong[0]) throw wrong[0];
  if (emulator.facts.codecs.includes('zstd')) emulator.requireVersion('Produce', zstdApis.Produce);
  const uncompressed = emulator.whyTurnedOff('compression');
  if (uncompressed)
    throw new Broken(
      `${uncompressed.message}, so the client silently leaves out gzip, snappy and lz4`,
      'META-027',
      { ...uncompressed.facts, consequence: 'state' },
    );
}
