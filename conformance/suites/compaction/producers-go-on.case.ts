import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch } from '../../testkit/records/batches.ts';
import { rowsOf, Table } from '../../testkit/records/compacted-topic.ts';
import { untilServed } from '../../testkit/records/list-offsets.ts';

export default defineCase({
  id: 'compaction/producers-go-on',
  why: 'A producer can continue although newer records of others replaced all of its own.',
  checks: ['CMP-007'],
  needs: ['lifecycle'],
  apis: { InitProducerId: 0 },
  waitsFor: ['compaction'],
  axes: { how: ['kill', 'clean', 'none'] },
  destructive: true,
  minEvidence: { recognised: 1, appended: 1 },

  async run(context) {
    const { client, cluster, expect, axis, evidence, topicName } = context;
    const table = await Table.create(context, topicName());
    const { producerId, producerEpoch } = await client.initProducerId();
    const timestamp = await wallClock(client);
    const said = (baseSequence: number) => ({ producerId, producerEpoch, baseSequence });
    const records = ['k0', 'k1', 'k2'].map((key) => ({ key, value: `of-${key}`, timestamp }));
    await table.sendRecords(records, said(0));
    await table.sendRecords(records, said(3));
    const last = table.sent.length;
    await table.send(rowsOf(30, 3, 'other'));
    await table.close();
    await table.cleaned('CMP-007');

    const base = BigInt(last - 3);
    if (axis.how !== 'none') {
      const leader = await client.leaderOf(table.topic);
      await cluster.restart(leader, axis.how === 'kill' ? 'kill' : 'clean');
      await untilServed(client, table.topic);
    }
    const retry = await client.produce(table.topic, 0, batch(records, said(3)));
    expect('CMP-007', retry.errorCode, 'error code of the last batch sent again').equals(NONE);
    expect('CMP-007', retry.baseOffset, 'base offset of the last batch sent again').equals(base);
    if (retry.baseOffset === base) evidence('recognised');
    const gap = await client.produce(table.topic, 0, batch(records, said(9)));
    expect('CMP-007', gap.errorCode, 'error code after a gap in the sequence').isError(
      'OUT_OF_ORDER_SEQUENCE_NUMBER',
    );
    const next = await client.produce(table.topic, 0, batch(records, said(6)));
    expect('CMP-007', next.errorCode, 'error code of the next sequence').equals(NONE);
    if (next.errorCode === NONE) evidence('appended');
    await client.expectAlive();
  },
});
