/** Public bugs of client libraries from which no case was written. `public-bugs-page.ts` says how they were picked. */

export interface PublicBug {
  /** The number of the issue or pull request, or the key in Apache's JIRA. */
  readonly report: string;
  /** A key of `clientLibraries`. */
  readonly library: string;
  readonly affected: string;
  readonly fixed: string;
  readonly symptom: string;
  /** The cases of its area, without `clients/`. `mixed-faults` runs with several seeds. */
  readonly cases: readonly string[];
  /** Matches the message of a failed check that shows the symptom. */
  readonly sign: RegExp;
  /** For a bug whose case fails by timing: how often it has. The case is repeated until it fails. */
  readonly onlySometimes?: string;
  /** For a bug that no check has shown. */
  readonly whyMissed?: string;
}

const stalls = /had to deliver/;

export const publicBugs: readonly PublicBug[] = [
  {
    report: '1134',
    library: 'aiokafka',
    affected: '0.12.0',
    fixed: '0.13.0',
    symptom: 'A transactional producer keeps sending to a coordinator that is down.',
    cases: ['commit-while-loading', 'producer-id-later', 'outage-under-producer', 'mixed-faults'],
    sign: /had to.*(begin|commit|abort|transaction)/,
    whyMissed: 'No case and no round keeps one broker down while another takes over its work.',
  },
  {
    report: '1115',
    library: 'aiokafka',
    affected: '0.12.0',
    fixed: '0.13.0',
    symptom: 'A producer does not retry after KAFKA_STORAGE_ERROR.',
    cases: ['retriable-produce-error', 'mixed-faults'],
    sign: /KafkaStorageError/,
    whyMissed:
      'No case answers Produce with this error. The rounds do, but they accept a failed record while faults last; they report only the OUT_OF_ORDER_SEQUENCE_NUMBER of a later record.',
  },
  {
    report: '1312',
    library: 'franz-go',
    affected: '1.21.0',
    fixed: '1.21.1',
    symptom: 'A consumer gets UNKNOWN_TOPIC_OR_PARTITION from a broker with OffsetFetch 8 and Metadata 9.',
    cases: ['older-broker', 'rolling-upgrade', 'api-versions-refused'],
    sign: /UNKNOWN_TOPIC_OR_PARTITION/,
    whyMissed: 'The cases advertise the versions of Apache Kafka releases, and none has this combination.',
  },
  {
    report: '1217',
    library: 'franz-go',
    affected: '1.20.6',
    fixed: '1.20.7',
    symptom:
      'A producer gives up a batch that may be stored, and the next record is dropped as its duplicate.',
    cases: ['stored-without-answer', 'sequence-after-a-failure', 'delivery-timeout', 'mixed-faults'],
    sign: /as sent, and the log does not have it|not at the reported offset/,
    whyMissed:
      '`clients/sequence-after-a-failure` loses a record in the same way, but after an error that is not retriable, which the fixed release does too. No case lets retriable errors outlast the delivery timeout of a stored batch.',
  },
  {
    report: 'KAFKA-8350',
    library: 'java',
    affected: '4.1.0',
    fixed: '4.2.0',
    symptom: 'A producer splits a batch endlessly after MESSAGE_TOO_LARGE.',
    cases: ['refused-record'],
    sign: /had to/,
    whyMissed: 'No case and no round answers with MESSAGE_TOO_LARGE.',
  },
  {
    report: '3106',
    library: 'kafka-python',
    affected: '3.0.5',
    fixed: '3.0.6',
    symptom: 'A consumer stalls after a batch whose leader epoch is older than the current one.',
    cases: ['leader-moves-under-consumer'],
    sign: /sent the same OffsetForLeaderEpoch/,
    onlySometimes: '1 of 6 runs',
  },
  {
    report: '2717',
    library: 'kafka-python',
    affected: '2.3.0',
    fixed: '2.3.1',
    symptom: 'A consumer cannot read a zstd batch of several frames.',
    cases: ['compressed-batches', 'compressed-records-read'],
    sign: /zstd/i,
    whyMissed: 'Each zstd batch of the cases has one frame.',
  },
  {
    report: '1466',
    library: 'kafkajs',
    affected: '2.2.3',
    fixed: '2.2.4',
    symptom: 'A consumer stops after ILLEGAL_GENERATION.',
    cases: ['member-removed', 'commit-refused-in-rebalance', 'sync-during-rebalance', 'mixed-faults'],
    sign: /generation id is not valid/,
  },
  {
    report: '1408',
    library: 'kafkajs',
    affected: '2.2.3',
    fixed: '2.2.4',
    symptom: 'A consumer crashes or loops endlessly when it cannot reach a broker.',
    cases: ['new-address'],
    sign: stalls,
    onlySometimes: '4 of 6 runs',
  },
  {
    report: '5088',
    library: 'librdkafka',
    affected: '2.10.0',
    fixed: '2.10.1',
    symptom: 'After all brokers were down, a client connects only to its bootstrap addresses, in a loop.',
    cases: ['outage-under-consumer', 'outage-under-producer', 'new-address'],
    sign: /had to|gave up/,
    whyMissed:
      'The release recovers from the outages of the cases, and no rule limits its connections to bootstrap addresses.',
  },
  {
    report: '4212',
    library: 'librdkafka',
    affected: '2.8.0',
    fixed: '2.10.0',
    symptom: 'A client takes brokers with the same host and port for one broker.',
    cases: ['new-address', 'bootstrap-list'],
    sign: stalls,
    whyMissed: 'Each broker of the proxy has a port of its own.',
  },
  {
    report: '377',
    library: 'platformatic',
    affected: '2.7.0',
    fixed: '2.11.0',
    symptom: 'A producer retries a leader that is down, and asks for no new metadata.',
    cases: ['leader-moves-under-producer', 'unanswered-produce', 'outage-under-producer'],
    sign: /gave up a record/,
    whyMissed: 'No case and no round keeps one broker down while another takes over its work.',
  },
  {
    report: '368',
    library: 'platformatic',
    affected: '2.7.0',
    fixed: '2.11.0',
    symptom: 'A consumer ignores its committed offsets, or stalls, when it joins again while it loads them.',
    cases: [
      'committed-offset',
      'offset-fetch-while-loading',
      'second-member',
      'sync-during-rebalance',
      'member-removed',
      'mixed-faults',
    ],
    sign: /went back|is not for this consumer|before|had to deliver/,
    whyMissed: 'No case lets a rebalance overtake a pending OffsetFetch, and no round showed the symptom.',
  },
  {
    report: '3689',
    library: 'sarama',
    affected: '1.60.0',
    fixed: '1.60.1',
    symptom: 'A producer deadlocks after a connection error.',
    cases: ['mixed-faults'],
    sign: /had to report the result/,
    onlySometimes: '2 of 7 runs',
  },
  {
    report: '3639',
    library: 'sarama',
    affected: '1.50.3',
    fixed: '1.60.0',
    symptom:
      'A producer without idempotence reorders records after a connection error, also with one request in flight.',
    cases: ['unanswered-produce', 'refused-batch-before-others', 'mixed-faults'],
    sign: /has sent to offset/,
    whyMissed: 'The rules ask for order only of an idempotent producer.',
  },
];
