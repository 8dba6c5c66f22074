/** All cases for client libraries, in the order of their ids. */
import { batchCases } from './cases/batch-cases.ts';
import { groupCases } from './cases/group-cases.ts';
import { idempotenceCases } from './cases/idempotence-cases.ts';
import { metadataCases } from './cases/metadata-cases.ts';
import { moveCases } from './cases/move-cases.ts';
import { outageCases } from './cases/outage-cases.ts';
import { positionCases } from './cases/position-cases.ts';
import { recordCases } from './cases/record-cases.ts';
import { retryCases } from './cases/retry-cases.ts';
import { sessionCases } from './cases/session-cases.ts';
import { throttleCases } from './cases/throttle-cases.ts';
import { transactionCases } from './cases/transaction-cases.ts';
import { versionCases } from './cases/version-cases.ts';
import type { ClientCase } from './client-case.ts';

export const clientCases: readonly ClientCase[] = [
  ...batchCases,
  ...groupCases,
  ...idempotenceCases,
  ...metadataCases,
  ...moveCases,
  ...outageCases,
  ...positionCases,
  ...recordCases,
  ...retryCases,
  ...sessionCases,
  ...throttleCases,
  ...transactionCases,
  ...versionCases,
].sort((a, b) => (a.id < b.id ? -1 : 1));
