/** All cases for client libraries, in the order of their ids. */
import { aliases } from './cases/alias-cases.ts';
import { batchCases } from './cases/batch-cases.ts';
import { eachFaultCases } from './cases/each-fault-cases.ts';
import { failoverCases } from './cases/failover-cases.ts';
import { groupCases } from './cases/group-cases.ts';
import { idempotenceCases } from './cases/idempotence-cases.ts';
import { lateCases } from './cases/late-cases.ts';
import { metadataCases } from './cases/metadata-cases.ts';
import { outageCases } from './cases/outage-cases.ts';
import { positionCases } from './cases/position-cases.ts';
import { recordCases } from './cases/record-cases.ts';
import { retryCases } from './cases/retry-cases.ts';
import { sessionCases } from './cases/session-cases.ts';
import { throttleCases } from './cases/throttle-cases.ts';
import { transactionCases } from './cases/transaction-cases.ts';
import { versionCases } from './cases/version-cases.ts';
import type { ClientCase } from './client-case.ts';
import { mixedCases } from './fuzz/mixed-faults.ts';

const all: ClientCase[] = [
  ...aliases,
  ...batchCases,
  ...eachFaultCases,
  ...failoverCases,
  ...groupCases,
  ...idempotenceCases,
  ...lateCases,
  ...metadataCases,
  ...mixedCases,
  ...outageCases,
  ...positionCases,
  ...recordCases,
  ...retryCases,
  ...sessionCases,
  ...throttleCases,
  ...transactionCases,
  ...versionCases,
].sort((a, b) => (a.id < b.id ? -1 : 1));

export const clientCases: readonly ClientCase[] = all;

/** Makes the cases of a user part of them for this process. */
export const addOwnClientCases = (cases: readonly ClientCase[]): void => void all.push(...cases);
