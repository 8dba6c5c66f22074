import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { offsetSpec } from '../../testkit/records/list-offsets.ts';
import { outageMs, tierBoundaryOf, tieringPauses } from '../../testkit/tiered/tier.ts';
import { TieredTopic } from '../../testkit/tiered/tiered-topic.ts';

export default defineCase({
  id: 'tiered/unwritable-tier',
  why: 'An outage of the remote tier must cost only disk space.',
  checks: ['TIR-009', 'TIR-032', 'TIR-036'],
  since: '3.9',
  needs: ['remote', 'objects'],
  destructive: true,

  async run(context) {
    // Make the remote tier unavailable when offsets 0 to 4 are only there. Produce and local reads must go
    // on, and a remote Fetch must fail. When the tier is back, the segments written meanwhile are copied.
    const { client, cluster, expect, untestable } = context;
    if (tierBoundaryOf(context) === 'none')
      untestable('the subject keeps no records outside its remote tier');
    const topic = await TieredTopic.create(context);
    await topic.write(8);
    await topic.untilRemote(5n);

    await cluster.remote.setDown(true);
    for (let offset = 8; offset < 23; offset++) {
      const bytes = topic.nextBatch();
      const { errorCode, baseOffset } = await client.produce(topic.name, 0, bytes);
      if (!expect('TIR-009', errorCode, 'error code of Produce during the outage').isError('NONE').passed)
        break;
      topic.noteStored(bytes, baseOffset);
    }
    await client.sleep(cluster.waits.tieringMs ?? outageMs);
    const local = topic.written(10n);
    if (local.length > 0) await topic.expectRead('TIR-009', 'the local records during the outage', 10n);
    const { errorCode, offset } = await client.listOffset(topic.name, 0, topic.timestampOf(12));
    expect('TIR-032', [errorCode, offset], 'error code and offset for a time in a segment whose copy fails', [
      'error',
    ]).equals([NONE, 12n]);

    const errorOfFetch = async (): Promise<number> => (await client.fetch(topic.name, 0, 0n)).errorCode;
    const code = await client.within(outageMs, errorOfFetch, (each) => each !== 0, tieringPauses);
    expect('TIR-036', code, 'error code of a remote Fetch during the outage', 'error').notEquals(NONE);

    await cluster.remote.setDown(false);
    (await topic.expectRead('TIR-009', 'the records after the outage')).orStop();
    if (tierBoundaryOf(context) !== 'visible' || local.length < 13) return;
    expect(
      'TIR-009',
      await topic.untilOffset(offsetSpec.earliestLocal, 15n),
      'local log start offset afterwards',
    ).atLeast(15n);
    await topic.expectRead('TIR-009', 'the records once they are remote');
    expect(
      'TIR-032',
      await topic.offset(topic.timestampOf(7)),
      'offset for a time in a segment with several attempts',
    ).equals(7n);
  },
});
