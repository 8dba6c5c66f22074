import { defineCase } from '../../case.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { contents } from '../../testkit/records/batches.ts';
import {
  asFormat0,
  type Format,
  messageSet,
  recordsOfMessages,
  threeMessages,
} from '../../testkit/records/legacy-messages.ts';

export default defineCase({
  id: 'legacy/produce-messages',
  why: 'An old producer can append to the same log as a current one.',
  checks: ['OLD-001', 'OLD-002'],
  until: '4.0',
  axes: { version: { api: 'Produce', to: 2 }, format: [0, 1], stamp: ['CreateTime', 'LogAppendTime'] },
  minEvidence: { appended: 5 },

  async run({ client, expect, evidence, axis, topicName, eachRequiredExample }) {
    const topic = topicName();
    const format = axis.format as Format;
    const version = Number(axis.version);
    await client.createTopic(topic, { configs: { 'message.timestamp.type': String(axis.stamp) } });
    const before = await wallClock(client);
    const sets = [
      threeMessages(before),
      [{ key: 'k', value: 'alone', timestamp: before }],
      threeMessages(before - 100n),
    ];
    let end = 0n;
    await eachRequiredExample(sets, async (set) => {
      const result = await client.produce(topic, 0, messageSet(format, set), { version });
      expect('OLD-001', result.errorCode, 'error code of a set').isError('NONE');
      expect('OLD-001', result.baseOffset, 'base offset of a set').equals(end);
      end += BigInt(set.length);
      evidence('appended', set.length);
    });
    const after = await wallClock(client);
    const batches = await client.fetchAll(topic, 0);
    const seen = contents(batches);
    const expected = recordsOfMessages(format, sets.flat());
    expect('OLD-001', [...new Set(batches.map(({ magic }) => magic))], 'stored formats').equals([2]);
    expect(
      'OLD-001',
      batches.every(({ crcValid }) => crcValid),
      'valid checksums',
    ).equals(true);
    expect('OLD-001', asFormat0(seen), 'stored records').equals(asFormat0(expected));
    const times = seen.map(({ timestamp }) => timestamp);
    if (axis.stamp === 'CreateTime') {
      expect('OLD-002.1', times, 'stored timestamps', 'time').equals(
        expected.map(({ timestamp }) => timestamp),
      );
    } else {
      expect('OLD-002.2', times, 'stored timestamps', 'time').holds(
        (all: readonly bigint[]) => all.every((time) => time >= before - 1_000n && time <= after + 1_000n),
        `the time of the append, between ${before} and ${after}`,
      );
    }
  },
});
