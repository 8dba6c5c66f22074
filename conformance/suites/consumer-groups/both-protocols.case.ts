import { defineCase } from '../../case.ts';
import { findGroup, groupApis } from '../../testkit/groups/classic-group.ts';
import type { Member } from '../../testkit/groups/classic-member.ts';
import { encodeSubscription } from '../../testkit/groups/classic-requests.ts';
import {
  Consumer,
  consumerApis,
  consumerProtocolRelease,
  namesOfPartitions,
  newMemberId,
} from '../../testkit/groups/consumer-member.ts';
import type { Tree } from '../../wire/tree.ts';
import { decodeAssignment } from './classic-bytes.ts';

/**
 * Sends heartbeats of all members, and rejoins the classic one whenever it is told to. Returns its partitions
 * after six heartbeats in a row without an error.
 */
async function follow(
  member: Member,
  others: readonly Consumer[],
  sleep: () => Promise<void>,
): Promise<string[]> {
  let has: string[] = [];
  for (let calm = 0, beat = 0; calm < 6 && beat < 100; beat++) {
    for (const other of others) await other.beat();
    if ((await member.heartbeat()) === 0) calm += 1;
    else {
      calm = 0;
      await member.join(); // After an error the loop tries again.
      const synced: Tree = await member.sync();
      if (synced.errorCode === 0) has = decodeAssignment(synced.assignment as Uint8Array);
    }
    await sleep();
  }
  return has;
}

export default defineCase({
  id: 'consumer-groups/both-protocols',
  why: 'An application changes to the consumer protocol with a rolling restart.',
  checks: ['CGP-016'],
  apis: { ...groupApis, ...consumerApis, DescribeGroups: 0 },
  since: consumerProtocolRelease,

  async run(context) {
    // A member with the consumer protocol joins a classic group, and the two members share four partitions.
    // When it leaves, the group becomes a classic one again.
    const { client, expect, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic, { partitions: 4 });
    const group = await findGroup(context);
    const protocols = [{ name: 'range', metadata: encodeSubscription(topic) }];
    const classic = await group.member({ protocols });
    await classic.mustJoin();
    // The bytes are an assignment of version 0 without partitions or user data.
    await classic.mustSync({ [classic.id]: new Uint8Array([0, 0, 0, 0, 0, 0, 255, 255, 255, 255]) });

    const names = new Map([[await client.topicId(topic), topic]]);
    const { connection } = await group.member();
    const fresh = new Consumer(client, connection, group.id, names, newMemberId(context, 0), {
      topics: [topic],
    });
    const first = await fresh.beat();
    expect('CGP-016', first.errorCode, 'join with the consumer protocol').isError('NONE').orStop();
    const sleep = async (): Promise<void> => await client.sleep(250);
    const shared = await follow(classic, [fresh], sleep);
    const both = [...shared, ...fresh.has()].sort();
    expect('CGP-016', both, 'partitions of both members').equals(namesOfPartitions(topic, 4));
    expect('CGP-016', shared.length, 'partitions of the member with the classic protocol').equals(2);

    expect('CGP-016', await fresh.leave(), 'error code when the other member leaves').isError('NONE');
    await classic.heartbeatUntilError();
    const joined = await classic.join();
    expect('CGP-016', [joined.errorCode, joined.leader], 'error code and leader of the next generation', [
      'error',
      'cluster-state',
    ]).equals([0, classic.id]);
    const { groupState } = await group.describe();
    expect('CGP-016', groupState, 'state as a group with the classic protocol', 'cluster-state').equals(
      'CompletingRebalance',
    );
  },
});
