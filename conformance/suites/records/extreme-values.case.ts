import { defineCase } from '../../case.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, contents, maxTimestamps } from '../../testkit/records/batches.ts';
import { firstAtOrAfter } from '../../testkit/records/list-offsets.ts';
import { anyTimestampSettings, unusualRecords } from '../../testkit/records/unusual-records.ts';
import { parseBatches } from '../../wire/batch.ts';

export default defineCase({
  id: 'records/extreme-values',
  why: 'A broker that rewrites a batch has to encode every length and every timestamp as the producer did.',
  checks: ['BAT-001', 'VAL-009', 'LOF-003'],
  since: '3.6',
  apis: { ListOffsets: 1 },
  axes: { codecs: ['kept', 'gzip to none', 'none to gzip'] },

  async run(context) {
    // Produce batches with extreme timestamps and lengths to a topic that keeps or changes their codec. Each
    // must be read back unchanged, and a lookup by time must find its record.
    const { client, expect, axis, topicName } = context;
    const codec = axis.codecs === 'gzip to none' ? 'gzip' : 'none';
    const stored = axis.codecs === 'none to gzip' ? 'gzip' : 'uncompressed';
    const topic = topicName();
    await client.createTopic(topic, {
      configs: { 'retention.ms': '-1', ...anyTimestampSettings },
      optionalConfigs: { 'compression.type': stored },
    });
    const all = unusualRecords(await wallClock(client));

    const lookUpRising = async (): Promise<void> => {
      const rising = all['rising timestamps']!.map(({ timestamp }) => timestamp!);
      await context.eachExample(rising, async (target) => {
        const { offset, timestamp } = await client.listOffset(topic, 0, target);
        expect('LOF-003', { offset, timestamp }, `record for the time ${target}`, 'offset').equals(
          firstAtOrAfter(rising, target),
        );
      });
    };

    await context.eachRequiredExample(Object.entries(all), async ([what, sent]) => {
      const baseOffset = await client.endOffset(topic, 0);
      const { errorCode } = await client.produce(topic, 0, batch(sent, { codec }));
      expect('BAT-001.1', errorCode, `error code for ${what}`).isError('NONE').orStop();
      const batches = await client.fetchAll(topic, 0, baseOffset);
      const wanted = parseBatches(batch(sent, { baseOffset }));
      expect('BAT-001.1', contents(batches), `records with ${what}`).equals(contents(wanted)).orStop();
      const flaws = batches.filter(({ error, crcValid }) => error !== undefined || !crcValid);
      expect('BAT-001.1', flaws.length, `malformed batches with ${what}`).equals(0);
      const { stated, largest } = maxTimestamps(batches);
      expect('VAL-009', stated, `max timestamp of each batch with ${what}`, 'time').equals(largest);
      // The lookups run here too, because a failure of a later batch ends the case before its last line.
      if (what === 'rising timestamps') await lookUpRising();
    });
    await lookUpRising();
  },
});
