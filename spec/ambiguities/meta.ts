/**
 * Where the requirements of ApiVersions and Metadata permit several answers, or releases of Kafka differ.
 * Append only.
 */
import type { RequirementId } from '../requirements/index.ts';

export const metaAmbiguities = [
  {
    id: 'AMB-META-1',
    question: 'Must a broker serve the oldest Produce versions it advertises?',
    observed: [
      { product: 'Apache Kafka', release: '3.9.2', answer: 'Produce 0 to 11 are advertised and served' },
      {
        product: 'Apache Kafka',
        release: '4.3.1',
        answer: 'Produce 0 to 13 are advertised; 0 to 2 close the connection',
      },
    ],
    permitted: ['Produce 0 to 2 are served', 'Produce 0 to 2 are advertised and close the connection'],
    rationale:
      'Releases of librdkafka before 2.8 take the lowest Produce version as a sign of what the broker can ' +
      'do and stop compressing when it is above 0. Apache Kafka 4 therefore advertises versions that it no ' +
      'longer serves (KAFKA-18659). No other API has this exception.',
    requirements: ['META-002'] satisfies readonly RequirementId[],
  },
  {
    id: 'AMB-META-2',
    question: 'Which error does Metadata return for a topic that is being created?',
    observed: [
      {
        product: 'Apache Kafka',
        release: '4.3.1',
        answer: 'UNKNOWN_TOPIC_OR_PARTITION (3) until the topic exists',
      },
      { product: 'Apache Kafka', release: '3.9.2 (ZooKeeper)', answer: 'LEADER_NOT_AVAILABLE (5) at first' },
    ],
    permitted: [
      'UNKNOWN_TOPIC_OR_PARTITION (3)',
      'LEADER_NOT_AVAILABLE (5)',
      'no error, if the topic exists',
    ],
    rationale: 'All clients retry both errors.',
    requirements: ['META-015'] satisfies readonly RequirementId[],
  },
  {
    id: 'AMB-META-3',
    question: 'Can Metadata list an in-sync replica that is not one of the replicas?',
    observed: [
      {
        product: 'Apache Kafka',
        release: '2.8 to 3.9 (ZooKeeper), according to the source',
        answer: 'yes, for a short time at the end of a reassignment (KAFKA-9672)',
      },
      { product: 'Apache Kafka', release: '3.9.2, 4.3.1 (KRaft)', answer: 'no' },
    ],
    permitted: ['no', 'yes, while the partition is being reassigned'],
    rationale: `In ZooKeeper mode the controller changes the replicas and the in-sync replicas in two steps. In KRaft
      mode one metadata record changes both.`,
    requirements: ['META-017'] satisfies readonly RequirementId[],
  },
];
