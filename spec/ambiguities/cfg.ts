/**
 * Questions about configurations that Apache Kafka's releases, or honest implementations, answer differently.
 */
import type { RequirementId } from '../requirements/index.ts';

export const cfgAmbiguities = [
  {
    id: 'AMB-CFG-1',
    question: 'What does AlterConfigs return if the request names a resource twice?',
    observed: [
      {
        product: 'Apache Kafka',
        release: '3.9.2, 4.3.1',
        answer:
          'no response: building the response and the error response both fail, and the connection stays muted; other connections are not affected',
      },
    ],
    permitted: ['INVALID_REQUEST (42) for each of them'],
    rationale: `IncrementalAlterConfigs returns INVALID_REQUEST. The broker prepares the same error here, but fails when it
      counts the errors by resource. The missing response is a bug, and no case requires it.`,
    requirements: ['CFG-012'] satisfies readonly RequirementId[],
  },
  {
    id: 'AMB-CFG-2',
    question: 'Which error is returned for an unknown operation?',
    observed: [
      {
        product: 'Apache Kafka',
        release: '3.9.2, 4.3.1',
        answer: 'UNKNOWN_SERVER_ERROR (-1) for a topic, INVALID_REQUEST (42) for a broker',
      },
    ],
    permitted: ['UNKNOWN_SERVER_ERROR (-1)', 'INVALID_REQUEST (42)'],
    rationale:
      'For a topic the operation is not validated before the controller fails on it. INVALID_REQUEST describes the problem.',
    requirements: ['CFG-027'] satisfies readonly RequirementId[],
  },
  {
    id: 'AMB-CFG-3',
    question: 'What is the source of retention.ms if only the properties file sets log.retention.hours?',
    observed: [
      {
        product: 'Apache Kafka',
        release: '3.9.2, 4.3.1',
        answer: 'DescribeConfigs: DEFAULT_CONFIG (5), with the value from the file and without synonyms',
      },
      { product: 'Apache Kafka', release: '4.3.1', answer: 'CreateTopics: STATIC_BROKER_CONFIG (4)' },
    ],
    permitted: ['STATIC_BROKER_CONFIG (4)', 'DEFAULT_CONFIG (5)'],
    rationale: `The list of synonyms is cut to begin at log.retention.ms. That setting has neither a value nor a default, so
      all entries are dropped. Both responses have the correct value.`,
    requirements: ['CFG-017', 'CFG-018'] satisfies readonly RequirementId[],
  },
  {
    id: 'AMB-CFG-4',
    question: 'Does a broker start with log.cleaner.threads=0?',
    observed: [
      {
        product: 'Apache Kafka',
        release: '3.9.2, 4.3.1',
        answer:
          'no: the definition allows 0, and a later check divides the dedupe buffer by it ("/ by zero")',
      },
    ],
    permitted: ['the broker does not start', 'a broker without a cleaner'],
    rationale: `The definition allows 0, and the cleaner logs a deprecation warning for it, so it was meant to disable the
      cleaner. A dynamic change to 0 is rejected (CFG-025).`,
    requirements: ['CFG-025', 'CFG-029'] satisfies readonly RequirementId[],
  },
  {
    id: 'AMB-CFG-5',
    question: 'Which error is returned when a configuration is changed to an invalid value?',
    observed: [
      {
        product: 'Apache Kafka',
        release: '2.8.2; up to 3.2 according to the source',
        answer: 'INVALID_REQUEST (42)',
      },
      { product: 'Apache Kafka', release: '3.9.2, 4.3.1', answer: 'INVALID_CONFIG (40)' },
    ],
    permitted: ['INVALID_CONFIG (40)', 'INVALID_REQUEST (42)'],
    rationale: 'Both say that nothing was changed and that a retry will not help.',
    requirements: ['CFG-011', 'CFG-047'] satisfies readonly RequirementId[],
  },
  {
    id: 'AMB-CFG-6',
    question: 'Which configuration does a topic have after a restart, if a deleted topic had the same name?',
    observed: [
      { product: 'Apache Kafka', release: '4.3.1', answer: 'its own, and that of the deleted topic' },
    ],
    permitted: ['only its own'],
    rationale: `In KRaft mode a starting broker replays the metadata log since its last snapshot as one delta. Deleting a
      topic removes only configurations that are older than this delta, so one that was set within it remains.
      AutoMQ has corrected the same code (its issue 3556). This is the known bug FAULT-36.`,
    requirements: ['CFG-038'] satisfies readonly RequirementId[],
  },
  {
    id: 'AMB-CFG-7',
    question:
      'Does a topic keep its configuration if it is created while a topic of the same name is being deleted?',
    observed: [
      {
        product: 'Apache Kafka',
        release: '2.8.2; up to 3.0 according to the source',
        answer: 'not always: CreateTopics succeeds, and the topic has the defaults',
      },
      {
        product: 'Apache Kafka',
        release: '3.9.2',
        answer: 'TOPIC_ALREADY_EXISTS (36) until the deletion is complete',
      },
    ],
    permitted: [
      'for releases before 3.1: either',
      'from 3.1 on: the topic has the configuration that it was created with',
    ],
    rationale: `In ZooKeeper mode the controller deletes the znode of a topic before the znode of its configuration. Before 3.1 a
      broker checks only the first, so the controller can delete the configuration of the new topic. The case that recreates a
      compacted topic therefore applies from 3.1 on.`,
    requirements: ['CMP-028'] satisfies readonly RequirementId[],
  },
];
