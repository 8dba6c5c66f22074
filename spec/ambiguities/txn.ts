/** Questions about transactions that releases answer differently. Append only. */
import type { RequirementId } from '../requirements/index.ts';

export const transactionAmbiguities = [
  {
    id: 'AMB-TXN-1',
    question: 'What happens to the marker of a partition that has no leader when the transaction ends?',
    observed: [
      {
        product: 'Apache Kafka',
        release: '3.9.2',
        answer: 'it is written when the partition has a leader again',
      },
      {
        product: 'Apache Kafka',
        release: '4.3.1, 4.4.0',
        answer: 'it is never written, and the transaction counts as completed (KAFKA-20734)',
      },
    ],
    permitted: ['write it when the partition has a leader again'],
    rationale:
      'The coordinator treats the partition as deleted. The transaction stays open there, and the next marker of the producer ends it: committed records are lost ' +
      'if the next transaction is aborted. It also happens when a broker is killed right after EndTxn and leads partitions of the transaction ' +
      'itself. This is the known bug FAULT-14.',
    requirements: ['TXN-020'] satisfies readonly RequirementId[],
  },
  {
    id: 'AMB-TXN-2',
    question: 'Which error does a batch get if its partition is not in the transaction?',
    observed: [
      {
        product: 'Apache Kafka',
        release: '4.3.1',
        answer:
          'INVALID_TXN_STATE (48) up to Produce 10, TRANSACTION_ABORTABLE (120) in version 11; of requests that arrive together, all get the error of ' +
          'the first one',
      },
    ],
    permitted: ['INVALID_TXN_STATE (48)', 'TRANSACTION_ABORTABLE (120)'],
    rationale:
      'Clients support TRANSACTION_ABORTABLE from version 11 on. Apache Kafka verifies several batches with the coordinator at a time and keeps one ' +
      'version for all of them, so that an old client can get the new error.',
    requirements: ['TXN-009'] satisfies readonly RequirementId[],
  },
];
