/**
 * Questions about transaction markers that Apache Kafka's releases, or honest implementations, answer
 * differently.
 */
import type { RequirementId } from '../requirements/index.ts';

export const markAmbiguities = [
  {
    id: 'AMB-MARK-1',
    question: 'What does WriteTxnMarkers return for a marker that names a partition twice?',
    observed: [
      {
        product: 'Apache Kafka',
        release: '3.9.2, 4.3.1',
        answer:
          'no response: the broker writes one marker and waits for two results; other connections are not affected',
      },
      { product: 'the reference', release: '0.2.0', answer: 'one marker and one result' },
    ],
    permitted: ['one marker and one result', 'no response'],
    rationale: 'No coordinator names a partition twice. A response is better than none.',
    requirements: ['MARK-014'] satisfies readonly RequirementId[],
  },
  {
    id: 'AMB-MARK-2',
    question: 'Is a transaction marker written if max.message.bytes is smaller than the marker?',
    observed: [
      { product: 'Apache Kafka', release: '4.3.1', answer: 'MESSAGE_TOO_LARGE (10), and no marker' },
      { product: 'the reference', release: '0.2.0', answer: 'written' },
    ],
    permitted: ['written', 'MESSAGE_TOO_LARGE (10)'],
    rationale: `The limit is meant for the batches of clients. On Apache Kafka, a transaction whose records were written under
      a higher limit stays open until the limit is raised again.`,
    requirements: ['MARK-001'] satisfies readonly RequirementId[],
  },
  {
    id: 'AMB-MARK-3',
    question: 'Which error does DescribeProducers return for an invalid topic name?',
    observed: [
      { product: 'Apache Kafka', release: '2.8.2', answer: 'UNKNOWN_TOPIC_OR_PARTITION (3)' },
      { product: 'Apache Kafka', release: '3.9.2, 4.3.1', answer: 'INVALID_TOPIC_EXCEPTION (17)' },
    ],
    permitted: ['INVALID_TOPIC_EXCEPTION (17)', 'UNKNOWN_TOPIC_OR_PARTITION (3)'],
    rationale: 'A topic with such a name does not exist.',
    requirements: ['MARK-022'] satisfies readonly RequirementId[],
  },
];
