/** Where the requirements of OffsetForLeaderEpoch permit several answers. Append only. */
import type { RequirementId } from '../requirements/index.ts';

export const oleAmbiguities = [
  {
    id: 'AMB-OLE-1',
    question: 'What does OffsetForLeaderEpoch return for an epoch below −1?',
    observed: [
      {
        product: 'Apache Kafka',
        release: '4.3.1',
        answer: 'no error, the requested epoch, and the start offset of the first epoch',
      },
    ],
    permitted: ['epoch −1 and offset −1', 'the requested epoch, and the start offset of the first epoch'],
    rationale: `No leader has such an epoch, and no client requests one. Apache Kafka treats it as older than the first epoch;
      reporting it as unknown is equally correct.`,
    requirements: ['OLE-004'] satisfies readonly RequirementId[],
  },
];
