import { defineCase } from '../../case.ts';
import { asList } from '../../driver/client/destinations.ts';
import { errorCodeOf } from '../../driver/client/response-errors.ts';
import { preparation } from '../../driver/waits.ts';
import { Brokers } from '../../testkit/cluster/brokers.ts';
import { Coordinator, coordinatorMovedErrors } from '../../testkit/cluster/coordinator.ts';
import { createDurableTopic } from '../../testkit/cluster/durable-topics.ts';
import { findGroup, groupApis } from '../../testkit/groups/classic-group.ts';
import { Member } from '../../testkit/groups/classic-member.ts';
import { Commits, commitApis } from '../../testkit/groups/commits.ts';
import type { Tree } from '../../wire/tree.ts';

/** Longer than the first rebalance of a group waits by default. */
const joinMs = 5_000;

export default defineCase({
  id: 'guarantees/one-group-coordinator',
  why: 'Clients keep their coordinator until it refuses them, so a broker that is not the coordinator must not keep a group of its own.',
  checks: ['GUA-027'],
  nodes: 3,
  apis: { ...groupApis, ...commitApis },

  async run(context) {
    // Send OffsetFetch, OffsetCommit and JoinGroup to the brokers that are not the coordinator. Each must
    // redirect the client, or act on the same offsets and members as the coordinator.
    const { client, expect, topicName } = context;
    const brokers = new Brokers(context);
    const topic = topicName();
    await createDurableTopic(brokers, topic);
    const isRefused = (errorCode: unknown, what: string): boolean => {
      if (errorCode !== 0)
        expect('GUA-027.1', errorCode, `error code of ${what}`).isOneOfErrors(coordinatorMovedErrors);
      return errorCode !== 0;
    };

    const commits = new Commits(new Coordinator(brokers, 'group', topicName('offsets')), topic, 1);
    const others = brokers.others(await commits.commitAll());
    await context.eachRequiredExample((await commits.areReadable(expect)) ? others : [], async (node) => {
      const fetched = await brokers.waitFor(
        preparation('a response to OffsetFetch'),
        async () => await brokers.ask(node, ...commits.fetchRequest),
      );
      if (!isRefused(errorCodeOf('OffsetFetch', fetched), `OffsetFetch at broker ${node}`))
        commits.expectIn(fetched, expect, 'GUA-027.1', `at broker ${node}`);
      const errorCode = await brokers.waitFor(
        preparation('a response to OffsetCommit'),
        async () => await commits.commitAt(node),
      );
      isRefused(errorCode, `OffsetCommit at broker ${node}`);
      commits.expectIn(
        await commits.fetch(),
        expect,
        'GUA-027.1',
        `at the coordinator after a commit at broker ${node}`,
      );
    });

    const group = await findGroup(context);
    const [first] = (await group.stable({})) as [Member];
    await context.eachRequiredExample(
      brokers.others(await new Coordinator(brokers, 'group', group.id).node()),
      async (node) => {
        const second = new Member(client, await client.connect(node), group.id, {});
        await second.sendJoin();
        // No answer: the broker waits for the first member to join again.
        const joined: Tree | undefined = await second.poll(joinMs);
        if (joined === undefined || isRefused(joined.errorCode, `JoinGroup at broker ${node}`)) return;
        const isAlone = joined.leader === joined.memberId && asList(joined.members).length === 1;
        expect(
          'GUA-027.1',
          isAlone && (await first.heartbeat()) === 0,
          `a second group at broker ${node}`,
        ).equals(false);
      },
    );
  },
});
