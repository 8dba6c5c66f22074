/**
 * Questions about record validation that Apache Kafka's releases, or honest implementations, answer
 * differently.
 */
import type { RequirementId } from '../requirements/index.ts';

export const valAmbiguities = [
  {
    id: 'AMB-VAL-1',
    question: `By how much may the timestamp of a record be ahead of the broker if the topic does not limit it?`,
    observed: [
      { product: 'Apache Kafka', release: '3.9.2', answer: 'no limit' },
      { product: 'Apache Kafka', release: '4.3.1', answer: 'one hour; then INVALID_TIMESTAMP (32)' },
    ],
    permitted: ['any limit'],
    rationale: 'Each product chooses its defaults. Only a limit that the topic sets is binding (VAL-002).',
    requirements: ['VAL-016', 'VAL-002'] satisfies readonly RequirementId[],
  },
  {
    id: 'AMB-VAL-2',
    question: 'What happens to a compressed batch whose offset deltas are not 0, 1, 2 …?',
    observed: [
      {
        product: 'Apache Kafka',
        release: '3.9.2, 4.3.1',
        answer:
          'UNKNOWN_SERVER_ERROR (−1), not appended: rebuilding fails because the validator had skipped keys and values',
      },
    ],
    permitted: ['reject it', 'rebuild it with consecutive offset deltas'],
    rationale: `The code is meant to rebuild such a batch for old clients, which sent format 1. With format 2 the attempt
      fails. In either case no wrong offsets may be written to the log.`,
    requirements: ['VAL-019'] satisfies readonly RequirementId[],
  },
  {
    id: 'AMB-VAL-3',
    question: 'Is a batch stored if one of its records has a timestamp below −1?',
    observed: ['3.9.2', '4.3.1'].map((release) => ({
      product: 'Apache Kafka',
      release,
      answer:
        'yes, if the batch is stored unchanged; UNKNOWN_SERVER_ERROR (−1) if it is recompressed with another codec',
    })),
    permitted: ['store it', 'reject it'],
    rationale: `The only negative timestamp with a meaning is −1; lower values are not times before 1970. Apache Kafka
      validates this only when it rebuilds the batch, so the result depends on compression.type of the topic.`,
    requirements: ['VAL-020', 'VAL-010', 'VAL-002'] satisfies readonly RequirementId[],
  },
];
