import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { electingApis, longSessionSettings, moveLeader } from '../../testkit/admin/move-leader.ts';
import { untilInSync } from '../../testkit/cluster/replicas.ts';
import { ClientSession, fetchInSession, type ReadPartition } from '../../testkit/records/fetch-session.ts';
import { fillPartition } from '../../testkit/records/fetches.ts';

/** From version 11 on a follower serves consumers too. */
const lastOnlyForLeaders = 10;

export default defineCase({
  id: 'fetch-sessions/leader-moves',
  why: 'A consumer whose incremental Fetch lists no partitions learns of a leader change only from an error.',
  checks: ['FSN-006', 'FSN-005'],
  apis: { ...electingApis, Fetch: 7 },
  nodes: 2,
  optionalConfig: longSessionSettings,

  async run(context) {
    // Move the leadership away from the broker that has the session, and back. Incremental responses must
    // have an error for the partition meanwhile, and its records afterwards.
    const { client, cluster, expect, topicName, untestable } = context;
    const [sessionBroker, other] = cluster.nodes as [number, number];
    const topic = topicName();
    await client.createTopic(topic, { replicas: [sessionBroker, other] });
    const connection = await client.connect(sessionBroker);
    const version = client.version('Fetch', lastOnlyForLeaders);
    const read = [{ topic, offset: 0n }];
    const opening = await fetchInSession(client, { id: 0, epoch: 0 }, { version, read }, connection);
    if (opening.sessionId === 0) untestable('the broker created no fetch session');
    const session = new ClientSession(client, version, opening);
    const next = async (): Promise<ReadPartition | undefined> => {
      const { errorCode, partitions } = await session.fetch({}, connection);
      if (errorCode !== NONE) untestable('the broker has not kept the fetch session');
      return partitions.get(`${topic}-0`);
    };

    await moveLeader(context, topic, other);
    const errorWithoutSession = async (): Promise<number> =>
      (await client.fetch(topic, 0, 0n, { version, connection, maxWaitMs: 0 })).errorCode;
    if ((await client.eventually(errorWithoutSession, Boolean)) === 0)
      untestable('the former leader responds without an error');
    for (const which of ['first', 'second'])
      expect(
        'FSN-006.1',
        (await next())?.errorCode ?? 0,
        `error code in the ${which} response of the former leader`,
        'error',
      ).notEquals(NONE);

    await fillPartition(client, topic, { batches: 1, recordsEach: 1 });
    await untilInSync(client, topic, [sessionBroker, other]);
    await moveLeader(context, topic, sessionBroker);
    const served = await client.eventually(next, (found) => Boolean(found?.offsets.length));
    expect('FSN-005', served?.offsets, 'offsets when the broker leads again', 'records').equals([0n]);
  },
});
