/** All cases for libraries, in the order of their ids. */
import { assignorCases } from './cases/assignor-cases.ts';
import { compactionCases } from './cases/compaction-cases.ts';
import { decisionCases } from './cases/decision-cases.ts';
import { hashCases } from './cases/hash-cases.ts';
import { indexCases } from './cases/index-cases.ts';
import { largeLogCases } from './cases/large-log-cases.ts';
import { logCases } from './cases/log-cases.ts';
import { messageCases } from './cases/message-cases.ts';
import { modelCases } from './cases/model-cases.ts';
import { recordCases } from './cases/record-cases.ts';
import { segmentCases } from './cases/segment-cases.ts';
import type { LibraryCase } from './library-case.ts';

const all: LibraryCase[] = [
  ...assignorCases,
  ...compactionCases,
  ...decisionCases,
  ...hashCases,
  ...indexCases,
  ...largeLogCases,
  ...logCases,
  ...messageCases,
  ...modelCases,
  ...recordCases,
  ...segmentCases,
].sort((a, b) => (a.id < b.id ? -1 : 1));

export const libraryCases: readonly LibraryCase[] = all;

/** Makes the saved scenarios of a user part of the cases of this process. */
export const addOwnLibraryCases = (cases: readonly LibraryCase[]): void => void all.push(...cases);
