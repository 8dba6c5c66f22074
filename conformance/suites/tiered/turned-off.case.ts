import { defineCase } from '../../case.ts';
import { offsetSpec } from '../../testkit/records/list-offsets.ts';
import { afterTiering, createMostlyRemote } from '../../testkit/tiered/tiered-topic.ts';
import { segmentObjects, untilRemovedBelow } from './objects.ts';

export default defineCase({
  id: 'tiered/turned-off',
  why: 'Without its remote tier a partition begins at its first local record.',
  checks: ['TIR-018'],
  since: '3.9',
  needs: ['remote'],
  apis: { ListOffsets: 9, IncrementalAlterConfigs: 0 },

  async run(context) {
    // The first 20 of 23 records are only remote. Turning tiering off with deletion moves the log start
    // offset to 20. Afterwards nothing is copied, and local retention no longer applies.
    const { expect, offers } = context;
    const topic = await createMostlyRemote(context);
    await topic.untilLocalStart(20n);
    await topic.change({ 'remote.storage.enable': 'false', 'remote.log.delete.on.disable': 'true' });
    expect('TIR-018', await topic.untilOffset(offsetSpec.earliest, 20n), 'log start offset')
      .equals(20n)
      .orStop();
    expect('TIR-018', await topic.offset(offsetSpec.latestTiered), 'highest copied offset').equals(-1n);
    expect('TIR-018', (await topic.fetch(19n)).errorCode, 'error code at a remote offset').isError(
      'OFFSET_OUT_OF_RANGE',
    );
    if (offers('objects'))
      expect('TIR-018', await untilRemovedBelow(context, topic, 20n), 'remote segments').equals([]);

    await topic.write(10);
    await afterTiering(context);
    await topic.expectRead('TIR-018', 'the local records, with local.retention.bytes=1 still set', 20n);
    if (offers('objects'))
      expect('TIR-018', await segmentObjects(context, topic), 'remote objects of later segments').equals([]);
  },
});
