/** Scenarios about leaders, followers and the ISR. */
import { hasEvent, isAnswered, leads, node, type Scenario, valuesOn } from '../model/scenario.ts';
import { lostWrites } from '../model/view.ts';

export const leaderFailover: Scenario = {
  id: 'leader-failover',
  title: 'A leader fails over with LeaderAndIsr',
  chapter: 'leader-and-isr',
  setup: { mode: 'zk', brokers: 3, replicas: [2, 3, 1], topicSettings: { 'min.insync.replicas': '2' } },
  steps: [
    {
      title: 'Write r1',
      text: 'Broker 2 is the leader. It acknowledges the record when both followers have fetched it.',
      actions: [['write', 2]],
      until: (view) => isAnswered(view) && node(view, 2).replica?.highWatermark === 1,
    },
    {
      title: 'Cut off the leader, write r2',
      text: 'The client still reaches broker 2, but its followers do not. r2 is in one log only, above the high watermark.',
      actions: [
        ['isolate', 2],
        ['write', 2],
      ],
      until: (view, sinceMs) => view.nowMs > sinceMs + 300,
    },
    {
      title: 'Kill the leader',
      text: 'The controller sees that the znode of broker 2 has expired. It writes the new leader and ISR to ZooKeeper, then sends LeaderAndIsr to the replicas and UpdateMetadata to all brokers.',
      actions: [['kill', 2]],
      until: (view) => leads(view, 3),
    },
    {
      title: 'Write r3',
      text: 'The new leader appends in a new leader epoch.',
      actions: [['write', 3]],
      until: isAnswered,
    },
  ],
  result: {
    text: 'Broker 3 is the leader and has every acknowledged record. r2 is gone, but it was never acknowledged, so a producer would retry it.',
    holds: (view) => valuesOn(view, 3) === 'r1 r3' && lostWrites(view).length === 0,
  },
  rule: {
    text: 'acks=all waits for the ISR',
    mutant: 'ISR-020-a',
    without: {
      text: 'Broker 2 acknowledged r2 alone. The new leader has r3 at its offset: an acknowledged record is lost.',
      holds: (view) =>
        lostWrites(view)
          .map(({ value }) => value)
          .join() === 'r2',
    },
  },
};

export const followerLags: Scenario = {
  id: 'follower-lags',
  title: 'A follower falls out of the ISR',
  chapter: 'isr',
  setup: {
    mode: 'kraft',
    brokers: 3,
    replicas: [1, 2, 3],
    brokerSettings: { 'replica.lag.time.max.ms': '2000', 'broker.session.timeout.ms': '20000' },
    topicSettings: { 'min.insync.replicas': '2' },
  },
  steps: [
    {
      title: 'Pause broker 3, write r1',
      text: 'Broker 3 is in the ISR and does not fetch, so the high watermark is stalled and the producer waits.',
      actions: [
        ['pause', 3],
        ['write', 1],
      ],
      until: (view) => valuesOn(view, 2) === 'r1',
    },
    {
      title: 'Wait',
      text: 'After replica.lag.time.max.ms the leader sends AlterPartition. Only when the controller has stored the smaller ISR does the high watermark rise.',
      actions: [],
      until: isAnswered,
    },
    {
      title: 'Resume broker 3',
      text: 'Broker 3 fetches what it missed, and the leader asks the controller to add it again.',
      actions: [['resume', 3]],
      until: ({ metadata }) => metadata.isr.length === 3,
    },
  ],
  result: {
    text: 'r1 was acknowledged while the ISR was [1, 2]. Broker 3 is back in the ISR, and has r1.',
    holds: (view) =>
      hasEvent(view, 'The ISR is [1, 2].') && view.metadata.isr.length === 3 && valuesOn(view, 3) === 'r1',
  },
};

export const uncleanElection: Scenario = {
  id: 'unclean-election',
  title: 'An unclean election and truncation',
  chapter: 'replication',
  setup: {
    mode: 'kraft',
    brokers: 2,
    replicas: [1, 2],
    topicSettings: { 'unclean.leader.election.enable': 'true' },
  },
  steps: [
    { title: 'Write r1', text: 'Both replicas have the record.', actions: [['write', 1]], until: isAnswered },
    {
      title: 'Kill broker 2, write r2',
      text: 'The ISR shrinks to the leader. With min.insync.replicas=1 it acknowledges r2 alone.',
      actions: [
        ['kill', 2],
        ['write', 1],
      ],
      until: isAnswered,
    },
    {
      title: 'Kill broker 1, start broker 2',
      text: 'No in-sync replica is left. The topic allows unclean elections, so the controller elects broker 2, which lacks r2.',
      actions: [
        ['kill', 1],
        ['start', 2],
      ],
      until: (view) => leads(view, 2) && node(view, 2).state === 'running',
    },
    {
      title: 'Write r3',
      text: 'Offset 1 now has two records: r2 of the old leader epoch, and r3 of the new one.',
      actions: [['write', 2]],
      until: isAnswered,
    },
    {
      title: 'Start broker 1',
      text: 'Its Fetch carries the epoch of its last record. The leader responds with the end of that epoch in its own log, and broker 1 truncates there.',
      actions: [['start', 1]],
      until: (view, sinceMs) => view.metadata.isr.length === 2 || view.nowMs > sinceMs + 4_000,
    },
  ],
  result: {
    text: 'Both logs are equal again. r2 was acknowledged and is lost, which an unclean election permits.',
    holds: (view) =>
      valuesOn(view, 1) === 'r1 r3' && valuesOn(view, 2) === 'r1 r3' && lostWrites(view).length === 1,
  },
  rule: {
    text: 'A follower truncates what its leader does not have',
    mutant: 'REP-001-a',
    without: {
      text: 'The replicas disagree: offset 1 is r2 on broker 1 and r3 on broker 2.',
      holds: (view) => valuesOn(view, 1).startsWith('r1 r2') && valuesOn(view, 2) === 'r1 r3',
    },
  },
};
