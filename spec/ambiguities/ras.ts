/** Questions about reassignments that Apache Kafka, or honest implementations, answer differently. */
import type { RequirementId } from '../requirements/index.ts';

export const rasAmbiguities = [
  {
    id: 'AMB-RAS-1',
    question:
      'Does a reassignment complete if it replaces another one and omits the replica that the other was adding?',
    observed: [
      {
        product: 'Apache Kafka',
        release: '4.3.1',
        answer:
          'not within three minutes, with all requested replicas in sync: the partition keeps the unwanted replica',
      },
    ],
    permitted: ['it completes at once', 'it does not complete until it is replaced or cancelled'],
    rationale: `No record is lost either way. An operator who corrects a plan is safe if the wrong reassignment is
      cancelled first.`,
    requirements: ['RAS-003'] satisfies readonly RequirementId[],
  },
  {
    id: 'AMB-RAS-2',
    question: 'Does a reassignment keep a replica that the reassignment which it replaces was removing?',
    observed: [
      {
        product: 'Apache Kafka',
        release: '4.3.1',
        answer:
          'not if it names all present replicas: after [2, 3] to [3, 1], and at once to [1, 2, 3], the partition has [1, 3]',
      },
    ],
    permitted: ['it keeps the replica', 'it removes the replica'],
    rationale: `The controller replaces the list of replicas to remove only by one that is not empty. The partition ends with as many
      replicas as the first plan had. An operator is safe if that plan is cancelled first.`,
    requirements: ['RAS-003'] satisfies readonly RequirementId[],
  },
];
