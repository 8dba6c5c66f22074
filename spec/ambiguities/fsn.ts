/**
 * Where the requirements of fetch sessions permit several answers, or releases of Kafka differ. Append only.
 */
import type { RequirementId } from '../requirements/index.ts';

export const fsnAmbiguities = [
  {
    id: 'AMB-FSN-1',
    question: 'Does a partition lose its turn in a session if a response has only its new high watermark?',
    observed: [
      { product: 'Apache Kafka', release: '3.9.2, 4.3.1', answer: 'no' },
      {
        product: 'Apache Kafka',
        release: '2.8.2',
        answer: 'yes, so a partition that keeps growing may get no records',
      },
    ],
    permitted: ['for releases before 3.0: either', 'from 3.0 on: each partition eventually gets records'],
    rationale: 'Since release 3.0 only partitions with records move to the end of the session (KAFKA-12330).',
    requirements: ['FSN-026'] satisfies readonly RequirementId[],
  },
];
