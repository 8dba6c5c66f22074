import { NONE, OFFSET_OUT_OF_RANGE } from '../../../spec/protocol/generated/error-codes.ts';
import { type CaseContext, defineCase } from '../../case.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';
import { fetchedPartitions, fetchRequestFor } from '../../testkit/records/fetches.ts';
import { recordRows } from '../../testkit/tiered/rows.ts';
import { tierBoundaryOf, tieringPauses } from '../../testkit/tiered/tier.ts';
import { createMostlyRemote, type TieredTopic } from '../../testkit/tiered/tiered-topic.ts';
import { parseBatches } from '../../wire/batch.ts';
import { listObjectKeys, objectsWith, segmentObjects } from './objects.ts';

/**
 * Expects that neither a Fetch nor a lookup by time skips record `index`, whose object is missing. They may
 * fail, wait, or be served from a cache.
 */
async function expectNoSkip(
  context: CaseContext,
  topic: TieredTopic,
  index: number,
  lost: string,
): Promise<void> {
  const { client, expect } = context;
  const offset = BigInt(index);
  const fetch = async (): Promise<void> => {
    const { errorCode, batches } = await client.fetch(topic.name, 0, offset);
    expect('TIR-034.1', errorCode, `error code of a Fetch without ${lost}`, 'error').notEquals(
      OFFSET_OUT_OF_RANGE,
    );
    const rows = recordRows(batches);
    expect('TIR-034.1', rows, `records without ${lost}`, 'records').equals(
      topic.written(offset).slice(0, rows.length),
    );
  };
  const lookUp = async (): Promise<void> => {
    const found = await client.listOffset(topic.name, 0, topic.timestampOf(index));
    expect('TIR-034.1', found.errorCode, `error code of a lookup by time without ${lost}`, 'error').notEquals(
      OFFSET_OUT_OF_RANGE,
    );
    if (found.errorCode === NONE)
      expect('TIR-034.1', found.offset, `offset of a lookup by time without ${lost}`).equals(offset);
  };
  await independently(context, fetch, lookUp);
}

/**
 * Expects that a Fetch of two partitions fails for 0, which needs the missing object, and serves the local 1.
 */
async function expectOthersServed(
  context: CaseContext,
  topic: TieredTopic,
  local: TieredTopic,
): Promise<void> {
  const { client, expect } = context;
  const version = client.version('Fetch', 12);
  const asked = [7n, 0n].map((offset, index) => ({ index, offset }));
  const body = fetchRequestFor(version, { name: topic.name, id: await client.topicId(topic.name) }, asked);
  const fetch = async (): Promise<ReturnType<typeof fetchedPartitions>> =>
    fetchedPartitions(await client.call('Fetch', version, body));
  const found = await client.within(5_000, fetch, (each) => each.get(0)?.errorCode !== NONE, tieringPauses);
  expect(
    'TIR-036',
    found.get(0)?.errorCode,
    'error code of the partition without its object',
    'error',
  ).notEquals(NONE);
  const records = found.get(1)?.records ?? new Uint8Array(0);
  expect('TIR-036', found.get(1)?.errorCode, 'error code of the other partition').isError('NONE');
  expect(
    'TIR-036',
    recordRows(parseBatches(records, { tolerant: true })),
    'records of the other partition',
    'records',
  ).equals(local.written());
}

/**
 * Expects that a damaged object makes no request skip record `index`. The batch may be served as it is
 * stored, because its checksum tells the consumer.
 */
async function expectNoSkipOfDamage(
  context: CaseContext,
  topic: TieredTopic,
  index: number,
  damage: string,
): Promise<void> {
  const { client, expect } = context;
  const offset = BigInt(index);
  const fetch = async (): Promise<void> => {
    const { errorCode, batches } = await client.fetch(topic.name, 0, offset);
    expect('TIR-057', errorCode, `error code of a Fetch with ${damage}`, 'error').notEquals(
      OFFSET_OUT_OF_RANGE,
    );
    const offsets = recordRows(batches)
      .map((row) => row.offset)
      .filter((each) => each >= offset);
    expect('TIR-057', offsets, `offsets of a Fetch with ${damage}`, 'records').equals(
      offsets.map((_, at) => offset + BigInt(at)),
    );
  };
  const lookUp = async (): Promise<void> => {
    const found = await client.listOffset(topic.name, 0, topic.timestampOf(index));
    expect('TIR-057', found.errorCode, `error code of a lookup by time with ${damage}`, 'error').notEquals(
      OFFSET_OUT_OF_RANGE,
    );
    if (found.errorCode === NONE)
      expect('TIR-057', found.offset, `offset of a lookup by time with ${damage}`).equals(offset);
  };
  await independently(context, fetch, lookUp);
}

/**
 * Flips bits in remote records and shortens remote indexes, each in a segment that the broker has not read
 * yet.
 */
async function expectDamageNotSkipped(context: CaseContext): Promise<void> {
  const { remote } = context.cluster;
  const older = await listObjectKeys(context);
  const topic = await createMostlyRemote(context, { suffix: 'damaged' });
  // In the middle of a segment, and at the end of one.
  for (const index of [2, 9]) {
    const objects = await objectsWith(context, topic, index, older);
    for (const { key, bytes, position } of objects)
      await remote.write(
        key,
        bytes.map((byte, at) => (at === position ? byte ^ 1 : byte)),
      );
    for (const from of [index, index - 1])
      await expectNoSkipOfDamage(context, topic, from, `a changed record ${index}`);
    for (const { key, bytes } of objects) await remote.write(key, bytes);
  }
  for (const { key, baseOffset, suffix } of await segmentObjects(context, topic)) {
    if (!['10.index', '15.timeindex'].includes(`${baseOffset}.${suffix}`)) continue;
    const bytes = await remote.read(key);
    await remote.write(key, bytes.subarray(0, -3));
    await expectNoSkipOfDamage(context, topic, Number(baseOffset) + 3, `a shortened ${suffix}`);
    await remote.write(key, bytes);
  }
}

export default defineCase({
  id: 'tiered/missing-object',
  why: 'A consumer never detects the loss if the broker skips lost records.',
  checks: ['TIR-034', 'TIR-036', 'TIR-057'],
  since: '3.9',
  needs: ['remote', 'objects'],
  apis: { Fetch: 4, ListOffsets: 1 },
  destructive: true,

  async run(context) {
    // The log has 23 records, five to a segment, and the first 20 are only remote. Remove the object with
    // record 7, and then two index objects, and put each back afterwards.
    const { cluster } = context;
    const older = await listObjectKeys(context);
    const topic = await createMostlyRemote(context, { partitions: 2 });
    const local = topic.partition(1);
    await local.write(3);

    const lost = await objectsWith(context, topic, 7, older);
    for (const { key } of lost) await cluster.remote.remove(key);
    await expectNoSkip(context, topic, 7, 'the object of the records');
    await independently(context, () => expectOthersServed(context, topic, local));
    if (tierBoundaryOf(context) !== 'none') {
      await topic.write(1);
      await independently(context, () =>
        topic.expectRead('TIR-036', 'a new record of the same partition', 23n),
      );
    }
    for (const { key, bytes } of lost) await cluster.remote.write(key, bytes);

    for (const { key, baseOffset, suffix } of await segmentObjects(context, topic)) {
      if (`${baseOffset}.${suffix}` !== '10.index' && `${baseOffset}.${suffix}` !== '15.timeindex') continue;
      const bytes = await cluster.remote.read(key);
      await cluster.remote.remove(key);
      await expectNoSkip(context, topic, Number(baseOffset) + 3, `the ${suffix}`);
      await cluster.remote.write(key, bytes);
    }
    await independently(context, () => topic.expectRead('TIR-034', 'records when the objects are back'));
    await expectDamageNotSkipped(context);
  },
});
