/** Questions about idempotent producers that brokers answer differently. Append only. */
import type { RequirementId } from '../requirements/index.ts';

export const idmAmbiguities = [
  {
    id: 'AMB-IDM-1',
    question: 'Does a partition know its producers after a restart when all its records were deleted?',
    observed: ['3.9.2', '4.3.1'].map((release) => ({
      product: 'Apache Kafka',
      release,
      answer:
        'no: snapshots at or below the log start offset are removed at startup, and no batch is left to read',
    })),
    permitted: ['no', 'yes, until they expire'],
    rationale: `Without a restart Apache Kafka remembers them (DRC-006). A broker that still knows them recognises a
      retry that Apache Kafka appends again; a broker that has forgotten them accepts any sequence. A producer can
      continue in either case. Apache Kafka 4.3.1 forgets an open transaction too.`,
    requirements: ['IDM-020', 'IDM-007', 'DRC-006'] satisfies readonly RequirementId[],
  },
];
