import { defineCase } from '../../case.ts';
import { createOnBrokers, fakeBrokerConfig } from '../../testkit/peers/fake-broker.ts';
import { fetchAsFollower } from '../../testkit/peers/follower-fetch.ts';
import { type JoinedBroker, joinCluster } from '../../testkit/peers/join-cluster.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';
import { openFetchSession, sessionBody } from '../../testkit/records/fetch-session.ts';
import { expectResponse } from '../../testkit/records/replies.ts';

const rackId = 'far';

/**
 * Each row has the log start and log end offset of both followers, the fetch offset of the consumer, and the
 * index of the follower that must be preferred, if any.
 */
const rows: readonly (readonly [
  first: readonly bigint[],
  second: readonly bigint[],
  offset: bigint,
  preferred?: number,
])[] = [
  [[0n, 3n], [0n, 2n], 2n, 0],
  [[0n, 3n], [0n, 4n], 2n, 1],
  [[0n, 3n], [2n, 4n], 2n, 1],
  [[0n, 3n], [2n, 4n], 1n, 0],
  [[1n, 3n], [2n, 4n], 0n],
  [[1n, 3n], [2n, 4n], 4n, 1],
  [[1n, 3n], [2n, 4n], 5n],
];

export default defineCase({
  id: 'fetch/closest-of-several',
  why: 'A consumer that is redirected to a follower that lacks its offset gets an error.',
  checks: ['FET-040', 'FET-045'],
  since: '3.9',
  controllers: 1,
  apis: { Fetch: 15 },
  config: {
    ...fakeBrokerConfig,
    'replica.selector.class': 'org.apache.kafka.common.replica.RackAwareReplicaSelector',
  },

  async run(context) {
    // Two fake followers are in the rack of the consumer. Of those whose log has the fetch offset, the leader
    // must prefer the one with the highest log end offset.
    const { client, cluster, expect, topicName } = context;
    const [node, topic] = [cluster.nodes[0]!, topicName()];
    const join = async (): Promise<JoinedBroker> => await joinCluster(context, { rack: rackId });
    const followers = [await join(), await join()];
    await createOnBrokers(context, topic, [node, ...followers.map(({ id }) => id)]);
    // The log of a follower ends between two batches.
    const bytes = batch(records(1, await wallClock(client)));
    for (let offset = 0; offset < 6; offset++) await client.store(topic, 0, bytes, { acks: 1 });

    await context.eachRequiredExample(rows, async ([first, second, from, preferred]) => {
      for (const [at, [logStartOffset = 0n, offset = 0n]] of [first, second].entries())
        await fetchAsFollower(context, followers[at]!, { node, topic, offset, logStartOffset });
      const { partition } = await client.fetch(topic, 0, from, { rackId, maxWaitMs: 0 });
      const what = `preferred replica for offset ${from} with followers at ${first.join('..')} and ${second.join('..')}`;
      expect('FET-040', partition.preferredReadReplica, what).equals(
        preferred === undefined ? -1 : followers[preferred]!.id,
      );
    });

    // In a fetch session, too, the preferred replica must come without a wait.
    const read = [{ topic, offset: 3n }];
    const session = await openFetchSession(client, context.untestable, { read });
    const body = await sessionBody(client, session, { maxWaitMs: 600_000 });
    const connection = await client.connect(node);
    await connection.send('Fetch', client.version('Fetch', 12), { ...body, minBytes: 1, rackId });
    const { responses } = expectResponse<'Fetch'>(
      expect,
      'FET-045',
      await connection.receive(),
      'reply to a Fetch that may wait',
    );
    expect(
      'FET-045',
      responses[0]?.partitions[0]?.preferredReadReplica,
      'preferred replica in a session',
    ).equals(followers[1]!.id);
  },
});
