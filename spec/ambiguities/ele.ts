/** Questions about elections that Apache Kafka, or honest implementations, answer differently. */
import type { RequirementId } from '../requirements/index.ts';

export const eleAmbiguities = [
  {
    id: 'AMB-ELE-1',
    question:
      'Does a replica stay eligible if partition 0 of its topic has fewer replicas than min.insync.replicas, and its own partition has enough?',
    observed: [
      {
        product: 'Apache Kafka',
        release: '4.3.1',
        answer: 'no: the controller limits the minimum of every partition by the replicas of partition 0',
      },
    ],
    permitted: ['it stays eligible', 'it does not'],
    rationale: `With fewer eligible replicas the partition waits for its last leader, as in a cluster without eligible leader
      replicas, and a power failure of that leader can lose records. A minimum at the controller that is higher than the
      leader's is not permitted, because it keeps replicas eligible that lack committed records (ELE-038).`,
    requirements: ['ELE-029'] satisfies readonly RequirementId[],
  },
];
