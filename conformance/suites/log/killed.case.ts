import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { type CaseContext, defineCase } from '../../case.ts';
import { produceBody, readProduce } from '../../driver/client/data-requests.ts';
import type { PowerLoss } from '../../driver/subject/operations.ts';
import { regularSegmentBytes } from '../../driver/topics/topic-settings.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';
import { untilServed } from '../../testkit/records/list-offsets.ts';
import { expectEndOffset, readAllRecords } from '../../testkit/records/log-contents.ts';
import { segmentSetting } from '../../testkit/records/segments.ts';

/**
 * The number of batches that are acknowledged one by one, and of those that are in flight when the broker is
 * killed.
 */
const [acknowledgedBatches, inFlight] = [30, 5];
/**
 * The acknowledged batches fill more than a regular segment, because a broker may raise a smaller size
 * without showing it.
 */
const valueBytes = 20_000;
const shortened = (value: unknown): string => String(value).replace(/x+/, ({ length }) => `(${length} x)`);

interface Written {
  readonly topic: string;
  readonly sent: readonly string[];
  readonly acknowledged: number;
  readonly isFlushed: boolean;
}

async function killWhileWriting(
  context: CaseContext,
  segments: Readonly<Record<string, string>>,
  powerLoss?: PowerLoss,
): Promise<Written> {
  const { client, cluster, expect, evidence, topicName } = context;
  const topic = topicName(powerLoss);
  const { settings } = await client.createTopic(topic, {
    optionalConfigs: {
      ...segments,
      'flush.messages': '1',
    },
  });
  const now = await wallClock(client);
  const sent: string[] = [];
  const next = (): Uint8Array => {
    const content = records(2, now, `${sent.length}-`.padEnd(valueBytes, 'x'));
    sent.push(...content.map(({ value }) => shortened(value)));
    return batch(content);
  };
  const version = client.version('Produce', 12);
  const body = (bytes: Uint8Array) => produceBody(version, { topic, id: '', partition: 0, records: bytes });
  const leader = await client.leaderOf(topic);
  const connection = await client.connect(leader);
  let acknowledged = 0;
  for (let i = 0; i < acknowledgedBatches; i++) {
    const { errorCode, baseOffset } = readProduce(await connection.call('Produce', version, body(next())));
    expect('RCV-001', [errorCode, baseOffset], 'error code and base offset before the kill', [
      'error',
    ]).equals([NONE, BigInt(acknowledged)]);
    acknowledged += 2;
    evidence('recordsAcknowledged', 2);
  }
  for (let i = 0; i < inFlight; i++) await connection.send('Produce', version, body(next()));
  await cluster.stop(leader, 'kill', powerLoss);
  await cluster.start(leader);
  return { topic, sent, acknowledged, isFlushed: settings.includes('flush.messages') };
}

async function expectRecovered(
  context: CaseContext,
  { topic, sent, acknowledged, isFlushed }: Written,
  fault: 'kill' | 'power loss',
): Promise<void> {
  const { client, expect } = context;
  await untilServed(client, topic);
  const found = await readAllRecords(context, topic);
  if (isFlushed) expect('RCV-001', found.length, `records after the ${fault}`, 'log').atLeast(acknowledged);
  else
    context.noteGap(
      'not-offered',
      'whether all acknowledged records are kept: flush.messages is not in effect, and claims.syncsEveryWrite is not set',
      [],
    );
  expect('RCV-001', found.length % 2, 'records of an incomplete batch', 'records').equals(0);
  // A segment that was not synced may be lost while a later one stays.
  const mayHaveGaps = fault === 'power loss' && !isFlushed;
  const offsets = found.map(({ offset }, at) => (mayHaveGaps ? offset : BigInt(at)));
  expect(
    'RCV-001',
    found.map(({ offset, value }) => [offset, shortened(value)]),
    'offsets and values, compared with the first ones that were sent',
    'records',
  ).equals(offsets.map((offset) => [offset, sent[Number(offset)]]));
  if (!mayHaveGaps) await expectEndOffset(context, 'RCV-001', topic, BigInt(found.length));
}

export default defineCase({
  id: 'log/killed',
  why: 'Every acknowledged and flushed record is served after a kill or a power loss, and no others are.',
  checks: ['RCV-001'],
  needs: ['restart', 'kill'],
  destructive: true,
  minEvidence: { recordsAcknowledged: 60 },

  async run(context) {
    // Kill the broker while batches are in flight, and then do the same with two kinds of power loss:
    // unsynced data is cut off, or replaced with zeros. The log must have whole batches as they were sent,
    // including all that were acknowledged and flushed.
    const { client, offers, topicName } = context;
    const small = await segmentSetting(client, topicName('probe'), regularSegmentBytes / 4);
    const segments = small ?? { 'segment.bytes': String(regularSegmentBytes) };
    await expectRecovered(context, await killWhileWriting(context, segments), 'kill');
    if (!offers('powerLoss'))
      return context.noteGap('not-offered', 'a power loss: the subject offers no powerLoss', []);
    // With large segments first, because a roll may sync the acknowledged batches.
    await expectRecovered(context, await killWhileWriting(context, {}, 'cut'), 'power loss');
    await expectRecovered(context, await killWhileWriting(context, segments, 'zeros'), 'power loss');
  },
});
