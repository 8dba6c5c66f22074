import { defineCase } from '../../case.ts';
import { deleteRecords } from '../../testkit/admin/delete-records.ts';
import { recordRows } from '../../testkit/tiered/rows.ts';
import { afterTiering, createMostlyRemote, TieredTopic } from '../../testkit/tiered/tiered-topic.ts';

export default defineCase({
  id: 'tiered/deleted-before-a-kill',
  why: 'A remote segment keeps its deleted records until the log start offset has passed all of them.',
  checks: ['TIR-059'],
  since: '3.9',
  needs: ['remote', 'restart', 'kill'],
  apis: { DeleteRecords: 0 },
  destructive: true,

  async run(context) {
    // Delete the records below offset 7, inside the segment of offsets 5 to 9: in one topic after its copy,
    // in another before. After a kill, offsets 5 and 6 must not be served again.
    const { client, cluster, expect } = context;
    const replicas = cluster.nodes.slice(0, 1);
    const copiedFirst = await createMostlyRemote(context, { suffix: 'copied-first', replicas });
    const deletedFirst = await TieredTopic.create(context, { suffix: 'deleted-first', replicas });
    await deletedFirst.write(9);
    for (const { name } of [copiedFirst, deletedFirst]) await deleteRecords(client, name, 7n);
    await deletedFirst.write(14);
    await deletedFirst.untilRemote(20n);

    await cluster.restart(replicas[0]!, 'kill');
    await afterTiering(context);
    await context.eachExample(
      [
        [copiedFirst, 'after its copy'],
        [deletedFirst, 'before its copy'],
      ] as const,
      async ([topic, when]) => {
        const what = `of a segment with DeleteRecords ${when}`;
        await topic.expectRead('TIR-059', `the remaining records ${what}`, 7n);
        const { errorCode, batches } = await topic.fetch(5n);
        const deleted = recordRows(batches).filter(({ offset }) => offset < 7n);
        expect('TIR-059', deleted, `the deleted records ${what}`, 'records').equals([]);
        expect('TIR-059', errorCode, `error code at a deleted offset ${what}`).isError('OFFSET_OUT_OF_RANGE');
      },
    );
  },
});
