/**
 * What can happen while the proxy holds back a request or a response of the client under test: calls of the
 * application, and changes of the cluster and the group.
 *
 * Units   real milliseconds.
 */
import type { ClientArgs, ClientOperation } from '../../../driver/subject/client-adapter.ts';
import { moveCoordinator } from '../coordinator-at.ts';
import { OtherMembers } from '../other-members.ts';
import type { ClientSetup } from './application.ts';
import type { Role } from './roles.ts';
import { readUnreplicated } from './unreplicated-records.ts';

interface Steps {
  /** Returns false if the event cannot happen to a client in this state. */
  readonly whileHeld: () => Promise<unknown>;
  readonly afterwards?: () => Promise<unknown>;
}

export interface Event {
  readonly name: string;
  readonly needs?: readonly ClientOperation[];
  /** Runs before the message is held. */
  prepare(setup: ClientSetup): Steps | Promise<Steps>;
}

/** A call that takes longer waits for the held message. */
const callMs = 600;
const rebalanceMs = 5_000;

/** Lets the application make a call, and waits a short time for its result. */
async function call<Name extends ClientOperation>(
  { context: { subject } }: ClientSetup,
  operation: Name,
  args: ClientArgs<Name>,
): Promise<void> {
  await subject.call(operation, args);
  await subject.within(callMs, () => subject.openCall === undefined);
}

/** Defines an event that happens entirely while the message is held. */
const inOneStep =
  (whileHeld: (setup: ClientSetup) => Promise<unknown>) =>
  (setup: ClientSetup): Steps => ({ whileHeld: () => whileHeld(setup) });

/** Seeks forwards in a new consumer, and backwards in one that has read everything. */
export const seek: Event = {
  name: 'the application seeks',
  needs: ['consumer.seek'],
  prepare: inOneStep((setup) => {
    const targets = setup.topic.indexes.flatMap(
      (partition) => setup.topic.recordsIn(partition).slice(-2)[0] ?? [],
    );
    return call(setup, 'consumer.seek', {
      offsets: targets.map(({ partition, offset }) => ({ partition, offset })),
    });
  }),
};

const pause: Event = {
  name: 'the application pauses, and resumes later',
  needs: ['consumer.pause', 'consumer.resume'],
  prepare: (setup) => ({
    whileHeld: () => call(setup, 'consumer.pause', {}),
    afterwards: () => call(setup, 'consumer.resume', {}),
  }),
};

const resume: Event = {
  name: 'the application pauses and resumes',
  needs: ['consumer.pause', 'consumer.resume'],
  prepare: inOneStep(async (setup) => {
    await call(setup, 'consumer.pause', {});
    await call(setup, 'consumer.resume', {});
  }),
};

const commit: Event = {
  name: 'the application commits',
  needs: ['consumer.commit'],
  prepare: inOneStep((setup) => call(setup, 'consumer.commit', {})),
};

const subscribe: Event = {
  name: 'the application subscribes to a second topic',
  needs: ['consumer.subscribe'],
  async prepare(setup) {
    const second = setup.context.topicName('second');
    await setup.context.client.createTopic(second);
    return { whileHeld: () => call(setup, 'consumer.subscribe', { topics: [setup.topic.name, second] }) };
  },
};

const election: Event = {
  name: 'a follower becomes the leader',
  prepare: inOneStep(({ topic }) => topic.assign(topic.replicasOf(0).toReversed())),
};

const reassignment: Event = {
  name: 'the partitions move to another broker and back',
  prepare: inOneStep(async ({ topic }) => {
    const replicas = topic.replicasOf(0);
    await topic.assign([topic.brokerWithout(0)]);
    await topic.assign(replicas);
  }),
};

/**
 * The consumer reads two records that only the leader has, and then a follower is elected. It uses partition
 * 1, because other steps of the trial write to partition 0.
 */
const truncation: Event = {
  name: 'an unclean election truncates the log',
  async prepare(setup) {
    const { context, topic } = setup;
    if (context.subject.events.length === 0) return { whileHeld: async () => false };
    const unreplicated = await readUnreplicated(setup, 1);
    return {
      async whileHeld() {
        await topic.moveLeader(1);
        unreplicated.end();
        context.proxy.note('the new leader of partition 1 lacks the last two records');
        await topic.write(3, 1);
      },
    };
  },
};

const rebalance: Event = {
  name: 'other members join, and leave later',
  prepare({ context }) {
    const others = new OtherMembers(context);
    return {
      whileHeld: async () =>
        context.proxy.sent('JoinGroup').length > 0 && (await others.join(1 + context.random(3))),
      async afterwards() {
        await context.subject.within(rebalanceMs, () => others.isSettled);
        await others.leave();
      },
    };
  },
};

/**
 * Lists the events for this kind of client. The move of the coordinator is last, because the coordinator
 * moves back when that trial ends.
 */
export function eventsOf({ name, coordinator }: Role): Event[] {
  const events =
    name === 'consumer'
      ? [seek, pause, resume, commit, election, reassignment, rebalance, truncation, subscribe]
      : [election, reassignment];
  if (coordinator === undefined) return events;
  const prepare = inOneStep(({ context }) => moveCoordinator(context, coordinator));
  return [...events, { name: 'the coordinator moves', prepare }];
}
