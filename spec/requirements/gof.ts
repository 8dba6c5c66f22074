/**
 * Requirements of committed offsets: how far a group has read, and how long that is remembered.
 *
 * Shape   spliced by id into `spec/text/26-committed-offsets.md`.
 * Units   offsets count records; timeouts are milliseconds.
 */
import { area, must } from './define.ts';

const OFFSETS =
  'kafka@4.3.1:group-coordinator/src/main/java/org/apache/kafka/coordinator/group/OffsetMetadataManager.java';
const RECORDS =
  'kafka@4.3.1:group-coordinator/src/main/java/org/apache/kafka/coordinator/group/GroupCoordinatorRecordHelpers.java';
const KAFKA_APIS = 'kafka@4.3.1:core/src/main/scala/kafka/server/KafkaApis.scala';
const CLASSIC_GROUP =
  'kafka@4.3.1:group-coordinator/src/main/java/org/apache/kafka/coordinator/group/classic/ClassicGroup.java';
const always = { modes: ['zk', 'kraft'], since: '2.8' } as const;
const observed = ['4.3.1, 3.9.2: as stated'];

/** Append only: a number is never given twice. */
export const gof = area('GOF', {
  'GOF-001': must({
    title: 'A committed offset survives a crash',
    text: `After the coordinator was killed and started again, OffsetFetch MUST return the offset, leader epoch and metadata
      of the last OffsetCommit that was answered without an error. From version 7 on this holds once the coordinator has
      answered a request with RequireStable, and for that request.`,
    ambiguity: 'AMB-GOF-2',
    why: 'A consumer that gets an older offset processes records twice; without an offset it may skip records.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'node-loss',
    applies: { ...always, since: '2.4' },
    seenBy: ['wire', 'lifecycle'],
    source: [`${OFFSETS}#replay`],
    observed,
  }),
  'GOF-002': must({
    title: 'OffsetFetch returns −1 for a partition without an offset, and all offsets if no topics are named',
    text: `For a partition for which the group has no offset, OffsetFetch MUST return offset −1, empty
      metadata and error code NONE, for unknown groups too. From version 2 on, a null list of topics MUST
      return all offsets of the group and no other partition. From version 8 on each group of the request MUST
      get its own result.`,
    why: 'The consumer then starts at the position that auto.offset.reset determines.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'ordinary',
    applies: always,
    seenBy: ['wire'],
    source: [`${OFFSETS}#fetchOffsets`, `${OFFSETS}#fetchAllOffsets`, 'KIP-709'],
    observed,
  }),
  'GOF-003': must({
    title: 'Groups and offsets are stored as records of __consumer_offsets',
    text: `An Apache broker MUST store each committed offset as a record with a key of type 1 and a value of version 1 to 4, and
      each stable group as a record with a key of type 2. Deleting an offset or a group MUST write a record with the
      same key and a null value.`,
    why: 'Other brokers of the cluster read these records when they become the coordinator, and compaction keeps the last of each key.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: always,
    seenBy: ['wire'],
    source: [`${RECORDS}#newOffsetCommitRecord`, `${RECORDS}#newGroupMetadataRecord`],
    observed: ['4.3.1: offsets in version 4, with a retention time in version 1; 3.9.2: 3 and 1'],
  }),
  'GOF-004': must({
    title: 'OffsetFetch returns what was committed last',
    text: `After an OffsetCommit that was answered without an error, OffsetFetch MUST return its offset, metadata and
      leader epoch, as far as the versions contain them, whatever was committed before. A lower offset than before MUST be
      accepted.`,
    why: 'Consumers can go back. The broker does not check that the offset exists.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'ordinary',
    applies: always,
    seenBy: ['wire'],
    source: [`${OFFSETS}#commitOffset`],
    observed,
  }),
  'GOF-005': must({
    title: 'Only a current member can commit for a group with members',
    text: `For a group with members OffsetCommit MUST return UNKNOWN_MEMBER_ID (25) for an unknown or missing member id,
      ILLEGAL_GENERATION (22) for another generation, and REBALANCE_IN_PROGRESS (27) between JoinGroup and the SyncGroup of
      the leader. The offsets of the request MUST NOT be stored.`,
    why: 'A consumer that has lost a partition would otherwise overwrite the offset of its new owner.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'fault',
    applies: always,
    seenBy: ['wire'],
    source: [`${CLASSIC_GROUP}#validateOffsetCommit`],
    observed,
  }),
  'GOF-006': must({
    title: 'A client without a group membership can commit while the group has no members',
    text: `An OffsetCommit with generation −1 and without member id MUST be accepted for a group without members, and MUST
      create the group if it is unknown. With a generation of 0 or more, an OffsetCommit for an unknown
      group MUST be refused with ILLEGAL_GENERATION (22) or, from version 9 on, GROUP_ID_NOT_FOUND (69).`,
    why: 'Consumers that assign partitions themselves, and tools that reset offsets, commit in this way.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'ordinary',
    applies: always,
    seenBy: ['wire'],
    source: [`${OFFSETS}#validateOffsetCommit`],
    observed: [
      '4.3.1: GROUP_ID_NOT_FOUND (69) from version 9 on, ILLEGAL_GENERATION (22) before; 3.9.2: ILLEGAL_GENERATION (22) in every version',
    ],
    ambiguity: 'AMB-GOF-1',
  }),
  'GOF-007': must({
    title: 'An offset commit rejects unknown partitions and stores the other offsets',
    text: `OffsetCommit MUST return UNKNOWN_TOPIC_OR_PARTITION (3) for a partition that does not exist, from version 10 on
      UNKNOWN_TOPIC_ID (100) for an unknown topic id, and MUST store the offsets of all other partitions.`,
    why: 'A topic can be deleted while a consumer still reads others.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: always,
    seenBy: ['wire'],
    source: [`${KAFKA_APIS}#handleOffsetCommitRequest`],
    observed,
  }),
  'GOF-008': must({
    title: 'Metadata of a committed offset is refused if it is too long',
    text: `OffsetCommit MUST return OFFSET_METADATA_TOO_LARGE (12) for a partition whose metadata is longer than
      offset.metadata.max.bytes, MUST keep its former offset, and MUST store the offsets of all other partitions.`,
    why: 'The broker keeps the metadata of every offset in memory.',
    profile: 'protocol',
    harm: 'other',
    trigger: 'invalid',
    applies: always,
    seenBy: ['wire'],
    source: [`${OFFSETS}#isMetadataInvalid`],
    observed,
  }),
  'GOF-009': must({
    title: 'The offsets of a deleted topic are deleted',
    text: `After a topic was deleted and created again under the same name, OffsetFetch MUST return offset −1 for its partitions. The
      offsets of other topics MUST stay.`,
    why: 'The new topic begins at offset 0: an old offset would point beyond its end.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'fault',
    applies: always,
    seenBy: ['wire'],
    source: [`${OFFSETS}#onTopicsDeleted`],
    observed,
  }),
  'GOF-010': must({
    title: 'Offsets of an unused group expire',
    text: `An Apache broker MUST delete the offsets of a group when the group has had no members for
      offsets.retention.minutes, and an offset that was committed with a retention time (versions 2 to 4) when this time
      has passed. Offsets of topics that members read MUST stay.`,
    why: 'Groups with random names would otherwise stay forever.',
    profile: 'apache',
    harm: 'data',
    trigger: 'fault',
    applies: always,
    seenBy: ['wire', 'time'],
    source: [`${OFFSETS}#cleanupExpiredOffsets`, 'KIP-211'],
    observed,
  }),
  'GOF-011': must({
    title: 'A group without members and without offsets is deleted',
    text: `An Apache broker MUST delete a group that has neither members nor offsets, at the latest
      offsets.retention.check.interval.ms after the last of them has gone.`,
    why: 'Otherwise each group id that was ever used would take memory.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: always,
    seenBy: ['wire', 'time'],
    source: [`${OFFSETS}#cleanupExpiredOffsets`],
    observed,
  }),
  'GOF-012': must({
    title: 'OffsetDelete deletes only offsets of topics without subscribers',
    text: `OffsetDelete MUST return GROUP_SUBSCRIBED_TO_TOPIC (86) for a topic to which a member is subscribed, and
      GROUP_ID_NOT_FOUND (69) for an unknown group. It MUST delete the offsets of all other existing partitions.`,
    why: 'A member that reads the topic would continue at a different offset.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'fault',
    applies: always,
    seenBy: ['wire'],
    source: [`${OFFSETS}#deleteOffsets`, 'KIP-496'],
    observed,
  }),
  'GOF-013': must({
    title: 'Deleted offsets and groups do not reappear after compaction and a restart',
    text: `After __consumer_offsets was cleaned and the coordinator killed and started again, OffsetFetch MUST return the last
      committed offset of each partition and −1 for a deleted one, and a deleted group MUST NOT exist.`,
    why: 'The coordinator rebuilds its state from the records in __consumer_offsets alone, and cleaning removes most of them.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'fault',
    applies: always,
    seenBy: ['wire', 'lifecycle'],
    source: [`${OFFSETS}#replay`],
    observed,
  }),
  'GOF-014': must({
    title: 'Deleting offsets also deletes the pending offsets of open transactions',
    text: `After OffsetDelete for a partition, or DeleteGroups, OffsetFetch MUST return −1 even if a transaction that had
      sent an offset before is committed afterwards.`,
    why: 'An offset that an operator has deleted does not come back.',
    profile: 'apache',
    harm: 'data',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '4.0' },
    seenBy: ['wire'],
    source: [`${OFFSETS}#deleteOffsets`, `${OFFSETS}#deleteAllOffsets`],
  }),
  'GOF-015': must({
    title: 'A crash does not change the offsets of a committed transaction',
    text: `After a transaction with offsets was committed, and the coordinator of the group was killed and started again,
      OffsetFetch MUST return the same as before. This MUST hold even if the group changed its protocol or was deleted while
      the transaction was open.`,
    why: 'A consumer that gets another offset after the crash of a broker processes records twice, or skips them.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'node-loss',
    applies: { modes: ['kraft'], since: '4.0' },
    seenBy: ['wire', 'lifecycle'],
    source: [`${OFFSETS}#replay`, `${OFFSETS}#replayEndTransactionMarker`],
  }),
  'GOF-016': must({
    title: 'OffsetFetch refuses an unknown topic id',
    text: `From version 10 on, OffsetFetch MUST return UNKNOWN_TOPIC_ID (100) and offset −1 for the partitions of an unknown topic id, and
      MUST answer the other topics.`,
    why: 'The consumer then asks for new metadata, and does not reset its position.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '4.2' },
    seenBy: ['wire'],
    source: ['KIP-848'],
  }),
  'GOF-017': must({
    title: 'OffsetDelete deletes only the offsets that it names',
    text: `OffsetDelete MUST return NON_EMPTY_GROUP (68) for a group with members that are not consumers, and
      UNKNOWN_TOPIC_OR_PARTITION (3) for a partition that does not exist. It MUST NOT delete the offsets of such a group, of
      other partitions, or of other groups.`,
    why: 'A consumer without an offset skips records, or reads them again.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'fault',
    applies: always,
    seenBy: ['wire'],
    source: [`${OFFSETS}#deleteOffsets`, 'KIP-496'],
  }),
  'GOF-018': must({
    title: 'Offsets and assignments take effect when they are replicated',
    text: `Until their records are replicated, which in \`__consumer_offsets\` means to all in-sync replicas, OffsetCommit and the
      SyncGroup of a leader MUST NOT succeed, and OffsetFetch MUST NOT return the new offset. After
      offsets.commit.timeout.ms the commit MUST get COORDINATOR_NOT_AVAILABLE (15) or REQUEST_TIMED_OUT (7), or
      NOT_COORDINATOR (16) if the broker has given up the group.`,
    why: 'The next coordinator may not have these records.',
    profile: 'isr',
    harm: 'data',
    trigger: 'fault',
    applies: always,
    seenBy: ['wire'],
    source: [`${OFFSETS}#commitOffset`],
  }),
  'GOF-019': must({
    title: 'No offset expires during a rebalance',
    text: `An Apache broker MUST NOT delete expired offsets of a group with the classic protocol while its members join or wait for their
      assignment.`,
    why: 'It does not know yet which topics the members will read.',
    profile: 'apache',
    harm: 'data',
    trigger: 'fault',
    applies: always,
    seenBy: ['wire', 'time'],
    source: ['KIP-211', 'KAFKA-13636'],
  }),
  'GOF-020': must({
    title: 'Offsets that do not fit into one batch are refused together',
    text: `If the offsets of an OffsetCommit together exceed max.message.bytes of __consumer_offsets, each partition MUST get an error,
      and the offsets MUST NOT be stored.`,
    why: 'The offsets of one request are written as one batch, so that a crash keeps all of them or none.',
    profile: 'apache',
    harm: 'client',
    trigger: 'fault',
    settings: ['max.message.bytes'],
    applies: { modes: ['zk', 'kraft'], since: '2.8' },
    seenBy: ['wire'],
    source: [`${OFFSETS}#commitOffset`],
  }),
  'GOF-021': must({
    title: 'A former member cannot commit to an empty group',
    text: `For a group whose members have all left, OffsetCommit with the member id and generation of a former member MUST be
      refused with UNKNOWN_MEMBER_ID (25) or ILLEGAL_GENERATION (22), and the offsets MUST NOT be stored.`,
    why: 'It would overwrite the offsets of its successor, or those that an operator has reset.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'fault',
    applies: always,
    seenBy: ['wire'],
    source: [`${OFFSETS}#validateOffsetCommit`],
  }),
  'GOF-022': must({
    title: 'During a rebalance a member can commit offsets before it rejoins',
    text: `While members join, OffsetCommit of a member that has not joined again, with the current generation, MUST be accepted.`,
    why: 'A consumer commits when it gives up its partitions. Otherwise their next owner reads the records again.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'ordinary',
    applies: always,
    seenBy: ['wire'],
    source: [`${OFFSETS}#validateOffsetCommit`],
  }),
  'GOF-023': must({
    title: 'Offset retention starts when the last member leaves, or at the commit',
    text: `An Apache broker MUST keep a group that has offsets, with its protocol type and these offsets, however old they are, for
      offsets.retention.minutes after the last member has left. In a group that never had members it MUST delete each offset
      when this time has passed since its last commit, and not before. This does not apply to offsets that were committed with
      a retention time (GOF-010).`,
    why: 'A consumer of a topic without new records commits nothing for a long time, and must be able to restart.',
    profile: 'apache',
    harm: 'data',
    trigger: 'fault',
    applies: always,
    seenBy: ['wire', 'time'],
    source: ['KIP-211'],
  }),
  'GOF-024': must({
    title: 'Only subscriptions of the current generation protect offsets from deletion',
    text: `For GOF-012 the topics in the metadata of every member for the protocol of the current generation MUST count. Topics
      that only earlier generations or other protocols name MUST NOT count.`,
    why: 'An operator deletes the offsets of a topic after the application has stopped reading it.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'fault',
    applies: always,
    seenBy: ['wire'],
    source: ['KIP-496'],
  }),
  'GOF-025': must({
    title: 'Offsets of a non-consumer group do not expire while it has members',
    text: `An Apache broker MUST NOT delete expired offsets of a classic group that has members and whose protocol type is not
      \`consumer\`. This also holds for offsets that were committed with a retention time (GOF-010).`,
    why: 'The broker cannot read the subscriptions of such a group, so any offset may be in use.',
    profile: 'apache',
    harm: 'data',
    trigger: 'fault',
    applies: always,
    seenBy: ['wire', 'time'],
    source: [`${CLASSIC_GROUP}#offsetExpirationCondition`, 'KIP-211'],
  }),
  'GOF-026': must({
    title: 'A committed offset keeps all 64 bits',
    text: `A broker MUST accept the commit of an offset that does not fit into 32 bits or into a double, and OffsetFetch MUST
      return exactly that offset.`,
    why: 'A busy partition passes offset 2³¹ within days, and a consumer that continues elsewhere skips or repeats records.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'ordinary',
    applies: always,
    seenBy: ['wire'],
    source: [`${OFFSETS}#commitOffset`],
  }),
});
