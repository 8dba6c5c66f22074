/** Questions about configurations that Apache Kafka's releases, or honest implementations, answer differently. */
import type { RequirementId } from '../requirements/index.ts';

export const cfgAmbiguities = [
  {
    id: 'AMB-CFG-1',
    question: 'What does AlterConfigs answer when a resource stands twice in the request?',
    observed: [
      {
        product: 'Apache Kafka',
        release: '3.9.2, 4.3.1',
        answer:
          'nothing, ever: making the answer and making the error both fail, and the connection stays muted; others go on',
      },
    ],
    permitted: ['INVALID_REQUEST (42) for each of them'],
    rationale: `IncrementalAlterConfigs answers 42, and the broker has that answer ready here as well; it fails on
      counting the errors by resource. The silence is a bug rather than a choice, and no case asks for it.`,
    requirements: ['CFG-012'] satisfies readonly RequirementId[],
  },
  {
    id: 'AMB-CFG-2',
    question: 'Which code has an operation that does not exist?',
    observed: [
      {
        product: 'Apache Kafka',
        release: '3.9.2, 4.3.1',
        answer: 'UNKNOWN_SERVER_ERROR (-1) for a topic, INVALID_REQUEST (42) for a broker',
      },
    ],
    permitted: ['UNKNOWN_SERVER_ERROR (-1)', 'INVALID_REQUEST (42)'],
    rationale: 'For a topic nobody looks before the controller stumbles. 42 says what is wrong.',
    requirements: ['CFG-027'] satisfies readonly RequirementId[],
  },
  {
    id: 'AMB-CFG-3',
    question: 'What is the source of retention.ms where only the file sets log.retention.hours?',
    observed: [
      {
        product: 'Apache Kafka',
        release: '3.9.2, 4.3.1',
        answer: 'DescribeConfigs: the default (5), without synonyms, beside the value of the file',
      },
      { product: 'Apache Kafka', release: '4.3.1', answer: 'CreateTopics: the file (4)' },
    ],
    permitted: ['4', '5'],
    rationale: `The list of synonyms begins with the finest name, which nobody set and which has no default, so what
      stands before it is dropped. The value is right in both.`,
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
    permitted: ['a refusal', 'a broker without a cleaner'],
    rationale: `The definition allows 0, and the cleaner warns of it as deprecated, so it was meant as "no cleaner".
      A change while the broker runs is refused (CFG-025).`,
    requirements: ['CFG-025', 'CFG-029'] satisfies readonly RequirementId[],
  },
  {
    id: 'AMB-CFG-5',
    question: 'Which error has a change of a configuration to an invalid value?',
    observed: [
      { product: 'Apache Kafka', release: '2.8.2, to 3.2 from its source', answer: 'INVALID_REQUEST (42)' },
      { product: 'Apache Kafka', release: '3.9.2, 4.3.1', answer: 'INVALID_CONFIG (40)' },
    ],
    permitted: ['INVALID_CONFIG (40)', 'INVALID_REQUEST (42)'],
    rationale: 'Both say that nothing was changed and that a retry will not help.',
    requirements: ['CFG-011'] satisfies readonly RequirementId[],
  },
  {
    id: 'AMB-CFG-6',
    question: 'Which configuration has a topic after a restart, if a deleted topic had the same name?',
    observed: [
      { product: 'Apache Kafka', release: '4.3.1', answer: 'its own, and that of the deleted topic' },
    ],
    permitted: ['only its own'],
    rationale: `In KRaft mode a broker that starts replays the metadata log since its last snapshot as one change. The deletion of a
      topic removes only configurations from before that change, so that one which was set within it stays. AutoMQ has corrected the
      same code (its issue 3556). It is a bug rather than a choice, and a warning rather than a failure as long as releases have it.`,
    requirements: ['CFG-038'] satisfies readonly RequirementId[],
  },
  {
    id: 'AMB-CFG-7',
    question:
      'Does a topic keep its configuration if it is created while a topic of the same name is being deleted?',
    observed: [
      {
        product: 'Apache Kafka',
        release: '2.8.2, to 3.0 from its source',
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
