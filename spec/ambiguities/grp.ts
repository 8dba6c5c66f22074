/** Questions about classic consumer groups that releases of Apache Kafka answer differently. */
import type { RequirementId } from '../requirements/index.ts';

export const grpAmbiguities = [
  {
    id: 'AMB-GRP-1',
    question: 'Can a member that uses JoinGroup below version 5 lead a group that has a static member?',
    observed: [
      {
        product: 'Apache Kafka',
        release: '2.8.2; up to 3.1 according to the source',
        answer: 'UNSUPPORTED_VERSION (35)',
      },
      {
        product: 'Apache Kafka',
        release: '3.9.2, 4.3.1',
        answer: 'yes; the response omits the instance ids',
      },
    ],
    permitted: ['for releases before 3.2: either', 'from 3.2 on: the member list without instance ids'],
    rationale: `Before 3.2 the instance id is not an ignorable field of the response, so the broker cannot serialize the member
      list in an older version. The model of classic groups mixes versions and static members, and therefore applies from 3.2 on.`,
    requirements: ['GRP-004'] satisfies readonly RequirementId[],
  },
];
