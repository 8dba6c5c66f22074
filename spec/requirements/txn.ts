/**
 * Requirements of transactions: a producer writes to several partitions atomically.
 *
 * Shape   spliced by id into `spec/text/35-transactions.md`. What a marker does in a partition is in area
 *         MARK.
 * Units   offsets count records; timeouts are milliseconds.
 */
import { checkedClients } from './checked-clients.ts';
import { area, must, should } from './define.ts';

const KAFKA = 'kafka@4.3.1:core/src/main/scala/kafka';
const COORDINATOR =
  'kafka@4.3.1:core/src/main/scala/kafka/coordinator/transaction/TransactionCoordinator.scala';
const METADATA =
  'kafka@4.3.1:transaction-coordinator/src/main/java/org/apache/kafka/coordinator/transaction/TransactionMetadata.java';
const STATE = 'kafka@4.3.1:core/src/main/scala/kafka/coordinator/transaction/TransactionStateManager.scala';
const APIS = 'kafka@4.3.1:core/src/main/scala/kafka/server/KafkaApis.scala';
const LOG_PACKAGE = 'kafka@4.3.1:storage/src/main/java/org/apache/kafka/storage/internals/log';
const always = { modes: ['zk', 'kraft'], since: '2.8' } as const;

/** Append only: a number is never given twice. */
export const txn = area('TXN', {
  'TXN-001': must({
    title: 'The coordinator of a transactional id is the leader of its __transaction_state partition',
    text: `For key type 1 FindCoordinator MUST return the leader of partition |hash(id)| mod n of \`__transaction_state\`, where n
      is its number of partitions and the hash that of java.lang.String. Other brokers MUST answer InitProducerId,
      AddPartitionsToTxn, AddOffsetsToTxn and EndTxn for this id with NOT_COORDINATOR (16).`,
    why: 'The state of a transaction is in this partition. Two coordinators could commit and abort the same transaction.',
    profile: 'apache',
    harm: 'data',
    trigger: 'fault',
    applies: always,
    seenBy: ['wire'],
    source: [`${STATE}#partitionFor`, `${STATE}#getAndMaybeAddTransactionState`],
  }),
  'TXN-002': must({
    title: 'InitProducerId raises the epoch of a transactional id',
    text: `The first InitProducerId for a transactional id MUST return a producer id and an epoch. Each later one without a
      producer id MUST return the same producer id with a higher epoch.`,
    why: 'The epoch distinguishes the current producer from a zombie that still writes.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'ordinary',
    applies: always,
    seenBy: ['wire'],
    source: [`${COORDINATOR}#prepareInitProducerIdTransit`, 'KIP-98'],
  }),
  'TXN-003': must({
    title: 'A producer with an older epoch is fenced',
    text: `After a later InitProducerId, AddPartitionsToTxn, AddOffsetsToTxn and EndTxn with an older epoch MUST be answered with
      PRODUCER_FENCED (90), and up to version 1 with INVALID_PRODUCER_EPOCH (47). A Produce with it MUST be answered with
      INVALID_PRODUCER_EPOCH (47), and its records MUST NOT be appended. From version 5 on, EndTxn with the epoch just before the
      current one may instead be answered as a repeated request (TXN-015, TXN-021).`,
    why: 'Two instances of one application would otherwise both process the same input.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'fault',
    applies: always,
    seenBy: ['wire'],
    source: [`${COORDINATOR}#handleAddPartitionsToTransaction`, `${APIS}#handleEndTxnRequest`, 'KIP-588'],
  }),
  'TXN-004': must({
    title: 'InitProducerId aborts the open transaction',
    text: `InitProducerId without a producer id MUST cause the open transaction of its transactional id to be aborted. Until all of its
      partitions have a marker, it MUST return CONCURRENT_TRANSACTIONS (51).`,
    why: 'The transaction of a producer that crashed would hold back READ_COMMITTED consumers until its timeout.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'ordinary',
    applies: always,
    seenBy: ['wire'],
    source: [`${COORDINATOR}#handleInitProducerId`],
  }),
  'TXN-005': must({
    title: 'EndTxn ends the transaction in all of its partitions',
    text: `After an EndTxn that was answered without an error, each partition of the transaction MUST get one marker:
      COMMIT if the request has committed = true, otherwise ABORT. READ_COMMITTED consumers MUST then get the records of
      all of its partitions, or none.`,
    why: 'This is what a transaction is for.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'ordinary',
    applies: always,
    seenBy: ['wire'],
    source: [
      `${COORDINATOR}#endTransaction`,
      `${KAFKA}/coordinator/transaction/TransactionMarkerChannelManager.scala`,
    ],
  }),
  'TXN-006': must({
    title: 'EndTxn can be retried, but not with the opposite result',
    text: `Up to version 4 a repeated EndTxn with the same result MUST be answered with CONCURRENT_TRANSACTIONS (51) until
      the transaction is completed, and then with error code NONE. EndTxn with the other result, and a commit when no
      partition was added since InitProducerId, MUST be answered with INVALID_TXN_STATE (48); until the transaction is
      completed, the other result may get CONCURRENT_TRANSACTIONS (51) instead.`,
    why: 'A producer that lost the response retries its request, and must learn the outcome of the transaction.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: always,
    seenBy: ['wire'],
    source: [`${COORDINATOR}#endTransaction`],
  }),
  'TXN-007': must({
    title: 'AddPartitionsToTxn adds all partitions or none',
    text: `If a partition of an AddPartitionsToTxn request up to version 3 does not exist, it MUST be answered with
      UNKNOWN_TOPIC_OR_PARTITION (3) and all others with OPERATION_NOT_ATTEMPTED (55), and the request MUST NOT begin a
      transaction.`,
    why: 'A producer retries the whole request after an error.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'fault',
    applies: always,
    seenBy: ['wire'],
    source: [`${APIS}#handleAddPartitionsToTxnRequest`],
  }),
  'TXN-008': must({
    title: 'A transactional id belongs to one producer id',
    text: `AddPartitionsToTxn, AddOffsetsToTxn and EndTxn MUST be answered with INVALID_PRODUCER_ID_MAPPING (49) for a
      transactional id that was never initialized, and for a different producer id than that of the transactional id.`,
    why: 'The producer then asks for a new id, or reports the error to the application.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'invalid',
    applies: always,
    seenBy: ['wire'],
    source: [`${COORDINATOR}#handleAddPartitionsToTransaction`, `${COORDINATOR}#endTransaction`],
  }),
  'TXN-009': must({
    title: 'A partition accepts transactional records only after it was added to the transaction',
    text: `A transactional Produce up to version 11 for a partition that was not added to the open transaction MUST be refused
      with INVALID_TXN_STATE (48) or TRANSACTION_ABORTABLE (120), and its records MUST NOT be appended. A batch with
      another producer id than that of the transaction MUST NOT be appended either.`,
    why: 'No marker would be written there, and READ_COMMITTED consumers of the partition would wait forever.',
    profile: 'apache',
    harm: 'data',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '3.6' },
    seenBy: ['wire'],
    source: [`${COORDINATOR}#handleVerifyPartitionsInTransaction`, 'KIP-890'],
    ambiguity: 'AMB-TXN-2',
  }),
  'TXN-010': must({
    title: 'A transaction that lasts longer than its timeout is aborted',
    text: `A transaction that was not ended within the timeout of its InitProducerId MUST be aborted. Requests of its
      producer MUST then be answered as in TXN-003, except for those with which it continues under transaction version 2
      (TXN-021).`,
    why: 'READ_COMMITTED consumers cannot pass an open transaction, and its producer may never come back.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'ordinary',
    applies: always,
    seenBy: ['wire', 'time'],
    source: [`${COORDINATOR}#abortTimedOutTransactions`],
  }),
  'TXN-011': must({
    title: 'A transaction survives a crash of its coordinator',
    text: `After the coordinator was killed and started again, an open transaction MUST still be open, so that its
      producer can continue and commit it. A transaction whose EndTxn was answered without an error MUST be ended with that
      result in all of its partitions.`,
    why: 'The application has acted on the answer. It will not repeat the transaction.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'node-loss',
    applies: { ...always, since: '2.4' },
    seenBy: ['wire', 'lifecycle'],
    source: [`${STATE}#loadTransactionMetadata`, 'KIP-98'],
  }),
  'TXN-012': must({
    title: 'Offsets of a transaction take effect when it is committed',
    text: `Offsets of TxnOffsetCommit MUST NOT be returned by OffsetFetch before the transaction is committed, and MUST be returned after
      that, unless a later OffsetCommit has replaced them. If it is aborted, the offsets from before MUST stay. Between
      TxnOffsetCommit and the end of the transaction an OffsetFetch with require_stable MUST return UNSTABLE_OFFSET_COMMIT (88) for
      these partitions.`,
    why: 'The offset marks how much of the input the output of the transaction covers.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'ordinary',
    applies: always,
    seenBy: ['wire'],
    source: ['KIP-98', 'KIP-447'],
  }),
  'TXN-013': must({
    title: 'TxnOffsetCommit of a former member is refused',
    text: `For a group with members, TxnOffsetCommit from version 3 on MUST return UNKNOWN_MEMBER_ID (25) for an unknown member id and
      ILLEGAL_GENERATION (22) for another generation or member epoch, and the offsets MUST NOT be stored. An older member epoch may be
      accepted for partitions that the member has had since then (CGP-010).`,
    why: 'A consumer that lost its partitions would otherwise commit over the one that has them now.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'fault',
    applies: always,
    seenBy: ['wire'],
    source: ['KIP-447'],
  }),
  'TXN-014': must({
    title: 'A producer can continue with a new epoch',
    text: `From version 3 on, and while no transaction is open, InitProducerId with the current producer id and epoch MUST
      return the same producer id with a higher epoch, and the same epoch again if that request is repeated. With an
      older epoch it MUST return PRODUCER_FENCED (90), in version 3 INVALID_PRODUCER_EPOCH (47), unless the end of the
      last transaction has raised that epoch (TXN-015, TXN-021).`,
    why: 'A producer recovers from a lost batch in this way, unless another one has taken its place. Apache Kafka aborts an open transaction first, which raises the epoch too.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: always,
    seenBy: ['wire'],
    source: [`${METADATA}#prepareIncrementProducerEpoch`, 'KIP-360'],
  }),
  'TXN-015': must({
    title: 'From version 5 on, EndTxn raises the epoch',
    text: `From version 5 on, EndTxn with error code NONE MUST return the producer id and the epoch for the next
      transaction: the same id with the next epoch. A repeated request MUST return the same. Requests with the epoch of the
      ended transaction MUST then be answered as in TXN-003, and EndTxn with committed = false MUST succeed without an open
      transaction.`,
    why: 'A request that was delayed in the network then cannot affect the next transaction.',
    profile: 'apache',
    harm: 'data',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '4.0' },
    seenBy: ['wire'],
    source: [`${COORDINATOR}#endTransaction`, 'KIP-890', 'KAFKA-18401'],
  }),
  'TXN-016': must({
    title: 'From version 12 on, Produce adds its partitions to the transaction',
    text: `A transactional Produce from version 12 on MUST add its partitions to the transaction of the producer, and MUST begin one if none is open.
      EndTxn MUST end it there as if AddPartitionsToTxn had added the partitions.`,
    why: 'This saves one request for each partition of each transaction.',
    profile: 'apache',
    harm: 'data',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '4.0' },
    seenBy: ['wire'],
    source: ['KIP-890'],
  }),
  'TXN-017': must({
    title: 'Transactions can be described and listed',
    text: `DescribeTransactions MUST return the state, producer id, epoch, timeout and partitions of a transactional id, and
      TRANSACTIONAL_ID_NOT_FOUND (105) for an unknown one. ListTransactions MUST return the transactional ids that the broker coordinates,
      and only those with a state and producer id of its filters.`,
    why: 'Operators find transactions that hold back consumers in this way.',
    profile: 'protocol',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '3.0' },
    seenBy: ['wire'],
    source: [`${COORDINATOR}#handleDescribeTransactions`, `${STATE}#listTransactionStates`, 'KIP-664'],
  }),
  'TXN-018': must({
    title: 'Each change of a transaction is a record of __transaction_state',
    text: `An Apache broker MUST store each state of a transactional id as a record of \`__transaction_state\` with the id as its key: Empty, Ongoing,
      PrepareCommit or PrepareAbort, and CompleteCommit or CompleteAbort.`,
    why: 'Another broker of the cluster reads these records when it becomes the coordinator.',
    profile: 'apache',
    harm: 'data',
    trigger: 'fault',
    applies: always,
    seenBy: ['wire'],
    source: [
      'kafka@4.3.1:transaction-coordinator/src/main/java/org/apache/kafka/coordinator/transaction/TransactionLog.java',
    ],
  }),
  'TXN-019': must({
    title: 'An unused transactional id expires',
    text: `A transactional id without an open transaction that was not used for transactional.id.expiration.ms MUST be deleted. The next
      InitProducerId MUST then return another producer id with epoch 0.`,
    why: 'Applications that choose a new id at each start would fill the memory of the coordinator.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: always,
    seenBy: ['wire', 'time'],
    source: [`${STATE}#removeExpiredTransactionalIds`],
  }),
  'TXN-020': must({
    title: 'A marker waits until its partition has a leader',
    text: `If a partition of a transaction has no leader when EndTxn is answered, its marker MUST be written when it has one again,
      before any marker of a later transaction of the producer.`,
    why: `Without the marker the records are neither committed nor aborted. The marker of the next transaction of the
      producer then applies to them: committed records are lost if that one is aborted.`,
    profile: 'protocol',
    harm: 'data',
    trigger: 'node-loss',
    applies: { modes: ['zk', 'kraft'], since: '3.0' },
    seenBy: ['wire', 'lifecycle'],
    source: [`${KAFKA}/coordinator/transaction/TransactionMarkerChannelManager.scala`, 'KAFKA-20734'],
    observed: ['3.9.2: as stated', '4.3.1, 4.4.0: the marker is never written (KAFKA-20734)'],
    ambiguity: 'AMB-TXN-1',
  }),
  'TXN-021': must({
    title: 'With transaction version 2 a producer continues after a timeout',
    text: `While the feature transaction.version has level 2, a producer whose transaction was aborted after its timeout
      MUST be able to continue. With the epoch of that transaction, EndTxn from version 5 on MUST return INVALID_TXN_STATE
      (48) for a commit; for an abort it MUST return error code NONE and the next epoch, and so MUST InitProducerId.`,
    why: 'A Java producer whose next batch is refused aborts, and begins the next transaction. After PRODUCER_FENCED the application has to stop.',
    profile: 'apache',
    harm: 'client',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '4.0' },
    seenBy: ['wire', 'time'],
    source: [`${COORDINATOR}#abortTimedOutTransactions`, 'KIP-890'],
  }),
  'TXN-022': must({
    title: 'A batch does not overtake an earlier one that failed verification',
    text: `If the first batch of a producer for a partition was refused as in TXN-009, a batch with a higher sequence MUST be refused with
      OUT_OF_ORDER_SEQUENCE_NUMBER (45) after the partition was added, and the first batch MUST then be accepted.`,
    why: 'A partition accepts any sequence from a new producer. After the second batch it would refuse the first forever.',
    profile: 'apache',
    harm: 'client',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '3.6' },
    seenBy: ['wire'],
    source: ['KIP-890', 'KAFKA-14920'],
  }),
  'TXN-023': must({
    title: 'The next transaction begins after the markers of the last one',
    text: `After EndTxn was answered without an error, AddPartitionsToTxn, AddOffsetsToTxn and InitProducerId MUST either
      be answered with CONCURRENT_TRANSACTIONS (51) or take effect after the transaction is completed. They MUST NOT change
      its result or its partitions.`,
    why: 'Otherwise two transactions become one, and the result of the second applies to the records of the first.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'ordinary',
    applies: always,
    seenBy: ['wire'],
    source: [`${COORDINATOR}#handleAddPartitionsToTransaction`],
  }),
  'TXN-024': must({
    title: 'InitProducerId refuses a timeout outside the limits',
    text: `InitProducerId with a transactional id MUST return INVALID_TRANSACTION_TIMEOUT (50) for a timeout of 0 or less and for one above
      transaction.max.timeout.ms, and for no other. It then MUST NOT fence the current producer.`,
    why: 'An open transaction holds back all READ_COMMITTED consumers of its partitions until its timeout.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'invalid',
    applies: always,
    seenBy: ['wire'],
    source: [`${STATE}#validateTransactionTimeoutMs`],
    observed: [
      '4.3.1, three brokers on a busy machine: a timeout of 1 ms got COORDINATOR_NOT_AVAILABLE 600 times',
    ],
  }),
  'TXN-025': must({
    title: 'A transaction ends even if one of its topics was deleted',
    text: `If a topic of an open transaction was deleted, EndTxn MUST end the transaction in its other partitions, and the producer MUST be
      able to begin the next one.`,
    why: 'No marker can be written to the deleted partitions, and the producer would wait forever.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: always,
    seenBy: ['wire'],
    source: [`${KAFKA}/coordinator/transaction/TransactionMarkerChannelManager.scala`],
  }),
  'TXN-026': must({
    title: 'The timeout counts from the beginning of each transaction',
    text: `The coordinator MUST NOT abort a transaction before its timeout has passed since its first partition was added, however long ago
      InitProducerId and earlier transactions were.`,
    why: 'A producer calls InitProducerId once, and may be idle between its transactions.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: always,
    seenBy: ['wire', 'time'],
    source: [`${STATE}#timedOutTransactions`],
  }),
  'TXN-027': must({
    title: 'The state of a transactional id survives a crash of its coordinator',
    text: `After the coordinator was killed and started again, each transactional id MUST have the producer id, epoch, timeout, state,
      start time and partitions from before, and its requests MUST be answered accordingly. Offsets of an open transaction MUST count
      when it is committed, and not before.`,
    why: 'A coordinator that forgets an epoch accepts a fenced producer, and one that forgets a result contradicts its answer.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'node-loss',
    applies: { modes: ['zk', 'kraft'], since: '3.0' },
    seenBy: ['wire', 'lifecycle'],
    source: [`${STATE}#loadTransactionMetadata`],
  }),
  'TXN-028': must({
    title: 'A request of another producer leaves the transaction as it is',
    text: `AddPartitionsToTxn, AddOffsetsToTxn and EndTxn up to version 4 with an older or a later epoch MUST be refused as in TXN-003, and
      so MUST InitProducerId with another producer id. These requests, and those that TXN-003 or TXN-008 refuses, MUST NOT
      change the open transaction or begin one.`,
    why: 'A producer that was presumed dead could commit half of the transaction of its successor.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '3.0' },
    seenBy: ['wire'],
    source: [`${COORDINATOR}#endTransaction`],
  }),
  'TXN-029': must({
    title: 'TxnOffsetCommit refuses individual partitions as OffsetCommit does',
    text: `TxnOffsetCommit MUST return UNKNOWN_TOPIC_OR_PARTITION (3) for a partition that does not exist and OFFSET_METADATA_TOO_LARGE
      (12) for one whose metadata is longer than offset.metadata.max.bytes, and MUST accept the others. The former offset of a refused
      partition MUST stay, and MUST be stable.`,
    why: 'A consumer that gets the partition waits until its offset is stable.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '2.8' },
    seenBy: ['wire'],
    source: [`${APIS}#handleTxnOffsetCommitRequest`, 'KAFKA-16371'],
  }),
  'TXN-030': must({
    title: 'TxnOffsetCommit needs a transaction that contains the group',
    text: `TxnOffsetCommit up to version 4 without AddOffsetsToTxn MUST be refused with INVALID_TXN_STATE (48), in version 4 also with
      TRANSACTION_ABORTABLE (120). With an older producer epoch it MUST get INVALID_PRODUCER_EPOCH (47), and with the instance id of
      another member FENCED_INSTANCE_ID (82). The offsets MUST NOT be stored.`,
    why: 'No marker would follow these offsets, and they would never be stable.',
    profile: 'apache',
    harm: 'client',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '3.7' },
    seenBy: ['wire'],
    source: [`${APIS}#handleTxnOffsetCommitRequest`, 'KIP-890'],
  }),
  'TXN-031': must({
    title: 'ListTransactions filters by duration and by id',
    text: `With a duration of 0 or more ListTransactions MUST list an open transaction only if that began longer ago. From
      version 2 on it MUST list only ids that match its regular expression as a whole, and MUST return
      INVALID_REGULAR_EXPRESSION (128) for an invalid one.`,
    why: 'Operators look for hanging transactions among thousands of ids.',
    profile: 'protocol',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '3.8' },
    seenBy: ['wire'],
    source: [`${STATE}#listTransactionStates`, 'KIP-994', 'KIP-1152'],
  }),
  'TXN-032': must({
    title: 'A running broker hands over a transactional id when another broker becomes its coordinator',
    text: `When another broker becomes the coordinator of a transactional id, the former one MUST eventually forward requests or answer with
      NOT_COORDINATOR (16) or COORDINATOR_NOT_AVAILABLE (15), and the producer MUST be able to end its open transaction at
      the new one.`,
    why: 'Two coordinators could commit and abort the same transaction.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'fault',
    applies: always,
    seenBy: ['wire'],
    source: [`${COORDINATOR}#onResignation`],
  }),
  'TXN-033': must({
    title: 'A transaction is completed when its markers are replicated',
    text: `While an in-sync replica of a partition does not have the marker, the transaction MUST NOT be completed, and
      the last stable offset MUST NOT pass its first record.`,
    why: 'An election can remove the marker, and the coordinator then has to write it again.',
    profile: 'isr',
    harm: 'data',
    trigger: 'fault',
    applies: always,
    seenBy: ['wire'],
    source: [`${LOG_PACKAGE}/ProducerStateManager.java#firstUnstableOffset`],
  }),
  'TXN-034': must({
    title: 'The decision to commit or abort takes effect when it is replicated',
    text: `Until the in-sync replicas of \`__transaction_state\` have its decision, EndTxn MUST NOT succeed and the coordinator MUST NOT
      write markers. Other requests for the transactional id MUST get CONCURRENT_TRANSACTIONS (51) meanwhile.`,
    why: 'The next coordinator would not know the decision, and could take the other one.',
    profile: 'isr',
    harm: 'data',
    trigger: 'fault',
    applies: always,
    seenBy: ['wire'],
    source: [`${STATE}#appendTransactionToLog`],
  }),
  'TXN-035': must({
    title: 'From version 5 on, EndTxn cannot change the result of an ended transaction',
    text: `From version 5 on, EndTxn with the epoch of the ended transaction and the other result, and a commit with the next epoch while
      no transaction is open, MUST get INVALID_TXN_STATE (48). Once the next transaction is open, the ended epoch MUST get
      PRODUCER_FENCED (90). These requests MUST NOT change the state.`,
    why: 'A request that was held up in the network must not end the next transaction.',
    profile: 'apache',
    harm: 'data',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '4.0' },
    seenBy: ['wire'],
    source: [`${COORDINATOR}#endTransaction`, 'KIP-890'],
  }),
  'TXN-036': must({
    title: 'From version 5 on, TxnOffsetCommit adds its group to the transaction',
    text: `TxnOffsetCommit from version 5 on MUST add its group to the transaction of the producer, and MUST begin one if none is open.`,
    why: 'These producers send no AddOffsetsToTxn.',
    profile: 'apache',
    harm: 'data',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '4.0' },
    seenBy: ['wire'],
    source: ['KIP-890'],
  }),
  'TXN-037': must({
    title: 'Brokers ask the coordinator about several transactions at once',
    text: `From version 4 on, AddPartitionsToTxn MUST answer each transaction of the request independently. With
      verify_only it MUST return error code NONE for the partitions that are in the transaction and an error as in TXN-009
      for the others, and MUST NOT add any.`,
    why: 'The leader of a partition checks the first batch of each transaction in this way.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '3.6' },
    seenBy: ['wire'],
    source: [`${COORDINATOR}#handleVerifyPartitionsInTransaction`, 'KIP-890'],
  }),
  'TXN-038': must({
    title: 'An empty transactional id is refused',
    text: `AddPartitionsToTxn, AddOffsetsToTxn, EndTxn and DescribeTransactions MUST return INVALID_REQUEST (42) for an empty
      transactional id.`,
    why: 'No producer can have this id, and an error that is retried would keep the client busy.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '2.8' },
    seenBy: ['wire'],
    source: [`${COORDINATOR}#handleAddPartitionsToTransaction`],
  }),
  'TXN-039': must({
    title: 'A producer whose epochs are used up gets a new producer id',
    text: `The last epoch that a producer gets MUST be 32,766. Instead of the next epoch, InitProducerId, and EndTxn
      from version 5 on, MUST return a new producer id with epoch 0. A repeated request that names the former id and
      epoch MUST return the same.`,
    why: 'The epoch has 16 bits, and the coordinator keeps the greatest one to fence the producer.',
    profile: 'apache',
    harm: 'data',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '2.8' },
    seenBy: ['wire'],
    source: [`${COORDINATOR}#prepareInitProducerIdTransit`],
  }),
  'TXN-040': must({
    title: 'A TxnOffsetCommit need not name a member',
    text: `TxnOffsetCommit with generation −1, an empty member id and a null instance id MUST
      be accepted even for a group that has members.`,
    why: 'Producers that know only the group id commit the offsets of their consumer like this.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '2.8' },
    seenBy: ['wire'],
    source: [
      'kafka@4.3.1:group-coordinator/src/main/java/org/apache/kafka/coordinator/group/classic/ClassicGroup.java#validateOffsetCommit',
      'KIP-447',
    ],
  }),
  'TXN-041': must({
    title: 'A marker that is refused for a while is written later',
    text: `If a partition of a transaction has fewer in-sync replicas than its effective minimum (ISR-005) when the producer commits, it MUST
      get its marker once the replicas are back, and a repeated EndTxn MUST then succeed.`,
    why: 'Without the marker READ_COMMITTED consumers wait forever, and the result of the next transaction applies to the records.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'fault',
    settings: ['min.insync.replicas'],
    applies: always,
    seenBy: ['wire', 'lifecycle'],
    source: [`${KAFKA}/coordinator/transaction/TransactionMarkerRequestCompletionHandler.scala`],
  }),
  'TXN-042': must({
    title: 'A transaction continues when its coordinator is back',
    text: `While the coordinator of a transaction is down, a Produce or TxnOffsetCommit for a partition or group that was
      added to it MUST NOT be answered with an error that is not retriable. When the coordinator is back, the producer MUST
      be able to retry these requests and to commit.`,
    why: 'Other brokers ask the coordinator about the first batch. After any other error the producer aborts, or the application fails.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'node-loss',
    applies: always,
    seenBy: ['wire', 'lifecycle'],
    source: [`${KAFKA}/server/ReplicaManager.scala#handleProduceAppend`, 'KIP-890'],
  }),
  'TXN-043': must({
    title: 'A coordinator with too few replicas rejects changes, and resumes later',
    text: `While the partition of \`__transaction_state\` has fewer in-sync replicas than transaction.state.log.min.isr, requests
      that would change a transactional id MUST get COORDINATOR_NOT_AVAILABLE (15), and AddPartitionsToTxn, AddOffsetsToTxn
      and EndTxn MUST NOT change it. When the replicas are back, the requests MUST succeed, and a transaction that has got its
      last marker meanwhile MUST be completed.`,
    why: 'A change that only the coordinator has is lost with it. A transaction that is never completed blocks its producer.',
    profile: 'isr',
    harm: 'data',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '3.0' },
    seenBy: ['wire', 'lifecycle'],
    source: [
      `${STATE}#appendTransactionToLog`,
      `${KAFKA}/coordinator/transaction/TransactionMarkerChannelManager.scala#tryAppendToLog`,
    ],
  }),
  'TXN-044': must({
    title: 'A producer cannot append while the markers of its last transaction are being written',
    text: `While the markers of a transaction are being written, a batch of its producer MUST NOT be appended. Produce MUST
      return NOT_ENOUGH_REPLICAS (19), and from version 12 on CONCURRENT_TRANSACTIONS (51).`,
    why: 'No marker would follow the batch. Producers retry it after both errors, but older ones know only the first.',
    profile: 'apache',
    harm: 'client',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '3.7' },
    seenBy: ['wire'],
    source: [`${KAFKA}/server/ReplicaManager.scala#handleProduceAppend`, 'KIP-890'],
  }),
  'TXN-045': must({
    title: 'A producer can continue after its transactional id was forgotten',
    text: `From version 3 on, InitProducerId that names a producer id and an epoch MUST succeed for a transactional id that the
      coordinator does not know. The producer MUST be able to begin a transaction with the id and epoch of the response.`,
    why: 'A producer that was idle for a long time recovers from INVALID_PRODUCER_ID_MAPPING in this way.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: always,
    seenBy: ['wire'],
    source: [`${COORDINATOR}#prepareInitProducerIdTransit`, 'KIP-360'],
  }),
  'TXN-046': must({
    title: 'A transactional id is kept for its whole expiration time',
    text: `A transactional id MUST NOT be deleted before transactional.id.expiration.ms have passed since its last InitProducerId
      and since the end of its last transaction.`,
    why: 'A producer whose id is deleted between two transactions gets INVALID_PRODUCER_ID_MAPPING.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: always,
    seenBy: ['wire', 'time'],
    source: [`${STATE}#shouldExpire`],
  }),
  'TXN-047': must({
    title: 'DescribeTransactions shows when the last transaction began',
    text: `The start time in DescribeTransactions MUST be −1 after the first InitProducerId. It MUST be set when a transaction gets its first
      partition, or when EndTxn from version 5 on aborts without one, and MUST stay when further partitions are added and when
      the transaction ends.`,
    why: 'Operators see from it how long a transaction has held back the consumers.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '3.0' },
    seenBy: ['wire'],
    source: [`${METADATA}#prepareAddPartitions`, 'KIP-664'],
    observed: ['3.9.2: a later InitProducerId keeps the start time', '4.3.1: it sets −1'],
  }),
  'TXN-048': must({
    title: 'Simultaneous requests for a transactional id take effect one after the other',
    text: `Of requests for one transactional id that arrive together on several connections, each InitProducerId that succeeds MUST
      return the same producer id and an epoch of its own, and each partition for which AddPartitionsToTxn succeeds MUST be in
      the transaction. A commit and an abort up to version 4 MUST NOT both succeed, and the one that succeeds MUST decide the
      transaction.`,
    why: 'Two instances of an application can start together, and a request on a lost connection can arrive together with its retry.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'fault',
    applies: always,
    seenBy: ['wire'],
    source: [`${METADATA}#prepareTransitionTo`],
  }),
  'TXN-049': must({
    title: 'A producer uses one epoch for many transactions',
    text: `Until a producer is fenced or its transaction times out, its valid AddPartitionsToTxn, AddOffsetsToTxn, TxnOffsetCommit and EndTxn
      with the epoch from InitProducerId MUST eventually succeed, also after it has ended transactions with EndTxn up to version 4.`,
    why: 'These versions of EndTxn cannot return a new epoch. A coordinator that raises it fences the producer after its first transaction.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'ordinary',
    applies: always,
    seenBy: ['wire'],
    source: [`${METADATA}#prepareAbortOrCommit`, 'KIP-890'],
  }),
  'TXN-050': must({
    title: 'A producer continues with the id and epoch that EndTxn returns',
    text: `After EndTxn from version 5 on has succeeded, the next transaction MUST be accepted with the producer id and epoch of the
      response, or with the former ones if the response has producer id −1.`,
    why: 'Clients take both values from the response. If they are refused, a producer fails after its first transaction.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'ordinary',
    applies: { modes: ['kraft'], since: '4.0' },
    seenBy: ['wire'],
    source: [`${COORDINATOR}#endTransaction`, 'KIP-890'],
  }),
  'TXN-051': must({
    title: 'The coordinator repeats a marker after a retriable error',
    text: `If WriteTxnMarkers returns UNKNOWN_TOPIC_OR_PARTITION (3), NOT_LEADER_OR_FOLLOWER (6), REQUEST_TIMED_OUT (7),
      NOT_ENOUGH_REPLICAS (19), NOT_ENOUGH_REPLICAS_AFTER_APPEND (20) or KAFKA_STORAGE_ERROR (56) for a partition that
      exists, the coordinator MUST send the marker again.`,
    why: 'Without its marker a transaction stays open, and read_committed consumers stall.',
    profile: 'internal',
    harm: 'client',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '3.9' },
    seenBy: ['wire'],
    source: [`${KAFKA}/coordinator/transaction/TransactionMarkerRequestCompletionHandler.scala#onComplete`],
  }),
  'TXN-052': must({
    title: 'A batch is not appended after the marker of its transaction',
    text: `If a leader writes the marker of a transaction while it verifies a batch of that transaction with the coordinator,
      it MUST NOT append the batch afterwards.`,
    why: 'The batch would begin a transaction that no coordinator knows, and read_committed consumers would stall.',
    profile: 'apache',
    harm: 'data',
    trigger: 'node-loss',
    applies: { modes: ['zk', 'kraft'], since: '3.9' },
    seenBy: ['wire'],
    source: [`${LOG_PACKAGE}/UnifiedLog.java#batchMissingRequiredVerification`],
  }),
  'TXN-053': must({
    title: 'The transactions of known clients work',
    text: `In each version that it advertises, a broker MUST serve the requests with which the known clients
      write records and commit offsets in transactions, and return responses that these clients can use.`,
    why: 'An exactly-once application needs all of these requests, and stops at the first one that fails.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'ordinary',
    applies: { modes: ['zk', 'kraft'], since: '2.8' },
    seenBy: ['wire'],
    source: ['spec/fixtures/client-requests.json'],
  }),
  'TXN-054': must({
    title: 'The offsets of an open transaction survive a restart',
    text: `If a transaction is committed after its coordinators were shut down and started again, the offsets that
      TxnOffsetCommit has added to it before MUST take effect.`,
    why: `Otherwise the output of the transaction is visible, and its input is processed again.`,
    profile: 'protocol',
    harm: 'data',
    trigger: 'node-loss',
    applies: { ...always, since: '2.8' },
    seenBy: ['wire', 'lifecycle'],
    source: ['KIP-98'],
  }),
  'TXN-055': must({
    title: 'An EndTxn that has raised the epoch can be retried',
    text: `If EndTxn from version 5 on has returned a higher epoch, the same request with the former epoch MUST get the
      same response once the transaction is completed, until the next one begins.`,
    why: `A producer that has lost the response would otherwise be fenced, and never learn the outcome.`,
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '4.0' },
    seenBy: ['wire'],
    source: [`${COORDINATOR}#endTransaction`, 'KIP-890'],
  }),
  'TXN-056': must({
    title: 'The first epoch of a transactional id is 0',
    text: 'The first InitProducerId for a transactional id MUST return epoch 0.',
    why: `At its start, the exactly-once sink of Apache Flink initialises one transactional id after the other until one
      has epoch 0, which shows that it was never used. With another first epoch the sink never writes a record.`,
    profile: 'protocol',
    harm: 'client',
    trigger: 'ordinary',
    applies: always,
    seenBy: ['wire'],
    source: [`${COORDINATOR}#prepareInitProducerIdTransit`, 'KIP-98'],
  }),
  'TXN-057': should({
    title: 'InitProducerId raises the epoch by 1',
    text: 'While no transaction is open, InitProducerId SHOULD raise the epoch of a transactional id by 1.',
    why: `Producers use the epoch of the response, and Flink only compares it with 0 (TXN-056). With the smallest steps
      a producer id lasts longest.
      ${checkedClients}`,
    profile: 'protocol',
    harm: 'other',
    trigger: 'ordinary',
    applies: always,
    seenBy: ['wire'],
    source: [`${COORDINATOR}#prepareInitProducerIdTransit`, 'KIP-98'],
  }),
});
