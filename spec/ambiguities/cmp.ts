/** Questions about cleaning that Apache Kafka's releases, or honest implementations, answer differently. */
import type { RequirementId } from '../requirements/index.ts';

export const cmpAmbiguities = [
  {
    id: 'AMB-CMP-1',
    question: `When a cleaning round begins inside a segment after an ABORT marker, are later committed records of the
      same producer distinguished from the aborted ones?`,
    observed: [
      {
        product: 'Apache Kafka',
        release: '4.3.1',
        answer: `no, until the producer's next marker: their keys are not added to the offset map, so older records with these
          keys remain; if the later record was a tombstone, the old value reappears once the tombstone is removed`,
      },
      { product: 'the reference', release: '0.2.0', answer: 'yes' },
    ],
    permitted: ['yes'],
    rationale: `Under CMP-006 a deleted key must not reappear, so this is a bug of Apache Kafka. It occurs if the offset map
      became full in the middle of a segment whose transaction index still has the aborted transaction. Kafka reads
      that index from the log start offset instead of the first dirty offset. No case checks it, because a broker's
      offset map holds far more keys than a case writes.`,
    requirements: ['CMP-006', 'CMP-013'] satisfies readonly RequirementId[],
  },
  {
    id: 'AMB-CMP-2',
    question: `What happens to a log when the last message of a cleaning round has format 0 or 1 and is removed
      completely?`,
    observed: [
      {
        product: 'Apache Kafka',
        release: '3.9.2, 4.3.1',
        answer:
          'the cleaner skips the log until the next start: the last batch of a round is kept as a ' +
          'header, and the old formats have none',
      },
    ],
    permitted: [
      'the message is removed and the log is cleaned',
      'the cleaner skips the log, which keeps all its records',
    ],
    rationale: `This occurs if a segment ends with a message without a key, and compaction is enabled later. The operator has
      asked for cleaning, but skipping the log only costs space and loses no record. Removing the message does not
      lose its offsets, because a segment with a higher base offset follows.`,
    requirements: ['CMP-030'] satisfies readonly RequirementId[],
  },
];
