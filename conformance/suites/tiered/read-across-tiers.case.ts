import { type CaseContext, defineCase } from '../../case.ts';
import { numberRange } from '../../testkit/cluster/number-range.ts';
import { offsetSpec } from '../../testkit/records/list-offsets.ts';
import { recordRows } from '../../testkit/tiered/rows.ts';
import { hasLocalRetention, tierBoundaryOf } from '../../testkit/tiered/tier.ts';
import { minuteMs, TieredTopic } from '../../testkit/tiered/tiered-topic.ts';

/**
 * The versions that changed what a Fetch has: transactions, the log start offset, sessions, flexible fields
 * and topic ids.
 */
const versions = [4, 5, 7, 12, 13];

async function expectEveryOffset(
  { expect, eachExample }: CaseContext,
  topic: TieredTopic,
  end: bigint,
): Promise<void> {
  await eachExample(numberRange(0n, end), async (offset) => {
    const answer = await topic.fetch(offset);
    expect('TIR-020.1', answer.errorCode, `error code at offset ${offset}`).isError('NONE').orStop();
    const rows = recordRows(answer.batches).filter((row) => row.offset >= offset);
    expect('TIR-020.1', rows, `records at offset ${offset}`, 'records')
      .equals(topic.written(offset).slice(0, Math.max(1, rows.length)))
      .orStop();
    expect(
      'TIR-020.1',
      answer.batches[0]?.records.at(-1)?.offset,
      `end of the first batch at offset ${offset}`,
    ).atLeast(offset);
  });
}

async function expectOffsetsInFetch(
  { client, expect, eachExample }: CaseContext,
  topic: TieredTopic,
  end: bigint,
): Promise<void> {
  await eachExample([0, 1], async (isolationLevel) => {
    const { highWatermark, lastStableOffset, logStartOffset } = await topic.fetch(1n, { isolationLevel });
    const at = `of a remote Fetch with isolation level ${isolationLevel}`;
    expect('TIR-021.1', highWatermark, `high watermark ${at}`).equals(end);
    if (isolationLevel === 1) expect('TIR-021.1', lastStableOffset, `last stable offset ${at}`).equals(end);
    if (client.version('Fetch') >= 5)
      expect('TIR-021.1', logStartOffset, `log start offset ${at}`).equals(0n);
  });
  await eachExample([-1n, end + 1n], async (offset) => {
    expect('TIR-021', (await topic.fetch(offset)).errorCode, `error code at offset ${offset}`).isError(
      'OFFSET_OUT_OF_RANGE',
    );
  });
}

export default defineCase({
  id: 'tiered/read-across-tiers',
  why: 'Clients must not notice which tier has a record.',
  checks: ['TIR-020', 'TIR-021', 'TIR-028'],
  since: '3.9',
  needs: ['remote'],
  apis: { Fetch: 4 },

  async run(context) {
    // Write 40 records in batches of several sizes, and move the first 31 to the remote tier. Every offset
    // and several Fetch versions must give what a local log would, also when the rest has moved.
    const { client, expect } = context;
    const topic = await TieredTopic.create(context);
    const ends = async (): Promise<unknown> => [
      await topic.offset(offsetSpec.earliest),
      await topic.offset(offsetSpec.latest),
    ];
    await topic.write(7, { recordsEach: 3 });
    await topic.write(2, { recordsEach: 2, spec: { codec: 'gzip' } });
    await topic.write(15);
    const end = 40n;
    await topic.untilRemote(31n);

    expect('TIR-028.1', await ends(), 'earliest and latest offset').equals([0n, end]);
    await expectEveryOffset(context, topic, end);
    await expectOffsetsInFetch(context, topic, end);
    const { min = 0, max = 0 } = client.versions('Fetch') ?? {};
    await context.eachExample(
      [...versions, max].filter((each) => each >= min && each <= max),
      async (version) => {
        await topic.expectRead('TIR-020', `the records in Fetch v${version}`, 0n, { version });
      },
    );

    if (hasLocalRetention(context)) {
      await topic.change({ 'local.retention.ms': String(minuteMs) });
      // A broker need not close its last segment for its age (TIR-011).
      if (tierBoundaryOf(context) === 'visible') await topic.untilLocalStart(end, 'TIR-011');
      else await topic.untilRemote(end);
    }
    expect('TIR-028.1', await ends(), 'earliest and latest offset with the fewest local records').equals([
      0n,
      end,
    ]);
    await topic.write(1);
    expect('TIR-028.2', topic.written().at(-1)?.offset, 'offset of the next record').equals(end);
    await topic.expectRead('TIR-020', 'the records with the fewest local ones');
  },
});
