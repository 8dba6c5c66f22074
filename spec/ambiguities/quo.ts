/** Questions about the metadata quorum that the requirements leave open. Append only. */
import type { RequirementId } from '../requirements/index.ts';

export const quorumAmbiguities = [
  {
    id: 'AMB-QUO-1',
    question: 'Which error does a controller return when it rejects FetchSnapshot?',
    observed: [
      {
        product: 'Apache Kafka',
        release: '4.3.1',
        answer:
          'UNKNOWN_SERVER_ERROR (−1) in most cases; its source names UNKNOWN_TOPIC_OR_PARTITION (3), FENCED_LEADER_EPOCH (74), UNKNOWN_LEADER_EPOCH (75), SNAPSHOT_NOT_FOUND (98), POSITION_OUT_OF_RANGE (99) and INCONSISTENT_CLUSTER_ID (104)',
      },
    ],
    permitted: ['any error'],
    rationale: 'A node requests the snapshot again after any error.',
    requirements: ['QUO-059', 'QUO-066'] satisfies readonly RequirementId[],
  },
];
