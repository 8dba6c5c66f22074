/** Questions about the wire that the requirements leave open. Append only. */
import type { RequirementId } from '../requirements/index.ts';

export const wireAmbiguities = [
  {
    id: 'AMB-WIRE-1',
    question: 'How is a request rejected if its response format is unknown?',
    observed: [
      { product: 'Apache Kafka', release: '4.3.1', answer: 'the connection closes, no byte is sent' },
      { product: 'Apache Kafka', release: '3.9.2', answer: 'the connection closes, no byte is sent' },
    ],
    permitted: ['the connection closes', 'a response with an error code'],
    rationale:
      'No client relies on the connection being closed. If the format is known (an unsupported version of a known API), a ' +
      'response with UNSUPPORTED_VERSION is easier to diagnose.',
    requirements: [
      'WIRE-003',
      'WIRE-008',
      'WIRE-025',
      'WIRE-012',
      'WIRE-015',
      'WIRE-016',
    ] satisfies readonly RequirementId[],
  },
];
