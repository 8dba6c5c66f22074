import { defineCase } from '../../case.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { offsetSpec } from '../../testkit/records/list-offsets.ts';
import { afterTiering, minuteMs, TieredTopic } from '../../testkit/tiered/tiered-topic.ts';

export default defineCase({
  id: 'tiered/retention-by-time',
  why: 'Expired records must be deleted from the remote tier too, and newer ones must remain.',
  checks: ['TIR-013'],
  since: '3.9',
  needs: ['remote'],
  apis: { IncrementalAlterConfigs: 0 },

  async run(context) {
    // The log has 23 records, five to a segment. 14 are three hours old, and the others one hour. A retention
    // of two hours must delete at least two remote segments, and no younger record. One of 30 minutes deletes
    // all.
    const { client, expect } = context;
    const now = await wallClock(client);
    const topic = await TieredTopic.create(context);
    await topic.write(23, { timestampOf: (index) => now - (index < 14 ? 180n : 60n) * minuteMs });
    await topic.untilRemote(20n);

    await topic.change({ 'retention.ms': String(120n * minuteMs) });
    await topic.untilLogStart(10n);
    await afterTiering(context);
    const start = await topic.offset(offsetSpec.earliest);
    expect(
      'TIR-013.1',
      start,
      'log start offset when 14 records have expired, five to a segment',
      'log-start',
    ).atLeast(10n);
    expect('TIR-013.1', start, 'log start offset when 14 records have expired', 'log-start').atMost(14n);
    await topic.expectRead('TIR-013', 'the younger records', 14n);
    expect('TIR-013.1', (await topic.fetch(9n)).errorCode, 'error code at an expired offset').isError(
      'OFFSET_OUT_OF_RANGE',
    );

    await topic.change({ 'retention.ms': String(30n * minuteMs) });
    expect(
      'TIR-013.2',
      await topic.untilLogStart(23n),
      'log start offset when all have expired',
      'log-start',
    ).equals(23n);
    expect('TIR-013.2', await topic.offset(offsetSpec.latest), 'log end offset').equals(23n);
    await topic.write(1);
    expect('TIR-013.2', topic.written().at(-1)?.offset, 'offset of the next record').equals(23n);
    await topic.expectRead('TIR-013', 'the records afterwards', 23n);
  },
});
