/**
 * Requirements of the assignors, with which the consumer that leads a group distributes the partitions.
 *
 * Shape   spliced by id into `spec/text/25-groups.md`.
 */
import { area, must } from './define.ts';

const consumer = 'kafka@4.3.1:clients/src/main/java/org/apache/kafka/clients/consumer';
const always = { modes: ['zk', 'kraft'], since: '2.8' } as const;

/** Append only: a number is never given twice. */
export const asg = area('ASG', {
  'ASG-001': must({
    title: 'The range assignor divides each topic into contiguous ranges',
    text: `For each topic the assignor "range" MUST give the members that subscribe to it contiguous ranges of its
      partitions: members with an instance id first, by this id, then the others by member id. All ranges have the
      same size, but if the partitions cannot be divided evenly, the first members get one more. (Members and
      replicas with racks can get other partitions.)`,
    why: 'Topics with the same keys and partitions are joined: the same member has to get the same partition of each.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: always,
    seenBy: ['mechanism'],
    source: [
      `${consumer}/RangeAssignor.java`,
      `${consumer}/internals/AbstractPartitionAssignor.java#MemberInfo`,
    ],
  }),
  'ASG-002': must({
    title: 'The round-robin assignor gives each partition to the next member',
    text: `The assignor "roundrobin" MUST go through the partitions of all subscribed topics, by topic name and number,
      and give each to the next member that subscribes to its topic, in the order of ASG-001 and from the beginning
      again after the last.`,
    why: 'Members written in different languages can lead the same group in turn; partitions should then stay where they are.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: always,
    seenBy: ['mechanism'],
    source: [`${consumer}/RoundRobinAssignor.java#assign`],
  }),
  'ASG-003': must({
    title: 'The sticky assignor balances the partitions and minimises movement',
    text: `The assignor "sticky" MUST give each partition of a subscribed topic to exactly one member that subscribes to
      it. If all members subscribe to the same topics, their numbers of partitions MUST differ by one at most. As many
      partitions as this permits MUST stay with the member that owned them.`,
    why: 'A partition that moves loses the state that its consumer has built up.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: always,
    seenBy: ['mechanism'],
    source: ['KIP-54', `${consumer}/internals/AbstractStickyAssignor.java`],
  }),
  'ASG-004': must({
    title: 'The cooperative sticky assignor does not assign a partition that another member still owns',
    text: `The assignor "cooperative-sticky" MUST leave out each partition that another member of the group still owns, and
      MUST give each partition without an owner to a member that subscribes to its topic.`,
    why: `Members keep reading during a rebalance. A partition moves in two steps: its owner gives it up, and the next
      rebalance assigns it.`,
    profile: 'protocol',
    harm: 'data',
    trigger: 'fault',
    applies: always,
    seenBy: ['mechanism'],
    source: ['KIP-429', `${consumer}/CooperativeStickyAssignor.java#adjustAssignment`],
  }),
  'ASG-005': must({
    title: 'The uniform assignor balances the partitions and minimises movement',
    text: `In the consumer protocol (KIP-848) the assignor "uniform" MUST give each partition of a subscribed topic to exactly
      one member that subscribes to it. If all members subscribe to the same topics, their numbers of partitions MUST
      differ by one at most. As many partitions as this permits MUST stay with the member that owned them.`,
    why: 'A partition that moves loses the state that its consumer has built up.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '4.0' },
    seenBy: ['mechanism', 'wire'],
    source: [
      'KIP-848',
      'kafka@4.3.1:group-coordinator/src/main/java/org/apache/kafka/coordinator/group/assignor/UniformAssignor.java',
    ],
  }),
});
