import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { produceBody, readProduce } from '../../driver/data-requests.ts';
import { regularSegmentBytes } from '../../driver/topic-settings.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';
import { untilServed } from '../../testkit/records/list-offsets.ts';
import { expectEnd, served } from '../../testkit/records/log-contents.ts';
import { segmentSetting } from '../../testkit/records/segments.ts';

/** The number of batches that are acknowledged one by one, and of those that are in flight when the broker is killed. */
const [acknowledgedBatches, inFlight] = [30, 5];
/** The acknowledged batches fill more than a regular segment, because a broker may raise a smaller size without showing it. */
const valueBytes = 20_000;
const shortened = (value: unknown): string => String(value).replace(/x+/, ({ length }) => `(${length} x)`);

export default defineCase({
  id: 'log/killed',
  why: 'Every acknowledged and flushed record is served after a kill, and no others are.',
  checks: ['RCV-001'],
  needs: ['lifecycle', 'crash'],
  destructive: true,
  minEvidence: { recordsAcknowledged: 60 },

  async run(context) {
    const { client, cluster, expect, evidence, topicName } = context;
    const topic = topicName();
    const small = await segmentSetting(client, topicName('probe'), regularSegmentBytes / 4);
    const { settings } = await client.createTopic(topic, {
      optionalConfigs: {
        ...(small ?? { 'segment.bytes': String(regularSegmentBytes) }),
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
    await cluster.restart(leader, 'kill');
    await untilServed(client, topic);
    const found = await served(context, topic);
    if (settings.includes('flush.messages'))
      expect('RCV-001', found.length, 'records after the kill', 'log').atLeast(acknowledged);
    else context.leaveOut('whether all acknowledged records are kept: flush.messages is not in effect');
    expect('RCV-001', found.length % 2, 'records of an incomplete batch', 'records').equals(0);
    expect(
      'RCV-001',
      found.map(({ offset, value }) => [offset, shortened(value)]),
      'offsets and values, compared with the first ones that were sent',
      'records',
    ).equals(sent.slice(0, found.length).map((value, at) => [BigInt(at), value]));
    await expectEnd(context, 'RCV-001', topic, BigInt(found.length));
  },
});
