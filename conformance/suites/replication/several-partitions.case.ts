import { NOT_LEADER_OR_FOLLOWER } from '../../../spec/protocol/generated/error-codes.ts';
import type { FetchRequest } from '../../../spec/protocol/generated/message-types.ts';
import { type CaseContext, defineCase } from '../../case.ts';
import { brokerSetting } from '../../testkit/admin/broker-settings.ts';
import { fakeBrokerConfig } from '../../testkit/peers/fake-broker.ts';
import { SessionLeader } from './session-leader.ts';

/** Expects that the waiting Fetch of the follower has its broker id and its replica.fetch.* settings. */
async function expectSettings(context: CaseContext, leader: SessionLeader): Promise<void> {
  const { cluster, expect } = context;
  const body: Partial<FetchRequest> = leader.waiting?.body ?? {};
  const replicaId = body.replicaState?.replicaId ?? body.replicaId;
  expect('REP-025', replicaId, 'replica id').equals(cluster.nodes[0]);
  await context.eachExample(
    [
      ['replica.fetch.wait.max.ms', body.maxWaitMs],
      ['replica.fetch.min.bytes', body.minBytes],
      ['replica.fetch.response.max.bytes', body.maxBytes],
      ['replica.fetch.max.bytes', leader.listed[0]?.partitionMaxBytes],
    ] as const,
    async ([name, sent]) => {
      expect('REP-025', String(sent), `${name} in the Fetch`).equals(await brokerSetting(context, name));
    },
  );
}

export default defineCase({
  id: 'replication/several-partitions',
  why: 'The leader knows the position of a follower only from its fetch session, and one failing partition must not stop the others.',
  checks: ['REP-016', 'REP-024', 'REP-025'],
  since: '3.9',
  controllers: 1,
  needs: ['listen'],
  apis: { Fetch: 13, DescribeConfigs: 1, DeleteTopics: 0 },
  config: fakeBrokerConfig,

  async run(context) {
    // The case acts as the leader of several partitions, and changes their logs step by step. After each step
    // the offsets that the real follower has reported in its fetch session must match these logs.
    const { client, expect, topicName } = context;
    const leader = await SessionLeader.open(context);
    const followed = async (what: string): Promise<void> => {
      await leader.serve();
      expect('REP-024', leader.known, `log start and fetch offsets in the session ${what}`, 'offset')
        .equals(leader.wanted)
        .orStop();
    };
    const [a, b] = await leader.lead(topicName('first'), 2);
    await followed('at the start');
    await expectSettings(context, leader);

    b!.logEndOffset = 3n;
    await followed('after records for one partition');

    // Meanwhile the Fetch at the first leader waits.
    const other = await SessionLeader.open(context);
    const [elsewhere] = await other.lead(topicName('other'), 1);
    elsewhere!.logEndOffset = 2n;
    await other.serve();
    expect('REP-024', other.known, 'offsets in the session with another leader', 'offset').equals(
      other.wanted,
    );

    b!.logStartOffset = 1n;
    await followed('after a new log start offset');
    const [c] = await leader.lead(topicName('second'), 1);
    c!.logEndOffset = 1n;
    await followed('with another topic');
    await client.deleteTopic(topicName('second'));
    leader.partitions.delete(`${topicName('second')}-0`);
    await followed('after a topic was deleted');
    expect('REP-016', leader.listedUnchanged, 'partitions that were listed without a change').equals([]);
    const outOfTurn = leader.epochs.filter((epoch, at) => epoch > 0 && epoch !== leader.epochs[at - 1]! + 1);
    expect('REP-016', outOfTurn, 'session epochs that do not follow the one before').equals([]);

    a!.errorCode = NOT_LEADER_OR_FOLLOWER;
    [a!.logEndOffset, b!.logEndOffset] = [4n, 5n];
    await followed('after an error of one partition');
    await leader.hangUp();
    await followed('after a closed connection');
    a!.logEndOffset = 2n;
    await followed('after the log of the leader became shorter');
    Object.assign(a!, { logStartOffset: 7n, logEndOffset: 8n });
    Object.assign(b!, { logStartOffset: 6n, logEndOffset: 6n });
    await followed('after both logs began later');
  },
});
