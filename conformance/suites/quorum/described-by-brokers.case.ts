import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { metadataTopic } from '../../testkit/cluster/controllers.ts';
import type { Tree } from '../../wire/tree.ts';

export default defineCase({
  id: 'quorum/described-by-brokers',
  why: 'An administrator must be able to get the metadata quorum leader, and the lag of each voter, from any broker.',
  checks: ['QUO-070', 'QUO-094'],
  apis: { DescribeQuorum: 0 },

  async run({ client, expect, eachExample }) {
    const describe = async (topicName: string, partitionIndex: number): Promise<Tree> => {
      const topics = [{ topicName, partitions: [{ partitionIndex }] }];
      const answer = await client.call('DescribeQuorum', { topics });
      const [topic] = answer.topics;
      return (topic?.partitions as readonly Tree[] | undefined)?.[0] ?? {};
    };
    // A new leader knows the high watermark when it has committed a record of its epoch.
    const quorum = await client.eventually(
      async () => await describe(metadataTopic, 0),
      ({ errorCode, highWatermark }) => errorCode === NONE && (highWatermark as bigint) >= 0n,
    );
    const { errorCode, leaderId, leaderEpoch, highWatermark, currentVoters } = quorum;
    expect('QUO-070.1', errorCode, 'error code for the metadata log').isError('NONE').orStop();
    expect('QUO-070.1', highWatermark, 'high watermark').atLeast(0n);
    expect('QUO-070.1', leaderEpoch, 'leader epoch', 'cluster-state').atLeast(0);
    const leader = (currentVoters as readonly Tree[]).find(({ replicaId }) => replicaId === leaderId);
    expect('QUO-070.1', leader !== undefined, 'the leader is among the voters')
      .equals(true)
      .orStop();
    expect('QUO-070.1', leader?.logEndOffset, 'log end offset of the leader').atLeast(
      highWatermark as bigint,
    );

    await eachExample(
      [[metadataTopic, 1] as const, ['another', 0] as const],
      async ([topicName, partition]) => {
        const other = await describe(topicName, partition);
        expect('QUO-094', other.errorCode, `error code for ${topicName}-${partition}`).isError(
          'UNKNOWN_TOPIC_OR_PARTITION',
        );
      },
    );
  },
});
