/** Questions about loading that the requirements leave open. Append only. */
import type { RequirementId } from '../requirements/index.ts';

const apache = (answer: string) =>
  ['3.9.2', '4.3.1'].map((release) => ({ product: 'Apache Kafka', release, answer }));

export const rcvAmbiguities = [
  {
    id: 'AMB-RCV-1',
    question: `What happens to a batch above the recovery point whose magic byte was changed to an unknown format?`,
    observed: apache(
      'it remains and is served, because the checksum does not cover that byte; no client can read past it',
    ),
    permitted: ['the log ends before it', 'it is served unchanged'],
    rationale: `The base offset, the length, the leader epoch and the magic byte precede the checksum and are not covered by
      it. An invalid length is still detected. An unknown format can be detected, as in the reference. A wrong base
      offset or epoch cannot be distinguished from a correct one.`,
    requirements: ['RCV-003'] satisfies readonly RequirementId[],
  },
];
