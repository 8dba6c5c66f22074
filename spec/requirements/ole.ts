/**
 * OffsetForLeaderEpoch: where an epoch ended. Consumers and followers use it to find where two logs diverge.
 *
 * Shape   spliced by id into `spec/text/11-offsets.md`.
 * Units   end offsets are exclusive.
 * Source  LeaderEpochFileCache#endOffsetFor; KIP-101, KIP-279, KIP-320.
 */
import { area, must } from './define.ts';

const kraft = { modes: ['kraft', 'zk'], since: '2.1' } as const;
const cache =
  'kafka@4.3.1:storage/src/main/java/org/apache/kafka/storage/internals/epoch/LeaderEpochFileCache.java#endOffsetFor';
const replicaManager = 'kafka@4.3.1:core/src/main/scala/kafka/server/ReplicaManager.scala';

/** Append only: a number is never given twice. */
export const ole = area('OLE', {
  'OLE-001': must({
    title: 'An earlier leader epoch ends at the start of the next one',
    text: `For an epoch that the leader has recorded and that is not its current one, OffsetForLeaderEpoch MUST
      return that epoch and the start offset of the next one, and no later offset, with which a reader would keep
      diverged records. It MUST NOT return an earlier offset either, with which a reader would drop valid ones.`,
    why: 'The logs of leader and follower can match only up to the end of the epoch, so the follower truncates there.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire', 'lifecycle'],
    source: [cache, 'KIP-101'],
  }),
  'OLE-002': must({
    title: 'An epoch without records ends where the next one begins',
    text: `For an epoch that the leader has not recorded, between two that it has, OffsetForLeaderEpoch MUST return the
      start offset of the next higher one, with the largest lower epoch or the requested one.`,
    why: `Quick leader changes leave epochs without records. A consumer compares its position with this offset.`,
    profile: 'protocol',
    harm: 'data',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire', 'lifecycle'],
    source: [cache, 'KIP-279'],
  }),
  'OLE-003': must({
    title: 'The current leader epoch ends at the log end offset',
    text: `For the current epoch of the leader, OffsetForLeaderEpoch MUST return that epoch and the log end offset,
      and no later offset. It MUST NOT return an earlier offset either, with which a reader would drop valid records.`,
    why: 'A follower with the same epoch can keep everything that the leader has.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire'],
    source: [cache],
  }),
  'OLE-004': must({
    title: 'For an epoch above the current one, offset −1 is returned',
    text: `For an epoch higher than any that the leader has recorded, OffsetForLeaderEpoch MUST return offset −1 with error
      code NONE.`,
    why: `The caller knows a later epoch than this leader. The Java consumer and librdkafka take offset −1 for an unknown
      epoch, whichever epoch comes with it.`,
    profile: 'protocol',
    harm: 'data',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire'],
    source: [cache, 'KAFKA-6857'],
    observed: ['4.3.1: epoch −1 returns (−1, −1); epoch −5 returns (−5, start of the first epoch)'],
    ambiguity: 'AMB-OLE-1',
  }),
  'OLE-005': must({
    title: 'An epoch older than the log ends at the first recorded epoch',
    text: `For an epoch lower than the first that the leader still has, OffsetForLeaderEpoch MUST return the
      requested epoch and the start offset of the first recorded one.`,
    why: 'Retention may have deleted all records of the requested epoch, and the caller still needs its end offset.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['mechanism'],
    source: [cache],
  }),
  'OLE-006': must({
    title: 'OffsetForLeaderEpoch checks current_leader_epoch',
    text: `A current_leader_epoch of 0 or more MUST get FENCED_LEADER_EPOCH (74) if it is below that of the leader
      and UNKNOWN_LEADER_EPOCH (75) if it is above. The value −1 MUST be accepted. A partition that does not exist
      MUST get UNKNOWN_TOPIC_OR_PARTITION (3).`,
    why: 'A follower that truncates to an offset from the wrong leader loses records.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire'],
    source: [`${replicaManager}#lastOffsetForLeaderEpoch`],
  }),
  'OLE-007': must({
    title: 'Each partition of an OffsetForLeaderEpoch has its own result',
    text: `The response to an OffsetForLeaderEpoch that names several topics and partitions, each once, MUST contain exactly one
      result for each partition, under its topic and with the end offset in this partition.`,
    why: 'After an election a consumer checks the positions of all its partitions on a broker with one request.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '2.8' },
    seenBy: ['wire'],
    source: [`${replicaManager}#lastOffsetForLeaderEpoch`],
  }),
  'OLE-008': must({
    title: 'OffsetForLeaderEpoch names the epoch whose end it returns',
    text: `For an epoch between two that the leader has recorded, OffsetForLeaderEpoch MUST return the lower one and its
      end offset. For an epoch higher than any, and for −1, it MUST return epoch −1 and offset −1 with error code
      NONE.`,
    why: `A follower looks up the end of the returned epoch in its own log, and truncates to the lower of the
      two offsets. Consumers compare only the offset. According to its documentation or source, Redpanda
      repeats the requested epoch.`,
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: kraft,
    seenBy: ['wire', 'lifecycle'],
    source: [cache, 'KIP-279'],
  }),
});
