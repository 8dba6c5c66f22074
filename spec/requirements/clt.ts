/**
 * Client libraries: what an application can rely on while brokers move, fail and send their less common responses.
 *
 * Shape   spliced by id into `spec/text/41-clients.md`, which defines "continue" and "report results accurately".
 * Source  the Java client, and faults from the change logs of other libraries, named by their issue, commit or fixing release.
 */
import { area, must, should } from './define.ts';

const java = 'kafka@1eb7644:clients/src/main/java/org/apache/kafka/clients';
const network = `${java}/NetworkClient.java`;
const metadata = `${java}/Metadata.java`;
const sender = `${java}/producer/internals/Sender.java`;
const txn = `${java}/producer/internals/TransactionManager.java`;
const consumer = `${java}/consumer/internals/Fetcher.java`;
const collector = `${java}/consumer/internals/FetchCollector.java`;
const offsets = `${java}/consumer/internals/OffsetFetcher.java`;
const batches = `${java}/consumer/internals/CompletedFetch.java`;
const session = `${java}/FetchSessionHandler.java`;
const group = `${java}/consumer/internals/AbstractCoordinator.java`;
const coordinator = `${java}/consumer/internals/ConsumerCoordinator.java`;
const ofClients = {
  profile: 'client',
  applies: { modes: ['zk', 'kraft'], since: '2.7' },
  seenBy: ['wire'],
} as const;

/** Append only: a number is never given twice. */
export const clt = area('CLT', {
  'CLT-001': should({
    ...ofClients,
    title: 'A consumer recovers by itself',
    text: `After a transient fault, a consumer SHOULD resume delivering the records of its partitions without any action by
      the application.`,
    why: 'Leaders move in every rolling restart. An application that has to create a new consumer each time will not do it right.',
    harm: 'client',
    source: [consumer],
  }),
  'CLT-002': should({
    ...ofClients,
    title: 'A producer recovers by itself',
    text: `After a fault that ends within its delivery timeout, a producer SHOULD send its records again and not report them
      as failed.`,
    why: 'An application that retries a send itself loses order and idempotence.',
    harm: 'client',
    source: [sender, 'KIP-91'],
  }),
  'CLT-003': must({
    ...ofClients,
    title: 'Only advertised versions are sent',
    text: `After a broker has answered ApiVersions, a client MUST NOT send it a version of an API that is outside the
      advertised range.`,
    why: 'A broker closes the connection on such a request, and says nothing else.',
    harm: 'client',
    source: [network, 'KIP-35'],
  }),
  'CLT-004': must({
    ...ofClients,
    title: 'A rejected ApiVersions is retried with a lower version',
    text: `When ApiVersions is answered with UNSUPPORTED_VERSION in the format of version 0, a consumer MUST continue
      with a lower version.`,
    why: 'A broker older than the client cannot answer in a form that it does not know.',
    harm: 'client',
    source: [network, 'KIP-511'],
  }),
  'CLT-005': must({
    ...ofClients,
    title: 'API versions are negotiated with each broker',
    text: `A client MUST NOT send a version to a broker because another broker of the cluster has advertised it.`,
    why: 'In a rolling upgrade the first broker that a client meets may be newer than the leader of its partition.',
    harm: 'client',
    source: [network, 'KIP-35'],
  }),
  'CLT-006': must({
    ...ofClients,
    title: 'Any address of the bootstrap list is enough',
    text: `When some addresses of its bootstrap list close each connection and one serves, a consumer MUST continue with that
      one.`,
    why: 'The list exists so that a client can start while a broker is down.',
    harm: 'client',
    source: [network],
  }),
  'CLT-007': must({
    ...ofClients,
    title: 'Metadata without brokers does not replace the known ones',
    text: `After Metadata that names no broker, a consumer MUST continue with the brokers that it knows.`,
    why: 'A broker that has just started answers this way. A client that forgets all addresses has no broker to ask.',
    harm: 'client',
    source: [network, 'sarama #2672'],
  }),
  'CLT-008': must({
    ...ofClients,
    title: 'A partition is read once it has a leader',
    text: `When Metadata names no leader for a partition and later names one, a consumer MUST continue with this partition
      too.`,
    why: 'A consumer that drops the partition looks healthy, and its lag grows forever.',
    harm: 'client',
    source: [metadata, 'sarama #3101'],
  }),
  'CLT-009': should({
    ...ofClients,
    title: 'A partition without a leader does not stop the others',
    text: `While one partition has no leader, a consumer SHOULD deliver the records of its other partitions.`,
    why: 'One lost disk should not stop a whole application.',
    harm: 'client',
    source: [consumer, 'sarama #3101'],
  }),
  'CLT-010': must({
    ...ofClients,
    title: 'A record stays with its partition',
    text: `While the partition that the application has named has no leader, a producer MUST NOT write the record to another
      partition, and MUST report results accurately.`,
    why: 'Keys rely on their partition for order and compaction.',
    harm: 'data',
    source: [sender],
  }),
  'CLT-011': must({
    ...ofClients,
    title: 'A broker can return at another address',
    text: `When a broker closes its connections and Metadata names another port for its id, a consumer MUST continue at that
      port.`,
    why: 'A broker that is started again in a container keeps its id and gets a new address.',
    harm: 'client',
    source: [network],
  }),
  'CLT-012': must({
    ...ofClients,
    title: 'Metadata can list partitions in any order',
    text: `A producer MUST take the leader of a partition from the entry with its index, wherever this entry is in
      Metadata.`,
    why: 'A broker lists partitions in the order of a hash map.',
    harm: 'client',
    source: [metadata],
  }),
  'CLT-013': must({
    ...ofClients,
    title: 'Metadata can name a former leader',
    text: `When Metadata names the former leader of a partition a few times and then the new one, a consumer MUST continue at
      the new one.`,
    why: 'Brokers learn of an election one after the other, so one refresh is not enough.',
    harm: 'client',
    source: [metadata, 'KIP-320'],
  }),
  'CLT-014': should({
    ...ofClients,
    title: 'Stale metadata is refreshed',
    text: `A consumer SHOULD ask for Metadata again when the last answer is older than its configured maximum age.`,
    why: 'New partitions and brokers cause no error, so nothing else makes a client ask.',
    harm: 'client',
    source: [metadata],
  }),
  'CLT-015': should({
    ...ofClients,
    title: 'New partitions are read',
    text: `When partitions are added to its topic, the leader of a group SHOULD begin a rebalance, so that they are read.`,
    why: 'In the classic protocol the coordinator does not watch topics.',
    harm: 'client',
    source: [coordinator, 'sarama f35d2121'],
  }),
  'CLT-016': must({
    ...ofClients,
    title: 'A producer follows the leader',
    text: `After its partition has moved to another broker, a producer MUST report results accurately.`,
    why: 'NOT_LEADER_OR_FOLLOWER means that nothing was stored.',
    harm: 'data',
    source: [sender],
  }),
  'CLT-017': must({
    ...ofClients,
    title: 'A consumer follows the leader',
    text: `After its partition has moved to another broker, a consumer MUST continue there.`,
    why: 'A new leader has the same offsets, so there is no reason to reset the position.',
    harm: 'data',
    source: [collector],
  }),
  'CLT-018': must({
    ...ofClients,
    title: 'A new leader epoch is learnt',
    text: `When a Fetch is answered with FENCED_LEADER_EPOCH and the same broker still leads, a consumer MUST continue in the
      new epoch.`,
    why: 'A client that compares only the leader sends the old epoch forever.',
    harm: 'client',
    source: [collector, 'KIP-320', '@platformatic/kafka #250'],
  }),
  'CLT-019': must({
    ...ofClients,
    title: 'A temporary error of Fetch does not move the position',
    text: `After a few Fetch responses with a retriable error, a consumer MUST continue.`,
    why: 'Such an answer has a high watermark of −1 and no records; it says nothing about offsets.',
    harm: 'data',
    source: [collector],
  }),
  'CLT-020': must({
    ...ofClients,
    title: 'A failed ListOffsets gives no position',
    text: `When ListOffsets for its first position is answered with a retriable error a few times, a consumer MUST continue
      from the offset of a later answer.`,
    why: 'The offset that comes with the error is −1, which many libraries use for "the end".',
    harm: 'data',
    source: [offsets],
  }),
  'CLT-021': must({
    ...ofClients,
    title: 'A consumer reconnects',
    text: `When the connection of a Fetch is closed without an answer, a consumer MUST continue.`,
    why: 'Brokers close idle connections, and all of them when they stop.',
    harm: 'client',
    source: [network],
  }),
  'CLT-022': must({
    ...ofClients,
    title: 'FindCoordinator is retried',
    text: `When FindCoordinator is answered with COORDINATOR_NOT_AVAILABLE a few times, a consumer MUST continue with the
      coordinator of a later answer.`,
    why: 'The first group of a cluster gets this answer until the offsets topic exists.',
    harm: 'client',
    source: [group],
  }),
  'CLT-023': must({
    ...ofClients,
    title: 'Commits follow the coordinator',
    text: `After its coordinator has answered with NOT_COORDINATOR, a consumer MUST eventually commit at the new
      coordinator, or report an error.`,
    why: 'A consumer that only fetches continues for a while, and all that it reads is read again by the next member.',
    harm: 'client',
    source: [group],
  }),
  'CLT-024': must({
    ...ofClients,
    title: 'A refused record is not reported as sent',
    text: `After a few Produce responses with a retriable error, a producer MUST report results accurately.`,
    why: 'NOT_ENOUGH_REPLICAS means that nothing was stored.',
    harm: 'data',
    source: [sender],
  }),
  'CLT-025': should({
    ...ofClients,
    title: 'A producer backs off between retries',
    text: `Between attempts to send a batch to the same leader, a producer SHOULD pause for at least half of its configured
      backoff on average.`,
    why: 'Without a pause the attempts are used up within milliseconds, and load a cluster that is already in trouble.',
    harm: 'other',
    source: [sender, 'sarama #3557'],
  }),
  'CLT-026': should({
    ...ofClients,
    title: 'Metadata requests are retried with a backoff',
    text: `While its partition has no leader, a producer SHOULD NOT send more than five Metadata requests in the time of its
      configured backoff, on average.`,
    why: 'All clients of a cluster do this at the same moment.',
    harm: 'other',
    source: [metadata, 'KIP-580'],
  }),
  'CLT-027': must({
    ...ofClients,
    title: 'A record that cannot be stored is reported as failed',
    text: `When each Produce with a record is answered with an error that is not retriable, a producer MUST report the record
      as failed.`,
    why: 'Another attempt gets the same answer, and the records after it wait.',
    harm: 'data',
    source: [sender],
  }),
  'CLT-028': must({
    ...ofClients,
    title: 'Each partition in a response has its own result',
    text: `When a Produce succeeds for one partition and fails for another, a producer MUST report results accurately.`,
    why: 'The answer has no error of its own that would say so.',
    harm: 'data',
    source: [sender],
  }),
  'CLT-029': must({
    ...ofClients,
    title: 'Retries are limited',
    text: `When each Produce is answered with a retriable error, a producer MUST report the record as failed after its
      configured time or number of attempts.`,
    why: 'Otherwise the application never learns that its records are not stored.',
    harm: 'client',
    source: [sender, 'KIP-91'],
  }),
  'CLT-030': must({
    ...ofClients,
    title: 'A request without a response times out',
    text: `When a Produce gets no answer and its connection stays open, a producer MUST report results accurately.`,
    why: 'A machine that loses power closes no connection.',
    harm: 'client',
    source: [network],
  }),
  'CLT-031': must({
    ...ofClients,
    title: 'A reported offset is that of the record',
    text: `If a producer reports an offset for a record, the record MUST be at this offset.`,
    why: 'The answer has the offset of the first record of a batch only.',
    harm: 'data',
    source: [sender],
  }),
  'CLT-032': must({
    ...ofClients,
    title: 'A batch that is sent again is stored once',
    text: `When a batch is stored and its answer is lost or is REQUEST_TIMED_OUT, an idempotent producer MUST report
      results accurately.`,
    why: 'Only the same producer id, epoch and sequence let the broker see that it has the batch.',
    harm: 'data',
    source: [txn, 'KIP-98', 'sarama #1661'],
  }),
  'CLT-033': must({
    ...ofClients,
    title: 'Later batches do not overtake a refused one',
    text: `When a batch is not stored and later batches are already in flight, an idempotent producer MUST report results
      accurately.`,
    why: 'The broker refuses the later ones with OUT_OF_ORDER_SEQUENCE_NUMBER, and all have to be sent again in order.',
    harm: 'data',
    source: [txn, 'librdkafka #4438', 'kafkajs #1172'],
  }),
  'CLT-034': must({
    ...ofClients,
    title: 'A sequence is not used for other records',
    text: `After it has given up a batch that may have been stored, an idempotent producer MUST report results accurately
      for the next records.`,
    why: 'With the same epoch and sequence the broker treats them as duplicates: it acknowledges them and stores nothing.',
    harm: 'data',
    source: [txn, 'KIP-360'],
  }),
  'CLT-035': must({
    ...ofClients,
    title: 'Sequence numbers survive a temporarily unknown topic',
    text: `When brokers report its topic as unknown for a while and then as before, an idempotent producer MUST report
      results accurately.`,
    why: 'A producer that forgets the partition begins at sequence 0 again, and the broker drops these records as duplicates.',
    harm: 'data',
    source: [txn, 'librdkafka 1.9.0'],
  }),
  'CLT-036': must({
    ...ofClients,
    title: 'An idempotent producer waits for its id',
    text: `When InitProducerId is answered with COORDINATOR_LOAD_IN_PROGRESS a few times, an idempotent producer MUST NOT send
      a batch without a producer id, and MUST report results accurately.`,
    why: 'Such a batch is stored twice when it is sent again.',
    harm: 'data',
    source: [txn],
  }),
  'CLT-037': must({
    ...ofClients,
    title: 'A commit is reported only if it succeeded',
    text: `When EndTxn is answered with a retriable error a few times, a producer MUST report an error or commit the
      transaction.`,
    why: 'The application continues as if the records were there, and the coordinator aborts them later.',
    harm: 'data',
    source: [txn, 'librdkafka 1.6.0'],
  }),
  'CLT-038': must({
    ...ofClients,
    title: 'An abort ends only its own transaction',
    text: `After a producer has reported an abort and then the commit of its next transaction, the committed records MUST be
      those of the second transaction only.`,
    why: 'Each transaction has to add its partitions again.',
    harm: 'data',
    source: [txn, 'KIP-98'],
  }),
  'CLT-039': should({
    ...ofClients,
    title: 'A transaction without records can be committed',
    text: `A producer SHOULD report the commit of a transaction in which nothing was sent as done.`,
    why: 'The coordinator knows of no such transaction, and may refuse an EndTxn for it.',
    harm: 'client',
    source: [txn, 'kafkajs #1388', 'librdkafka 1.6.1'],
  }),
  'CLT-040': should({
    ...ofClients,
    title: 'A transaction with a failed record is not committed',
    text: `After a record of a transaction has failed, a producer SHOULD NOT commit the transaction.`,
    why: 'An application that looks only at the result of the commit assumes that all records were stored.',
    harm: 'data',
    source: [txn, 'KIP-98'],
  }),
  'CLT-041': must({
    ...ofClients,
    title: 'A fenced producer reports no commit',
    text: `After another producer has taken its transactional id, a producer MUST report an error for the commit of its open
      transaction.`,
    why: 'The coordinator has aborted the transaction.',
    harm: 'data',
    source: [txn, 'librdkafka 1.6.0'],
  }),
  'CLT-042': must({
    ...ofClients,
    title: 'A fenced producer stays fenced',
    text: `After another producer has taken its transactional id, a producer MUST NOT commit a further transaction
      unless the application creates a new producer.`,
    why: 'A producer that asks for a new epoch by itself fences its successor, and both write.',
    harm: 'data',
    source: [txn, 'KIP-588', 'franz-go 65ca0bd'],
  }),
  'CLT-043': must({
    ...ofClients,
    title: 'A refused transactional id is reported',
    text: `When each InitProducerId is answered with an error that is not retriable, a producer MUST report an error.`,
    why: 'No attempt can succeed.',
    harm: 'client',
    source: [txn, 'librdkafka 1.9.0'],
  }),
  'CLT-044': must({
    ...ofClients,
    title: 'A truncated batch is fetched again',
    text: `When the records of a Fetch end inside a batch, a consumer MUST continue with the whole batches, and then with the
      rest.`,
    why: 'A broker cuts the bytes at the limit of the request.',
    harm: 'data',
    source: [batches, 'kafkajs b9afa6dc', 'sarama 1.15.0'],
  }),
  'CLT-045': must({
    ...ofClients,
    title: 'An empty batch is skipped',
    text: `When a Fetch returns only a batch without records, a consumer MUST continue after the last offset of this batch.`,
    why: 'Compaction keeps the last batch of a producer without its records. The same Fetch gets the same answer.',
    harm: 'client',
    source: [batches, 'franz-go 4979b52'],
  }),
  'CLT-046': must({
    ...ofClients,
    title: 'Offsets of a compacted batch have gaps',
    text: `When compaction has removed the first record, the last record and some in between from a batch, a consumer
      MUST deliver the others with their own offsets, and continue after the last offset of the batch.`,
    why: 'The offset after the last record is still inside the batch, so a Fetch from there returns it again.',
    harm: 'data',
    source: [batches, 'sarama 1.16.0', 'franz-go 4979b52'],
  }),
  'CLT-047': must({
    ...ofClients,
    title: 'Records before the position are left out',
    text: `When its position is inside a batch, a consumer MUST NOT deliver the records of the batch before it.`,
    why: 'A broker returns whole batches.',
    harm: 'data',
    source: [batches],
  }),
  'CLT-048': must({
    ...ofClients,
    title: 'Markers are skipped and not delivered',
    text: `When a Fetch returns only a transaction marker, a consumer MUST NOT deliver it, and MUST continue after it.`,
    why: 'A marker has an offset, and no record for the application.',
    harm: 'data',
    source: [batches, 'sarama 1.18.0'],
  }),
  'CLT-049': must({
    ...ofClients,
    title: 'Aborted records are left out',
    text: `With read_committed, a consumer MUST NOT deliver the records of an aborted transaction, and MUST continue after
      them, even when a Fetch ends before their marker.`,
    why: 'The broker sends them, with a list of the aborted transactions.',
    harm: 'data',
    source: [batches, 'librdkafka #2993'],
  }),
  'CLT-050': must({
    ...ofClients,
    title: 'An aborted transaction ends at its marker',
    text: `With read_committed, when one producer has aborted and committed transactions in turn, a consumer MUST continue
      with the committed records and no others.`,
    why: 'The list names a producer and a first offset; only the marker says where the transaction ends.',
    harm: 'data',
    source: [batches, 'librdkafka 1.7.0'],
  }),
  'CLT-051': must({
    ...ofClients,
    title: 'No compressed batch is skipped',
    text: `A consumer MUST continue through batches that are compressed with gzip, snappy, lz4 and zstd.`,
    why: 'The producer chooses the codec. A library that does not support one has to say so.',
    harm: 'data',
    source: [batches, 'KIP-110'],
  }),
  'CLT-052': must({
    ...ofClients,
    title: 'A null value is not an empty one',
    text: `A consumer MUST deliver a null value as null, and an empty value as empty.`,
    why: 'In a compacted topic a null value deletes the key.',
    harm: 'data',
    source: [batches],
  }),
  'CLT-053': should({
    ...ofClients,
    title: 'A damaged batch is not delivered',
    text: `A consumer SHOULD NOT deliver records of a batch whose checksum is wrong.`,
    why: 'A broker sends what is on its disk without checking it.',
    harm: 'data',
    source: [batches],
  }),
  'CLT-054': must({
    ...ofClients,
    title: 'A position below the log start offset is reset as configured',
    text: `When its committed offset is below the log start offset and it is configured to reset to the earliest offset, a
      consumer MUST continue at the log start offset.`,
    why: 'A reset to the end skips all that the log still has.',
    harm: 'data',
    source: [collector],
  }),
  'CLT-055': must({
    ...ofClients,
    title: 'Without a reset policy the consumer reports an error',
    text: `When its committed offset is below the log start offset and it is configured not to reset, a consumer MUST
      report an error and deliver no record.`,
    why: 'The application has asked to learn that records are gone.',
    harm: 'data',
    source: [collector],
  }),
  'CLT-056': should({
    ...ofClients,
    title: 'A truncation is noticed',
    text: `When a new leader has different records at offsets that a consumer has already read, the consumer SHOULD
      deliver these records or report an error.`,
    why: 'Only the leader epoch shows it: the position is valid in the new log too.',
    harm: 'data',
    source: [offsets, 'KIP-320'],
  }),
  'CLT-057': should({
    ...ofClients,
    title: 'A granted session is used',
    text: `A consumer that was granted a fetch session SHOULD NOT open another one with each Fetch.`,
    why: 'Each takes a slot of the broker, until other clients get none.',
    harm: 'other',
    source: [session, 'sarama #1644', '@platformatic/kafka #316'],
  }),
  'CLT-058': must({
    ...ofClients,
    title: 'A lost session is replaced',
    text: `When a Fetch is answered with FETCH_SESSION_ID_NOT_FOUND or INVALID_FETCH_SESSION_EPOCH, a consumer MUST continue
      without this session.`,
    why: 'Each further Fetch in it gets the same error.',
    harm: 'client',
    source: [session, 'KIP-227', 'franz-go 0.6.4'],
  }),
  'CLT-059': must({
    ...ofClients,
    title: 'A partition that a response leaves out is still read',
    text: `When answers in a fetch session leave out a partition that has no changes, a consumer MUST continue with this
      partition too.`,
    why: 'In a session, an answer has only what has changed.',
    harm: 'client',
    source: [session, 'KIP-227'],
  }),
  'CLT-060': must({
    ...ofClients,
    title: 'A member begins at the committed offset',
    text: `When its group has a committed offset inside the log, a consumer MUST continue at this offset.`,
    why: 'It is the offset of the next record, not of the last one that was read.',
    harm: 'data',
    source: [coordinator],
  }),
  'CLT-061': must({
    ...ofClients,
    title: 'A failed OffsetFetch is not "no offset"',
    text: `When OffsetFetch is answered with COORDINATOR_LOAD_IN_PROGRESS a few times, a consumer MUST continue at the
      committed offset of a later answer.`,
    why: 'The error is at the top of the answer, which lists no partitions. A consumer that resets reads everything again, or skips it.',
    harm: 'data',
    source: [coordinator, 'librdkafka 1.8.0'],
  }),
  'CLT-062': must({
    ...ofClients,
    title: 'OffsetFetch is retried for an unstable offset',
    text: `When a consumer asks for stable offsets and gets UNSTABLE_OFFSET_COMMIT a few times, it MUST continue at the
      committed offset of a later answer.`,
    why: 'The offset that comes with the error is −1, as for a partition without a commit.',
    harm: 'data',
    source: [coordinator, 'KIP-447'],
  }),
  'CLT-063': must({
    ...ofClients,
    title: 'The committed offset is that of the next record',
    text: `After it has delivered all records of a partition, a consumer MUST eventually commit the offset after the last one,
      and MUST NOT commit a higher one.`,
    why: 'The next member begins there.',
    harm: 'data',
    source: [coordinator],
  }),
  'CLT-064': must({
    ...ofClients,
    title: 'A member gives up partitions that are assigned to another',
    text: `When a second member joins, a consumer MUST join again, and from then on MUST NOT deliver new records of a
      partition that the other member was assigned.`,
    why: 'Otherwise both process them.',
    harm: 'data',
    source: [group, 'KIP-429'],
  }),
  'CLT-065': must({
    ...ofClients,
    title: 'A removed member joins again',
    text: `After the coordinator has removed it from its group, a consumer MUST eventually join again, or report an error.`,
    why: 'Its member id is refused from then on, and its partitions go to others.',
    harm: 'client',
    source: [group],
  }),
  'CLT-066': must({
    ...ofClients,
    title: 'A rebalance can begin again',
    text: `When SyncGroup is answered with REBALANCE_IN_PROGRESS, a consumer MUST continue after another JoinGroup.`,
    why: 'The assignment in this answer is empty, and must not be used.',
    harm: 'client',
    source: [group],
  }),
  'CLT-067': must({
    ...ofClients,
    title: 'A denied group or topic is reported',
    text: `When each JoinGroup or each Fetch is answered with an authorization error, a consumer MUST report an error.`,
    why: 'A consumer that only retries looks like one on an empty topic.',
    harm: 'client',
    source: [group, 'sarama #2427'],
  }),
  'CLT-068': must({
    ...ofClients,
    title: 'A throttled Fetch has no topics',
    text: `When a Fetch is answered with a throttle time and no topics, a consumer MUST continue.`,
    why: 'The broker drops what it has read, so that the answer does not count against the quota.',
    harm: 'client',
    source: [session, 'KIP-219', 'sarama b5630e54', 'kafkajs #1532'],
  }),
  'CLT-069': should({
    ...ofClients,
    title: 'A producer waits for the throttle time',
    text: `After an answer to Produce v6 or later with a throttle time, a producer SHOULD NOT send on this connection for at
      least half of that time.`,
    why: 'A request that is sent earlier is not read, and may time out.',
    harm: 'other',
    source: [network, 'KIP-219'],
  }),
  'CLT-070': must({
    ...ofClients,
    title: 'Keys are delivered as stored',
    text: `A consumer MUST deliver the key of a record as the log has it, a null key as null and an empty key as empty.`,
    why: 'Applications partition, join and compact by the key.',
    harm: 'data',
    source: [batches],
  }),
  'CLT-071': must({
    ...ofClients,
    title: 'Headers are delivered as stored',
    text: `A consumer MUST deliver each record with its own headers, and with no others.`,
    why: 'Headers carry the schema and the trace of a record.',
    harm: 'data',
    source: [batches, 'KIP-82', 'kafkajs #113'],
  }),
  'CLT-072': should({
    ...ofClients,
    title: 'Repeated and null headers are kept',
    text: `A client SHOULD keep a header whose value is null, and all headers with the same key in their order.`,
    why: 'Headers are a list. A library that holds them in a map loses some.',
    harm: 'data',
    source: [batches, 'KIP-82'],
  }),
  'CLT-073': must({
    ...ofClients,
    title: 'Each record has its own timestamp',
    text: `In a batch with CreateTime, a consumer MUST deliver each record with the base timestamp plus its delta.`,
    why: 'The delta is a signed 64-bit number: a producer may send timestamps in any order.',
    harm: 'data',
    source: [batches, 'KIP-32'],
  }),
  'CLT-074': must({
    ...ofClients,
    title: 'LogAppendTime is taken from the batch',
    text: `In a batch with LogAppendTime, a consumer MUST deliver each record with the maximum timestamp of the batch.`,
    why: 'The broker changes only the header. The records keep the deltas of the producer.',
    harm: 'data',
    source: [batches, 'KIP-32', 'kafkajs #768', 'ruby-kafka #706'],
  }),
  'CLT-075': must({
    ...ofClients,
    title: 'The timestamp type is that of the batch',
    text: `If a consumer reports the type of a timestamp, it MUST be the type in the attributes of the batch.`,
    why: 'It tells the application whose clock has set the time.',
    harm: 'data',
    source: [batches, 'KIP-32'],
  }),
  'CLT-076': must({
    ...ofClients,
    title: 'Compressed records are delivered whole',
    text: `A consumer that reads a codec MUST deliver the records of a large batch in this codec with their keys, values,
      headers and timestamps.`,
    why: 'Snappy and lz4 split a large batch into blocks.',
    harm: 'data',
    source: [batches, 'KIP-57'],
  }),
  'CLT-077': must({
    ...ofClients,
    title: 'Keys are stored as sent',
    text: `A producer MUST store a record with the key that the application has given, a null key as null and an empty key as
      empty.`,
    why: 'A compacted topic refuses a null key, and keeps one record for the empty key.',
    harm: 'data',
    source: [sender],
  }),
  'CLT-078': must({
    ...ofClients,
    title: 'A tombstone is stored as null',
    text: `A producer MUST store a null value as null, and an empty value as empty.`,
    why: 'Only a null value deletes its key from a compacted topic.',
    harm: 'data',
    source: [sender],
  }),
  'CLT-079': must({
    ...ofClients,
    title: 'Headers are stored as sent',
    text: `A producer MUST store a record with the headers that the application has given, and with no others.`,
    why: 'The length of a header key counts bytes of UTF-8, not characters.',
    harm: 'data',
    source: [sender, 'KIP-82'],
  }),
  'CLT-080': must({
    ...ofClients,
    title: 'Timestamps are stored as sent',
    text: `In a topic with CreateTime, a producer MUST store a record with the timestamp that the application has given.`,
    why: 'Retention, searches by time and stream processing rely on it.',
    harm: 'data',
    source: [sender, 'KIP-32'],
  }),
  'CLT-081': must({
    ...ofClients,
    title: 'Compressed records are stored whole',
    text: `A producer that is configured with a codec MUST compress a large batch with it, and MUST store its records with
      their keys, values, headers and timestamps.`,
    why: 'The broker and every consumer have to read the framing that the producer writes.',
    harm: 'data',
    source: [sender, 'KIP-57', 'KIP-110'],
  }),
  'CLT-082': must({
    ...ofClients,
    title: 'A reported timestamp is that of the record',
    text: `If a producer reports a timestamp for a record in a topic with LogAppendTime, it MUST be the one in the log.`,
    why: 'The answer to Produce has the time of the broker, which holds for all records of the batch.',
    harm: 'client',
    source: [sender, 'KIP-32'],
  }),
  'CLT-083': must({
    ...ofClients,
    title: 'A reset to the latest offset begins at the end',
    text: `When its group has no committed offset inside the log and it is configured to reset to the latest offset, a
      consumer MUST continue at the end of the log.`,
    why: 'The application has asked for new records only.',
    harm: 'data',
    source: [offsets],
  }),
  'CLT-084': must({
    ...ofClients,
    title: 'The latest offset is looked up once',
    text: `When a Fetch fails after a reset to the latest offset, a consumer MUST continue at the offset of this reset.`,
    why: 'A second reset skips the records that have arrived since the first.',
    harm: 'data',
    source: [offsets, 'kafka-go #1319'],
  }),
  'CLT-085': must({
    ...ofClients,
    title: 'A consumer follows a recreated topic',
    text: `When its topic is deleted and created again with a log that ends below its position, a consumer MUST eventually
      deliver records of the new topic, or report an error.`,
    why: 'The new topic has a different id, and its leader epochs begin at 0 again. A consumer may mistake the shorter log for a truncated one, and continue at its end.',
    harm: 'client',
    source: [metadata, 'KIP-516', 'confluent-kafka-python #1787'],
  }),
  'CLT-086': must({
    ...ofClients,
    title: 'A producer follows a recreated topic',
    text: `After its topic was deleted and created again, a producer MUST report results accurately.`,
    why: 'Metadata of the new topic looks outdated to a client that compares only leader epochs.',
    harm: 'data',
    source: [metadata, 'KIP-516'],
  }),
  'CLT-087': must({
    ...ofClients,
    title: 'Commits continue after a refused one',
    text: `After an OffsetCommit is refused with a retriable error, a consumer MUST continue, and MUST eventually commit later
      records or report an error.`,
    why: 'Otherwise the next member reads everything since the last commit again.',
    harm: 'client',
    source: [coordinator],
  }),
  'CLT-088': must({
    ...ofClients,
    title: 'A refused commit does not stop a rebalance',
    text: `When its commits are refused with REBALANCE_IN_PROGRESS or UNKNOWN_MEMBER_ID, a consumer MUST eventually join
      again, continue and commit later records, or report an error.`,
    why: 'No commit can succeed before the member has joined again.',
    harm: 'client',
    source: [coordinator, 'librdkafka #2933'],
  }),
  'CLT-089': must({
    ...ofClients,
    title: 'A consumer survives an outage',
    text: `After no broker could be reached for longer than its session timeout and its request timeout, a consumer MUST
      continue, and MUST eventually commit again or report an error.`,
    why: 'All its connections and its membership are gone, and no answer has said so.',
    harm: 'client',
    source: [network, group],
  }),
  'CLT-090': must({
    ...ofClients,
    title: 'A producer survives an outage',
    text: `When no broker can be reached for longer than its delivery timeout, an idempotent producer MUST report results
      accurately, also for the records that follow the outage.`,
    why: 'A record that has timed out leaves a gap in the sequences.',
    harm: 'data',
    source: [sender, 'KIP-91', 'KIP-360'],
  }),
  'CLT-091': must({
    ...ofClients,
    title: 'Results stay accurate under any mix of faults',
    text: `Under any sequence of retriable errors, throttling, valid responses, moves, rebalances and lost connections,
      a producer MUST report results accurately, also for its transactions, and the members of a group MUST NOT skip a
      committed record or deliver any other record.`,
    why: 'A library that handles each fault alone may still fail when a second one comes during its recovery.',
    harm: 'data',
    source: [sender, txn, collector, coordinator],
  }),
  'CLT-092': must({
    ...ofClients,
    title: 'Work continues after any mix of faults',
    text: `After any sequence of such faults, a producer MUST eventually report a result for each record and each step of a
      transaction, and a group MUST eventually deliver all committed records or report an error.`,
    why: 'A client that waits forever looks like one that has nothing to do.',
    harm: 'client',
    source: [sender, txn, consumer, group],
  }),
});
