/** Public bugs of client libraries from which no case was written. `public-bugs-page.ts` says how they were picked. */

export interface PublicBug {
  /** The number of the issue or pull request, or the key in Apache's JIRA. */
  readonly report: string;
  /** A key of `clientLibraries`. */
  readonly library: string;
  readonly affected: string;
  readonly fixed: string;
  readonly symptom: string;
  /** The cases of its area, without `clients/`. */
  readonly cases: readonly string[];
  /** Matches the message of a failed check that shows the symptom, or the report of a crash. */
  readonly sign: RegExp;
  /** For a bug that not every run has shown. */
  readonly whyMissed?: string;
}

const crashes = /SIGSEGV|SIGABRT|SIGBUS|ended with code 13[459]/;

export const publicBugs: readonly PublicBug[] = [
  {
    report: '2640',
    library: 'kafka-python',
    affected: '2.2.10',
    fixed: '2.2.11',
    symptom: 'A producer ignores Metadata whose only topic has an error, and waits until its timeout.',
    cases: ['each-fault-under-plain-producer[request=Metadata]', 'not-authorized'],
    sign: /Metadata: (unknown topic|LEADER_NOT_AVAILABLE)|Failed to update metadata|had to report an error/,
    whyMissed:
      'The release recovers from the retriable topic errors of the table. No case gives a producer a permanent one in Metadata.',
  },
  {
    report: '2612',
    library: 'kafka-python',
    affected: '2.2.3',
    fixed: '2.2.4',
    symptom: 'A consumer gets a KeyError when it resets the offsets of partitions with different leaders.',
    cases: [
      'each-fault-under-consumer[request=ListOffsets]',
      'failover-under-consumer[down=leader]',
      'mixed-faults',
    ],
    sign: /KeyError/,
    whyMissed: 'The library only logs the exception of a callback, and no case shows a stall from it.',
  },
  {
    report: '1385',
    library: 'kafkajs',
    affected: '2.0.2',
    fixed: '2.1.0',
    symptom: 'After TOPIC_AUTHORIZATION_FAILED for one topic, a producer fails for all topics.',
    cases: ['refused-record', 'not-authorized'],
    sign: /Not authorized/,
    whyMissed: 'Each client of the cases uses one topic.',
  },
  {
    report: '1351',
    library: 'kafkajs',
    affected: '2.0.0',
    fixed: '2.0.1',
    symptom: 'A consumer stops after REPLICA_NOT_AVAILABLE.',
    cases: ['each-fault-under-consumer[request=Fetch]'],
    sign: /ended with .*replica is not available/,
  },
  {
    report: '4907',
    library: 'librdkafka',
    affected: '2.8.0',
    fixed: '2.10.0',
    symptom: 'A client crashes on Metadata in which its topic has an error.',
    cases: [
      'each-fault-under-consumer[request=Metadata]',
      'each-fault-under-plain-producer[request=Metadata]',
    ],
    sign: crashes,
    whyMissed:
      'The crash needs a topic with both an error and partitions. In the table, a topic with an error has none.',
  },
  {
    report: '4964',
    library: 'librdkafka',
    affected: '2.8.0',
    fixed: '2.10.0',
    symptom: 'A client crashes after its topic has got a new id.',
    cases: ['topic-recreated-under-consumer', 'topic-recreated-under-producer'],
    sign: crashes,
  },
  {
    report: '376',
    library: 'platformatic',
    affected: '2.7.0',
    fixed: '2.11.0',
    symptom:
      'A consumer sends no more heartbeats after one has failed with an error that is not about its group.',
    cases: ['each-fault-under-consumer[request=Heartbeat]', 'failover-under-consumer[down=coordinator]'],
    sign: /(Heartbeat: (closed|late|NOT_COORDINATOR|COORDINATOR_NOT)|no coordinator).*had to/,
    whyMissed:
      'The cases ask for records and commits, not for heartbeats. The release fails only with a silent coordinator, as the fixed one does.',
  },
  {
    report: '318',
    library: 'platformatic',
    affected: '2.2.3',
    fixed: '2.4.0',
    symptom: 'An idempotent producer keeps asking a bootstrap broker that hangs for its producer id.',
    cases: [
      'each-fault-under-idempotent-producer[request=InitProducerId]',
      'failover-under-idempotent-producer[connections=silent]',
    ],
    sign: /InitProducerId: late.*had to|initProducerId failed/,
    whyMissed:
      'A broker hangs only after the producer has got its id, and a late InitProducerId is late on all brokers.',
  },
  {
    report: '3574',
    library: 'sarama',
    affected: '1.49.0',
    fixed: '1.50.0',
    symptom: 'A consumer gives up when OffsetFetch has a retriable error and no partitions.',
    cases: ['each-fault-under-consumer[request=OffsetFetch]', 'offset-fetch-while-loading'],
    sign: /did not contain all the expected/,
  },
  {
    report: '1370',
    library: 'sarama',
    affected: '1.48.2',
    fixed: '1.49.0',
    symptom: 'A consumer rejects a Fetch response that exceeds the requested size by one batch.',
    cases: ['cut-batch', 'each-fault-under-consumer[request=Fetch]'],
    sign: /too large or too small/,
    whyMissed: 'No response of the cases comes near the size limit of the library.',
  },
];
