/**
 * Idempotent producers: how a partition recognises a batch that it already has.
 *
 * Shape   spliced by id into `spec/text/09-idempotence.md`.
 * Units   sequences count records from 0 to 2,147,483,647 and wrap to 0.
 * Source  ProducerAppendInfo, ProducerStateEntry, ProducerStateManager; KIP-98, KIP-360.
 */
import { area, must, should } from './define.ts';

const both = { modes: ['zk', 'kraft'], since: '1.0' } as const;
const storage = 'kafka@4.3.1:storage/src/main/java/org/apache/kafka/storage/internals/log';
const unifiedLog = 'kafka@4.3.1:storage/src/main/java/org/apache/kafka/storage/internals/log/UnifiedLog.java';

/** Append only: a number is never given twice. */
export const idm = area('IDM', {
  'IDM-001': must({
    title: 'A retry of one of the last five batches is recognised as a duplicate',
    text: `An exact retry (same producer id, epoch, first and last sequence number) of any of the last five batches
      of a producer on a partition MUST get error code NONE with the base offset of the original batch, and MUST NOT
      be appended again.`,
    why: `A producer has up to five batches in flight. When it does not receive the responses, it sends all of
      them again.`,
    profile: 'protocol',
    harm: 'data',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire'],
    source: [
      `${storage}/ProducerStateEntry.java#findDuplicateBatch`,
      `${unifiedLog}#analyzeAndValidateProducerState`,
      'KAFKA-5494',
    ],
    observed: ['2.8.2, 3.9.2, 4.3.1: no error, with the original base offset'],
  }),
  'IDM-002': must({
    title: 'A gap in the sequence numbers is rejected',
    text: `Within one epoch, a batch whose first sequence number neither follows the last appended one nor belongs
      to a recognised retry MUST get OUT_OF_ORDER_SEQUENCE_NUMBER (45) and MUST NOT be appended.`,
    why: 'A gap means that an earlier batch is missing.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire'],
    source: [`${storage}/ProducerAppendInfo.java#checkSequence`, 'KIP-98'],
    observed: ['2.8.2, 3.9.2, 4.3.1: gap 0 → 5 gets OUT_OF_ORDER_SEQUENCE_NUMBER'],
  }),
  'IDM-003': must({
    title: 'A batch with an older producer epoch is rejected',
    text: `A batch whose producer epoch is below the last one of that producer id on the partition MUST get
      INVALID_PRODUCER_EPOCH (47) and MUST NOT be appended.`,
    why: 'It comes from an earlier instance of the producer.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '2.7' },
    seenBy: ['wire'],
    source: [`${storage}/ProducerAppendInfo.java#checkProducerEpoch`, 'KIP-588'],
  }),
  'IDM-004': must({
    title: 'A new producer epoch begins with sequence number 0',
    text: `The first batch with a higher epoch of a known producer id MUST be accepted with sequence number 0. With
      any other it MUST get OUT_OF_ORDER_SEQUENCE_NUMBER (45) and MUST NOT be appended.`,
    why: 'A producer that increases its epoch restarts the numbering of its batches.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'invalid',
    applies: { modes: ['zk', 'kraft'], since: '2.5' },
    seenBy: ['wire'],
    source: [`${storage}/ProducerAppendInfo.java#checkSequence`, 'KIP-360'],
  }),
  'IDM-005': must({
    title: 'An unknown producer may begin at any sequence',
    text: `A batch outside a transaction, of a producer id that has no state on the partition, MUST be accepted at
      any sequence from 0 to 2,147,483,647, unless the partition has never had a record.`,
    why: `The state may have expired, or its records may have been deleted, while the producer was idle.
      Refusing the batch loses data that the producer still holds. A new partition has lost no state, so there a
      sequence above 0 shows that an earlier batch is missing.`,
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '2.5' },
    seenBy: ['wire'],
    source: [
      `${storage}/ProducerAppendInfo.java#checkSequence`,
      'KAFKA-5793',
      'KAFKA-7190',
      'KAFKA-15591',
      'KIP-360',
    ],
    observed: ['2.8.2, 3.9.2, 4.3.1: first sequence 7 of an unknown producer id is accepted'],
  }),
  'IDM-006': must({
    title: 'The sequence number after 2,147,483,647 is 0',
    text: `The sequence number after 2,147,483,647 MUST be 0, between two batches and inside one. A batch of four
      records that begins at 2,147,483,646 ends at 1, and the next batch begins at 2.`,
    why: 'A producer with a million records per second reaches this number after 36 minutes.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire'],
    source: [
      `${storage}/ProducerAppendInfo.java#inSequence`,
      'kafka@4.3.1:clients/src/main/java/org/apache/kafka/common/record/internal/DefaultRecordBatch.java#incrementSequence',
    ],
  }),
  'IDM-007': must({
    title: 'Producer state survives a restart',
    text: `After a restart, clean or by SIGKILL, a partition MUST still know the producers whose last batch is in its log
      and newer than producer.id.expiration.ms: that batch, sent again, MUST be answered with its old base offset and MUST
      NOT be appended, a gap MUST be refused with OUT_OF_ORDER_SEQUENCE_NUMBER (45), and the next sequence MUST be accepted.`,
    why: 'A response is most likely to be lost when the broker goes down.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'node-loss',
    applies: both,
    seenBy: ['wire', 'lifecycle'],
    source: [
      `${storage}/ProducerStateManager.java#loadFromSnapshot`,
      `${unifiedLog}#rebuildProducerState`,
      'KAFKA-12153',
    ],
  }),
  'IDM-009': should({
    title: 'The state of an idle producer expires',
    text: `The state of a producer without an open transaction whose latest batch has a timestamp older than
      producer.id.expiration.ms SHOULD be removed by the next check (every
      producer.id.expiration.check.interval.ms) and by a restart. Any sequence number is then accepted again.`,
    why: 'Every producer leaves an entry in memory.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '3.4' },
    seenBy: ['wire', 'time'],
    source: [`${storage}/ProducerStateManager.java#removeExpiredProducers`, 'KIP-854', 'KAFKA-9144'],
    observed: ['4.3.1: gone after a clean restart when the records have no timestamp or one of two days ago'],
  }),
  'IDM-010': must({
    title: 'A refused batch does not change the producer state',
    text: `A batch that is refused for whatever reason MUST NOT advance the sequence or the epoch of its
      producer: the corrected batch with the same sequence MUST then be accepted.`,
    why: 'The producer corrects the batch and sends it again with the same sequence, which would otherwise be rejected forever.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire'],
    source: [`${unifiedLog}#append`, `${storage}/ProducerAppendInfo.java#appendDataBatch`],
  }),
  'IDM-011': must({
    title: 'Batches with producer id −1 are not checked for duplicates',
    text: `A batch with producer id −1 (and epoch −1, sequence −1) MUST be appended each time it arrives, even if
      its bytes are identical.`,
    why: 'Without idempotence, two identical batches are two different batches.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'ordinary',
    exceptionTo: 'IDM-001',
    applies: both,
    seenBy: ['wire'],
    source: [`${unifiedLog}#analyzeAndValidateProducerState`],
  }),
  'IDM-013': must({
    title: 'A producer cannot write outside its open transaction',
    text: `While a producer has an open transaction on a partition, a batch with its producer id outside the
      transaction MUST get INVALID_TXN_STATE (48) and MUST NOT be appended.`,
    why: 'The record would be committed or aborted with a transaction to which it does not belong.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'invalid',
    applies: { modes: ['zk', 'kraft'], since: '2.5' },
    seenBy: ['wire'],
    source: [`${storage}/ProducerAppendInfo.java#maybeValidateDataBatch`],
  }),
  'IDM-014': must({
    title: 'A batch that repeats old sequence numbers but is not an exact retry is rejected',
    text: `A batch with earlier sequence numbers that equals none of the last five batches, because it is older or
      has different boundaries, MUST get an error and MUST NOT be appended.`,
    why: 'Its records are already in the log, but the broker no longer knows at which offset.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'invalid',
    applies: both,
    seenBy: ['wire'],
    source: [
      `${storage}/ProducerStateEntry.java#batchWithSequenceRange`,
      `${storage}/ProducerAppendInfo.java#checkSequence`,
    ],
  }),
  'IDM-015': should({
    title: 'An old retry gets OUT_OF_ORDER_SEQUENCE_NUMBER',
    text: `A batch that is rejected by IDM-014 SHOULD get OUT_OF_ORDER_SEQUENCE_NUMBER (45), never
      DUPLICATE_SEQUENCE_NUMBER (46).`,
    why: 'The Java client treats DUPLICATE_SEQUENCE_NUMBER as success, but no release has returned it since 1.0.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire'],
    source: [`${storage}/ProducerAppendInfo.java#checkSequence`],
  }),
  'IDM-016': should({
    title: 'The response to a recognised duplicate contains the timestamp of the batch',
    text: `The response to a recognised duplicate SHOULD contain the max timestamp of the stored batch as log
      append time, even on topics with CreateTime.`,
    why: 'The broker responds from its producer state, which contains the timestamp but not its type.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: both,
    seenBy: ['wire'],
    source: [`${unifiedLog}#append`],
    observed: ["3.9.2, 4.3.1: the batch's timestamp, not −1, on a CreateTime topic"],
  }),
  'IDM-017': must({
    title: 'Sequence numbers are independent for each partition and producer id',
    text: `The sequence numbers of a producer id, and the epoch of a producer without a transactional id, MUST be tracked
      separately for each partition. Batches on other partitions or of other producers MUST NOT affect them.`,
    why: 'Producers number their batches per partition.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'ordinary',
    applies: both,
    seenBy: ['wire'],
    source: [`${storage}/ProducerStateManager.java#ProducerStateManager`, 'KIP-98'],
  }),
  'IDM-018': must({
    title: 'With transaction version 2 an unknown producer begins at sequence 0',
    text: `A transactional batch in a Produce request of version 12 or higher, of a producer id that has no batch in
      the state of the partition, MUST be refused with OUT_OF_ORDER_SEQUENCE_NUMBER (45) and MUST NOT be appended
      unless its first sequence is 0.`,
    why: `The coordinator raises the producer epoch with every transaction, so each transaction begins at sequence
      0. Another sequence means that an earlier batch of the transaction is missing.`,
    profile: 'apache',
    harm: 'data',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '4.1' },
    seenBy: ['wire'],
    source: ['KAFKA-18202', 'KIP-890'],
    observed: ['4.3.1: sequence 5 gets OUT_OF_ORDER_SEQUENCE_NUMBER, sequence 0 is accepted'],
  }),
  'IDM-019': must({
    title: 'A producer epoch below −1 is refused',
    text: `A batch with a producer id of 0 or above and a producer epoch below −1 MUST be refused with
      INVALID_PRODUCER_EPOCH (47) and MUST NOT be appended.`,
    why: 'An unknown producer counts as epoch −1. A lower epoch in the state would let every later batch in.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '2.7' },
    seenBy: ['wire'],
    source: [`${storage}/ProducerAppendInfo.java#checkProducerEpoch`],
    observed: ['3.9.2, 4.3.1: epochs −2 and −5 get INVALID_PRODUCER_EPOCH; epoch −1 is accepted'],
  }),
  'IDM-020': should({
    title: 'A partition without records has no producer state after a restart',
    text: `When a broker starts with a partition whose records were all deleted, the partition SHOULD have no
      producer state: DescribeProducers returns no producers.`,
    why: `Producer snapshots at or below the log start offset are removed at startup. The state of a producer
      would otherwise outlive its records by producer.id.expiration.ms with every restart.`,
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '2.8' },
    seenBy: ['wire', 'lifecycle'],
    source: [`${storage}/ProducerStateManager.java#truncateAndReload`],
    observed: ['3.9.2, 4.3.1: none after DeleteRecords of all records and a clean restart'],
    ambiguity: 'AMB-IDM-1',
  }),
  'IDM-021': must({
    title: 'The state of a producer is kept for its whole expiration time',
    text: `While its batches are in the log, the state of a producer MUST NOT be removed before producer.id.expiration.ms have
      passed since the timestamp of its latest batch, however old its first one is.`,
    why: 'A retry of a producer that the partition has forgotten is stored twice.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '3.4' },
    seenBy: ['wire', 'time'],
    source: [`${storage}/ProducerStateManager.java#isProducerExpired`, 'KIP-854'],
  }),
  'IDM-022': must({
    title: 'The idempotent producers of known clients work',
    text: `In each version that it advertises, a broker MUST serve the requests with which the known clients
      get a producer id and write with it, and return responses that these clients can use.`,
    why: 'Several libraries are idempotent by default. Without a transactional id they send a timeout of −1, 0 or the largest int32.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'ordinary',
    applies: { modes: ['zk', 'kraft'], since: '2.8' },
    seenBy: ['wire'],
    source: ['spec/fixtures/client-requests.json'],
  }),
  'IDM-023': must({
    title: 'Producer state is deleted with its topic',
    text: `A topic that is created under the name of a deleted one MUST append a batch with sequence 0, whatever its
      producer has written to the deleted topic.`,
    why: `franz-go begins at sequence 0 after it has purged a topic. Its batch would be refused, or be acknowledged as a
      duplicate and not be stored.`,
    profile: 'protocol',
    harm: 'data',
    trigger: 'ordinary',
    applies: both,
    seenBy: ['wire'],
    source: ['https://github.com/twmb/franz-go/commit/3825bbc1'],
  }),
});
