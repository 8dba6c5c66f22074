import {
  NONE,
  NOT_LEADER_OR_FOLLOWER,
  UNKNOWN_TOPIC_ID,
  UNKNOWN_TOPIC_OR_PARTITION,
} from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';
import { eventualPartition, partitionState } from '../../testkit/cluster/replicas.ts';
import { createOnBrokers, FakeBroker, fakeBrokerConfig, uuidOf } from '../../testkit/peers/fake-broker.ts';

type Assignment = readonly [
  what: string,
  directoryId: string,
  topicId: string,
  partitionIndex: number,
  errorCode: number,
];

export default defineCase({
  id: 'directories/assigned-replicas',
  why: 'The controller knows the replicas of a failed directory only from two reports, which can arrive in either order.',
  checks: ['DIR-029', 'DIR-030'],
  controllers: 1,
  apis: { Metadata: 10 },
  config: fakeBrokerConfig,

  async run(context) {
    // A fake broker assigns its replicas to directories, and reports one directory as
    // offline. It loses the leadership of the partitions there, whether it assigned them before (`early`) or
    // after (`late`) the report. It keeps the one in its working directory (`spared`).
    const { client, expect, topicName } = context;
    const other = await FakeBroker.join(context);
    const broker = await FakeBroker.open(context);
    const [working, failing] = [uuidOf(`working ${broker.id}`), uuidOf(`failing ${broker.id}`)];
    const empty = uuidOf(`empty ${broker.id}`);
    await broker.register('first', { logDirs: [working, failing, empty] });
    await broker.untilUnfenced();
    const create = async (label: string, replicas = [broker.id, other.id]) => {
      const name = topicName(label);
      await createOnBrokers(context, name, replicas);
      return { name, id: await client.topicId(name) };
    };
    const [early, late, spared] = [await create('early'), await create('late'), await create('spared')];
    const foreign = await create('foreign', [other.id]);
    const assign = async (id: string, topicId: string, partitionIndex = 0, brokerEpoch = broker.epoch) => {
      const directories = [{ id, topics: [{ topicId, partitions: [{ partitionIndex }] }] }];
      return await broker.call('AssignReplicasToDirs', { brokerId: broker.id, brokerEpoch, directories });
    };

    const valid: readonly Assignment[] = [
      ['a replica', failing, early.id, 0, NONE],
      ['a replica in another directory', working, spared.id, 0, NONE],
    ];
    const invalid: readonly Assignment[] = [
      ['an unknown topic', working, uuidOf('no topic'), 0, UNKNOWN_TOPIC_ID],
      ['an unknown partition', working, early.id, 1, UNKNOWN_TOPIC_OR_PARTITION],
      ['a partition of another broker', working, foreign.id, 0, NOT_LEADER_OR_FOLLOWER],
    ];
    const expectResult = async ([
      what,
      id,
      topicId,
      partitionIndex,
      errorCode,
    ]: Assignment): Promise<void> => {
      const answer = await assign(id, topicId, partitionIndex);
      const outcome = expect('DIR-029', answer.errorCode, `error code for ${what}`).equals(NONE);
      // The checks of DIR-030 rely on the valid assignments.
      if (errorCode === NONE) outcome.orStop();
      if (!outcome.passed) return;
      expect('DIR-029', answer.directories, `result for ${what}`).equals([
        { id, topics: [{ topicId, partitions: [{ partitionIndex, errorCode }] }] },
      ]);
    };
    await context.eachRequiredExample(valid, expectResult);
    await context.eachExample(invalid, expectResult);
    await independently(context, async () => {
      const stale = await assign(failing, spared.id, 0, broker.epoch - 1n);
      expect('DIR-029', stale.errorCode, 'error code for an earlier broker epoch').isError(
        'STALE_BROKER_EPOCH',
      );
    });

    const reported = await broker.heartbeat({ offlineLogDirs: [empty, failing] });
    expect(
      'DIR-030',
      reported.errorCode,
      'error code of a heartbeat with two offline directories, one of them empty',
    )
      .isError('NONE')
      .orStop();
    await assign(failing, late.id);
    await context.eachRequiredExample([early, late], async ({ name }) => {
      const { leader, isr } = await eventualPartition(client, name, (state) => state.leader === other.id);
      expect('DIR-030', { leader, isr }, `leader and ISR of ${name}`, 'cluster-state').equals({
        leader: other.id,
        isr: [other.id],
      });
    });
    const { leader } = await partitionState(client, spared.name);
    expect('DIR-030', leader, 'leader of a partition in the other directory', 'cluster-state').equals(
      broker.id,
    );
  },
});
