import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { absentBroker, nextLeaderEpoch } from '../../testkit/admin/leader-epochs.ts';
import { fakeBrokerConfig } from '../../testkit/peers/fake-broker.ts';
import { fillPartition } from '../../testkit/records/fetches.ts';
import { endOfEpoch } from '../../testkit/records/list-offsets.ts';
import { expectEndOfSkippedEpoch } from './skipped-epoch.ts';

const version = 3;

export default defineCase({
  id: 'offsets/epoch-without-records',
  why: 'Followers request epoch end offsets from a new leader before it has appended any record.',
  checks: ['OLE-001', 'OLE-002', 'OLE-003', 'OLE-008'],
  controllers: 1,
  apis: { OffsetForLeaderEpoch: version },
  config: fakeBrokerConfig,

  async run(context) {
    // Store two records, and begin two more leader epochs without an append. Every epoch then ends at
    // offset 2.
    const { client, cluster, expect, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic, { replicas: cluster.nodes });
    await fillPartition(client, topic, { batches: 1, recordsEach: 2 });
    const absent = await absentBroker(context);
    const endOf = async (leaderEpoch: number, currentLeaderEpoch: number) =>
      await client.eventually(
        async () => await endOfEpoch(client, version, { topic, leaderEpoch, currentLeaderEpoch }),
        ({ errorCode }) => errorCode === NONE,
      );

    const first = await nextLeaderEpoch(context, topic, absent);
    const current = await endOf(first, first);
    expect('OLE-003', current, 'end of the current epoch').equals({
      errorCode: NONE,
      epoch: first,
      endOffset: 2n,
    });
    const earlier = { errorCode: NONE, epoch: first - 1, endOffset: 2n };
    expect('OLE-001', await endOf(first - 1, first), 'end of the epoch before it').equals(earlier);
    const second = await nextLeaderEpoch(context, topic, absent);
    expectEndOfSkippedEpoch(
      expect,
      await endOf(first, second),
      first,
      earlier,
      'end of an epoch without records',
    );
  },
});
