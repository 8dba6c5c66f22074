import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { preparation, promised } from '../../driver/waits.ts';
import { deleteRecords } from '../../testkit/admin/delete-records.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { offsetSpec } from '../../testkit/records/list-offsets.ts';
import { lookUpTimestamp, type Stored, storeWithTimestamps } from './stored.ts';

/**
 * The age of each record in seconds, batch by batch. The last record is the newest, so every lookup has one
 * to find.
 */
const agesS = [[90, 70, 80], [95], [60, 85, 65], [75, 50], [55, 88, 40]];

export default defineCase({
  id: 'index/above-the-log-start',
  why: 'After DeleteRecords a consumer that seeks by time must get an offset at which it can fetch.',
  checks: ['IDX-008', 'LOF-003'],
  apis: { DeleteRecords: 0 },
  minEvidence: { deletedMatches: 20 },

  async run({ client, expect, evidence, topicName, eachExample }) {
    // Move the log start forward one record at a time, and look up every timestamp after each step. The
    // result must be the first matching record that has not been deleted.
    const place = { topic: topicName(), partition: 0 };
    await client.createTopic(place.topic, { configs: { 'index.interval.bytes': '200' } });
    const now = await wallClock(client);
    const stored: Stored[] = [];
    for (const ages of agesS) {
      const timestamps = ages.map((age) => now - BigInt(age) * 1_000n);
      stored.push(...(await storeWithTimestamps(client, place, timestamps)));
    }
    const times = [0n, ...stored.map(({ timestamp }) => timestamp)];

    for (const { offset: start } of stored.slice(1)) {
      await client.waitFor(
        preparation(`DeleteRecords to ${start}`),
        () => deleteRecords(client, place.topic, start),
        ({ errorCode }) => errorCode === NONE,
      );
      await client.waitFor(
        promised('DRC-001', `the log start offset ${start}`),
        () => client.listOffset(place.topic, 0, offsetSpec.earliest),
        ({ offset }) => offset === start,
      );
      await eachExample(times, async (time) => {
        const matching = stored.filter(({ timestamp }) => timestamp >= time);
        const wanted = matching.find(({ offset }) => offset >= start)!;
        const { errorCode, offset, timestamp } = await lookUpTimestamp(client, place, time);
        const what = `for the time ${time} with the log start at ${start}`;
        if (offset >= 0n) expect('IDX-008', offset, `offset ${what}`).atLeast(start);
        expect(
          'LOF-003',
          { errorCode, offset, timestamp },
          `error code, offset and timestamp ${what}`,
        ).equals({ errorCode: NONE, offset: wanted.offset, timestamp: wanted.timestamp });
        if (matching[0] !== wanted) evidence('deletedMatches');
      });
    }
  },
});
