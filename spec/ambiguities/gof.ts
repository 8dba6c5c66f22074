/**
 * Questions about committed offsets that Apache Kafka's releases, or honest implementations, answer
 * differently.
 */
import type { RequirementId } from '../requirements/index.ts';

export const gofAmbiguities = [
  {
    id: 'AMB-GOF-1',
    question: 'What does OffsetCommit return to a member of a group that the coordinator does not know?',
    observed: [
      {
        product: 'Apache Kafka',
        release: '4.3.1',
        answer: 'GROUP_ID_NOT_FOUND (69) from version 9 on, ILLEGAL_GENERATION (22) before',
      },
      { product: 'Apache Kafka', release: '3.9.2', answer: 'ILLEGAL_GENERATION (22) in every version' },
    ],
    permitted: ['ILLEGAL_GENERATION (22)', 'GROUP_ID_NOT_FOUND (69) from version 9 on'],
    rationale: `Clients join again after either of them. The newer coordinator uses the code that describes the cause, in the
      versions whose clients know it.`,
    requirements: ['GOF-006'] satisfies readonly RequirementId[],
  },
  {
    id: 'AMB-GOF-2',
    question:
      'What does a new coordinator return to OffsetFetch without RequireStable, just after a failover?',
    observed: [
      {
        product: 'Apache Kafka',
        release: '4.3.1',
        answer: 'sometimes the offset before the last acknowledged one',
      },
    ],
    permitted: [
      'the last acknowledged offset',
      'an earlier one, until the high watermark of the new coordinator has caught up',
    ],
    rationale: `The coordinator of Apache Kafka 4.x reads at its high watermark, which can lag on a new leader. With
      RequireStable it waits until the high watermark reaches the log end offset. The Java consumer always sets
      RequireStable. ConsumerGroupDescribe may lag in the same way, and then lacks the last change of a member.`,
    requirements: ['GOF-001', 'GUA-030', 'CGP-026'] satisfies readonly RequirementId[],
  },
];
