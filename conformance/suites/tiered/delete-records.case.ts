import { defineCase } from '../../case.ts';
import { deleteRecords } from '../../testkit/admin/delete-records.ts';
import { offsetSpec } from '../../testkit/records/list-offsets.ts';
import { afterTiering, createMostlyRemote } from '../../testkit/tiered/tiered-topic.ts';

export default defineCase({
  id: 'tiered/delete-records',
  why: 'Deleted records must not come back from a remote segment that still has them.',
  checks: ['TIR-014'],
  since: '3.9',
  needs: ['remote'],
  apis: { DeleteRecords: 0 },

  async run(context) {
    // The log has 23 records, five to a segment, and the first 20 are only remote. After each DeleteRecords
    // the log starts exactly at its offset, even if a remote segment still has earlier records.
    const { client, expect } = context;
    const topic = await createMostlyRemote(context);
    // Inside a remote segment, at the last and the first offset of one, and inside the local one.
    for (const start of [7n, 9n, 15n, 21n]) {
      const deleted = await deleteRecords(client, topic.name, start);
      expect('TIR-014.1', deleted.errorCode, `error code of DeleteRecords to ${start}`)
        .isError('NONE')
        .orStop();
      if (start === 9n) await afterTiering(context);
      expect(
        'TIR-014.1',
        await topic.offset(offsetSpec.earliest),
        `log start offset after DeleteRecords to ${start}`,
      ).equals(start);
      expect(
        'TIR-014',
        (await topic.fetch(start - 1n)).errorCode,
        `error code of a Fetch below ${start}`,
      ).isError('OFFSET_OUT_OF_RANGE');
      await topic.expectRead('TIR-014', `the records from ${start} on`, start);
    }
    // The segment is copied with a record that is deleted already.
    await topic.write(10);
    await topic.untilRemote(30n);
    expect(
      'TIR-014.1',
      await topic.offset(offsetSpec.earliest),
      'log start offset after the next copies',
    ).equals(21n);
    expect(
      'TIR-014',
      (await topic.fetch(20n)).errorCode,
      'error code at the deleted offset of a later copy',
    ).isError('OFFSET_OUT_OF_RANGE');
    await topic.expectRead('TIR-014', 'the records of a segment that was copied after DeleteRecords', 21n);
  },
});
