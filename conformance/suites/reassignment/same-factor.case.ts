import { defineCase } from '../../case.ts';
import { absentBroker } from '../../testkit/admin/leader-epochs.ts';
import { listedReassignment } from '../../testkit/admin/reassignments.ts';
import { firstErrorIn } from '../../testkit/cluster/no-effect.ts';
import { sortedIds } from '../../testkit/cluster/replicas.ts';
import { createOnBrokers, FakeBroker, fakeBrokerConfig } from '../../testkit/peers/fake-broker.ts';

export default defineCase({
  id: 'reassignment/same-factor',
  why: 'A tool that plans with the replicas in Metadata during a reassignment must not raise the replication factor by mistake.',
  checks: ['RAS-019'],
  controllers: 1,
  apis: { AlterPartitionReassignments: 1, ListPartitionReassignments: 0 },
  config: fakeBrokerConfig,

  async run(context) {
    // Move a partition with one replica to a broker that never serves, so that it has two for the time being.
    // With allow_replication_factor_change=false, a new target must still have exactly one.
    const { client, expect, topicName } = context;
    const { id: old } = await FakeBroker.join(context);
    const [added, other] = [await absentBroker(context), await absentBroker(context)];
    const name = topicName();
    await createOnBrokers(context, name, [old]);
    const reassign = async (replicas: readonly number[] | null): Promise<number> =>
      firstErrorIn(
        await client.call('AlterPartitionReassignments', 1, {
          timeoutMs: 30_000,
          allowReplicationFactorChange: false,
          topics: [{ name, partitions: [{ partitionIndex: 0, replicas }] }],
        }),
      );
    expect('RAS-019', await reassign([added]), 'error code of the first reassignment')
      .isError('NONE')
      .orStop();
    await context.eachExample(
      [
        [old, other],
        [old, added, other],
      ],
      async (replicas) => {
        expect(
          'RAS-019',
          await reassign(replicas),
          `error code for ${replicas.length} replicas during it`,
        ).isError('INVALID_REPLICATION_FACTOR');
      },
    );
    expect('RAS-019', await listedReassignment(client, name), 'replicas after the refusals').equals(
      sortedIds([old, added]),
    );
    expect('RAS-019', await reassign([other]), 'error code for one replica during it').isError('NONE');
    expect('RAS-019', await reassign(null), 'error code of a cancellation').isError('NONE');
  },
});
