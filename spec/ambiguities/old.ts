/** Questions about the old formats that Apache Kafka, or honest implementations, answer differently. */
import type { RequirementId } from '../requirements/index.ts';

export const oldAmbiguities = [
  {
    id: 'AMB-OLD-1',
    question: 'Where does a log end after an unclean stop if a batch has a format above 2?',
    observed: [
      {
        product: 'Apache Kafka',
        release: '3.9.2, 4.3.1',
        answer:
          'after that batch: recovery treats it as format 2, whose checksum does not cover the format, and ' +
          'consumers get bytes that they reject',
      },
    ],
    permitted: ['the log ends before it', 'it stays in the log, at its offsets'],
    rationale: `Clients and the produce path reject the format, but recovery does not validate it. Truncating the log there
      loses what a later release may have written, and keeping the batch stalls every consumer. In both cases the
      records before it must be kept.`,
    requirements: ['OLD-027'] satisfies readonly RequirementId[],
  },
];
