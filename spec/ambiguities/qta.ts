/** Questions about quotas that the requirements leave open. Append only. */
import type { RequirementId } from '../requirements/index.ts';

export const qtaAmbiguities = [
  {
    id: 'AMB-QTA-1',
    question: 'Does AlterClientQuotas store anything for an entity that the request names twice?',
    observed: [
      {
        product: 'Apache Kafka',
        release: '4.3.1',
        answer: 'INVALID_REQUEST (42), and the first entry is stored',
      },
    ],
    permitted: ['the first entry is stored', 'nothing is stored'],
    rationale: 'A client that gets the error corrects its request and sends it again.',
    requirements: ['QTA-027'] satisfies readonly RequirementId[],
  },
];
