/** Where the requirements of ListOffsets permit several answers, or releases of Kafka differ. Append only. */
import type { RequirementId } from '../requirements/index.ts';

export const lofAmbiguities = [
  {
    id: 'AMB-LOF-1',
    question: 'What does ListOffsets return for timestamp −6, "earliest pending upload"?',
    observed: [
      {
        product: 'Apache Kafka',
        release: '4.3.1',
        answer: 'UNSUPPORTED_VERSION (35) below version 11; in version 11 no error and offset −1',
      },
      {
        product: 'Apache Kafka',
        release: '3.9.2',
        answer: 'UNSUPPORTED_VERSION (35) up to version 9, its highest',
      },
    ],
    permitted: [
      'UNSUPPORTED_VERSION in every version',
      'from version 11 on, no error and offset −1 on a topic without remote storage',
    ],
    rationale: `This timestamp was added in version 11, which only recent releases support. A broker whose highest version is
      10 cannot know it, and without remote storage no client depends on it.`,
    requirements: ['LOF-006', 'LOF-012'] satisfies readonly RequirementId[],
  },
  {
    id: 'AMB-LOF-2',
    question: 'May a release treat unknown special timestamps as ordinary timestamps?',
    observed: [
      { product: 'Apache Kafka', release: '3.9.2, 4.3.1', answer: 'UNSUPPORTED_VERSION (35)' },
      {
        product: 'Apache Kafka',
        release: '2.8.2',
        answer: '−3 to −7 are treated as times in the past: no error, and the first offset of the log',
      },
    ],
    permitted: ['for releases before 3.9: yes', 'from 3.9 on: no'],
    rationale: `Release 2.8 has the problem that LOF-022 prevents: a client that requests the largest timestamp gets the
      oldest record. The requirement therefore applies from 3.9 on.`,
    requirements: ['LOF-006', 'LOF-022'] satisfies readonly RequirementId[],
  },
  {
    id: 'AMB-LOF-3',
    question: 'Does timestamp −3 consider records that DeleteRecords has removed?',
    observed: [
      {
        product: 'Apache Kafka',
        release: '3.9.2, 4.3.1',
        answer: 'yes, as long as their segment exists: the result can be below the log start offset',
      },
    ],
    permitted: [
      'the first record with the largest timestamp of the segments that are left, removed or not',
      'the first record with the largest timestamp at or after the log start offset',
    ],
    rationale: `Apache Kafka keeps the largest timestamp of each segment and does not compare its offset with the log start
      offset. A broker that ignores removed records returns what a client would expect.`,
    requirements: ['LOF-005'] satisfies readonly RequirementId[],
  },
  {
    id: 'AMB-LOF-4',
    question: 'What does a current_leader_epoch below −1 mean?',
    observed: [
      {
        product: 'Apache Kafka',
        release: '3.9.2, 4.3.1',
        answer: 'Fetch: no epoch; ListOffsets and OffsetForLeaderEpoch: FENCED_LEADER_EPOCH (74)',
      },
    ],
    permitted: ['no epoch, like −1', 'FENCED_LEADER_EPOCH (74)'],
    rationale: `The protocol defines only −1, and no client sends a lower value. FET-010, LOF-011 and OLE-006 therefore cover
      only epochs from 0 on.`,
    requirements: ['LOF-014', 'FET-010', 'LOF-011', 'OLE-006'] satisfies readonly RequirementId[],
  },
];
