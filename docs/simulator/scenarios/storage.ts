/** Scenarios inside one broker: requests, segments and the cleaner. */
import type { Action } from '../model/actions.ts';
import { hasEvent, isAnswered, node, type Scenario, valuesOn } from '../model/scenario.ts';

const writes = (count: number): Action[] => Array.from({ length: count }, () => ['write', 1]);

export const produceWaits: Scenario = {
  id: 'produce-waits',
  title: 'A Produce request waits in the purgatory',
  chapter: 'purgatory',
  setup: {
    mode: 'kraft',
    brokers: 2,
    replicas: [1, 2],
    brokerSettings: { 'replica.lag.time.max.ms': '30000', 'broker.session.timeout.ms': '30000' },
    focus: 'requests',
  },
  steps: [
    {
      title: 'Pause the follower, write r1',
      text: 'A request handler appends the record. With acks=all it cannot respond yet, so it leaves the request in the purgatory.',
      actions: [
        ['pause', 2],
        ['write', 1],
      ],
      until: (view) => node(view, 1).replica?.waitingProduces === 1,
    },
    {
      title: 'Read from offset 0',
      text: 'The broker serves other requests in the meantime. A consumer gets no record, because r1 is above the high watermark.',
      actions: [['read', 1, 0]],
      until: (view) => hasEvent(view, 'the client reads'),
    },
    {
      title: 'Resume the follower',
      text: 'The follower gets r1. Its next Fetch tells the leader so, the high watermark rises, and that completes the Produce.',
      actions: [['resume', 2]],
      until: isAnswered,
    },
  ],
  result: {
    text: 'The Produce went through the queue, waited in the purgatory without a handler, and got one response.',
    holds: (view) =>
      ['into the request queue', 'waits in the purgatory', 'reads no record', 'completes the Produce'].every(
        (part) => hasEvent(view, part),
      ) && view.client.writes[0]?.outcome === 'acknowledged',
  },
};

export const segmentRolls: Scenario = {
  id: 'segment-rolls',
  title: 'A segment rolls, and the index finds an offset',
  chapter: 'index',
  setup: {
    mode: 'kraft',
    brokers: 1,
    replicas: [1],
    topicSettings: { 'internal.segment.bytes': '450', 'index.interval.bytes': '100' },
    focus: 'index',
  },
  steps: [
    {
      title: 'Write six records',
      text: 'Each batch has 70 bytes. The index gets an entry whenever more than index.interval.bytes, here 100, were appended since the last one.',
      actions: writes(6),
      until: isAnswered,
    },
    {
      title: 'Write three more',
      text: 'The seventh batch would exceed the segment size, here 450 bytes. The log rolls a segment, which is named after its first offset.',
      actions: writes(3),
      until: isAnswered,
    },
    {
      title: 'Read from offset 3',
      text: 'The broker chooses the segment by its name, takes the last index entry at or below 3, and scans from its position.',
      actions: [['read', 1, 3]],
      until: isAnswered,
    },
  ],
  result: {
    text: 'The log has two segments. The lookup began at byte 140, the entry of offset 2, and the Fetch returned the rest of that segment.',
    holds: (view) =>
      node(view, 1).replica?.segments.length === 2 &&
      hasEvent(view, 'gives byte 140') &&
      view.client.readValues?.length === 3,
  },
};

export const compaction: Scenario = {
  id: 'compaction',
  title: 'Compaction with its offset map',
  chapter: 'compaction',
  setup: {
    mode: 'kraft',
    brokers: 1,
    replicas: [1],
    brokerSettings: { 'log.cleaner.backoff.ms': '500' },
    topicSettings: {
      'cleanup.policy': 'compact',
      'internal.segment.bytes': '450',
      'min.cleanable.dirty.ratio': '0.01',
    },
    focus: 'cleaner',
  },
  steps: [
    {
      title: 'Write six records with three keys',
      text: 'They fill the active segment, which the cleaner never touches.',
      actions: [1, 2, 1, 3, 2, 1].map((key) => ['put', 1, key]),
      until: isAnswered,
    },
    {
      title: 'Write one more',
      text: 'The segment rolls. The cleaner reads the closed one into its offset map, key → last offset, and copies only the records at those offsets.',
      actions: [['put', 1, 4]],
      until: (view) => hasEvent(view, 'removes'),
    },
    {
      title: 'Read from offset 0',
      text: 'Offsets stay as they were, so the log has gaps. A Fetch in a gap begins at the next record.',
      actions: [['read', 1, 0]],
      until: isAnswered,
    },
  ],
  result: {
    text: 'The log has the latest record of each key, at its original offset.',
    holds: (view) => valuesOn(view, 1) === 'r4 r5 r6 r7' && view.findings.offsetMap?.k1 === 5,
  },
  rule: {
    text: 'The cleaner keeps the latest record of each key',
    mutant: 'CMP-001-a',
    without: {
      text: 'The cleaner also removed the last record of each key: k1, k2 and k3 are lost.',
      holds: (view) => valuesOn(view, 1) === 'r7',
    },
  },
};
