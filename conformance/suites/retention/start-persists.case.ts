import { defineCase } from '../../case.ts';
import { deleteRecords } from '../../testkit/admin/delete-records.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';
import { untilServed } from '../../testkit/records/list-offsets.ts';
import { earliestOffset } from '../../testkit/records/retention.ts';

export default defineCase({
  id: 'retention/start-persists',
  why: 'Deleted records must not return after a restart.',
  checks: ['RET-007', 'DRC-002'],
  needs: ['restart'],
  apis: { DeleteRecords: 0 },
  destructive: true,
  sharesFaults: true,

  async run(context) {
    const { client, cluster, expect, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    await client.store(topic, 0, batch(records(6, await wallClock(client))));
    await deleteRecords(client, topic, 2n); // This offset is inside the only batch.
    expect
      .undeclared('DRC-001.1', await earliestOffset(context, topic), 'log start offset before the restart')
      .equals(2n)
      .orStop();

    await cluster.restart(await client.leaderOf(topic), 'clean');
    await untilServed(client, topic);
    expect('RET-007', await earliestOffset(context, topic), 'log start offset after a clean restart').equals(
      2n,
    );
    const below = await client.fetch(topic, 0, 1n);
    expect('DRC-002', below.errorCode, 'error code of a Fetch below the start').isError(
      'OFFSET_OUT_OF_RANGE',
    );
  },
});
