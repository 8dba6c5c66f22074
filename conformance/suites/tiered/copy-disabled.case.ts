import { defineCase } from '../../case.ts';
import { offsetSpec } from '../../testkit/records/list-offsets.ts';
import { localRetentionBytes } from '../../testkit/tiered/tier.ts';
import { afterTiering, createMostlyRemote } from '../../testkit/tiered/tiered-topic.ts';

export default defineCase({
  id: 'tiered/copy-disabled',
  why: 'A topic can stop using the remote tier without losing its remote records.',
  checks: ['TIR-017'],
  since: '3.9',
  needs: ['remote'],
  apis: { ListOffsets: 9, IncrementalAlterConfigs: 0 },

  async run(context) {
    // Offsets 0 to 19 are remote, five to a segment. With remote.log.copy.disable no further segment is
    // copied, but the remote ones can be read and retention still deletes them. Copying resumes when it is
    // allowed again.
    const { expect } = context;
    const topic = await createMostlyRemote(context);
    await topic.untilCopied(19n);
    await topic.change({ 'remote.log.copy.disable': 'true', [localRetentionBytes]: '-2' });
    await afterTiering(context); // The leader has the change.
    await topic.write(10);
    await afterTiering(context);
    expect('TIR-017', await topic.offset(offsetSpec.latestTiered), 'highest copied offset').equals(19n);
    await topic.expectRead('TIR-017', 'the records');

    await topic.change({ 'retention.bytes': String(28 * topic.batchBytes) });
    expect(
      'TIR-017',
      await topic.untilOffset(offsetSpec.earliest, 5n),
      'log start offset with a retention of 28 batches',
    ).equals(5n);

    // Under a total limit, Apache Kafka 4.3.1 has deleted one segment more while it copied. That is not the
    // subject of this case.
    await topic.change({
      'remote.log.copy.disable': 'false',
      [localRetentionBytes]: '1',
      'retention.bytes': '-1',
    });
    expect(
      'TIR-017',
      await topic.untilOffset(offsetSpec.latestTiered, 29n),
      'highest copied offset afterwards',
    )
      .equals(29n)
      .orStop();
    await topic.untilRemote(30n);
    await topic.expectRead('TIR-017', 'the records afterwards', 5n);
  },
});
