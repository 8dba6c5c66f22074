/**
 * Lists the questions that a test asks the brokers before, during and after a fault. A question is a group of
 * requests with their checks, and `checks` names its requirements. `open` prepares it before the fault, and
 * returns what to do at each of those moments. No question knows which fault is injected. Its expected
 * answers come from what the clients have sent and were told, or from what an undisturbed broker has
 * answered. The records of each partition are checked in any case (`questions/audit.ts`).
 */

import type { RequirementId } from '../../spec/requirements/index.ts';
import { cleaning } from './questions/cleaning.ts';
import { groups, producerIds } from './questions/coordinators.ts';
import type { Derivation } from './questions/derived-answers.ts';
import { elections } from './questions/elections.ts';
import { currentEpoch, divergence, emptyEpochs, epochEnds, fencing } from './questions/epochs.ts';
import { followers, latestOffsets, metadata, nonLeaders } from './questions/every-broker.ts';
import { oldConnections, sessions, waitingRequests } from './questions/open-requests.ts';
import { committedRecords, logEnds, producers, singleBatches, timestampLookups } from './questions/reads.ts';
import { topicChanges } from './questions/topic-changes.ts';
import { belowMinimum, sizeLimit, timedOutWrites, writes } from './questions/writes.ts';
import type { Question } from './situation.ts';

/** Builds a question that only compares a leader's answers with the batches that it has returned. */
const derivedQuestion = (checks: readonly RequirementId[], ...atLeader: Derivation[]): Question => ({
  checks,
  open: () => ({ atLeader }),
});

export const questions: Readonly<Record<string, Question>> = {
  ends: derivedQuestion(['LOF-001', 'FET-001', 'FET-009'], logEnds),
  'single-batches': derivedQuestion(['FET-016', 'FET-005', 'CMP-009', 'MARK-008'], singleBatches),
  'read-committed': derivedQuestion(['MARK-003', 'MARK-008'], committedRecords),
  times: derivedQuestion(
    ['LOF-003', 'LOF-004', 'LOF-005', 'LOF-008', 'LOF-017', 'IDX-008'],
    timestampLookups,
  ),
  epochs: derivedQuestion(['OLE-001', 'OLE-002', 'OLE-003', 'REP-028'], epochEnds, emptyEpochs, divergence),
  fencing: derivedQuestion(
    ['META-008', 'LOF-009', 'LOF-017', 'FET-010', 'LOF-011', 'OLE-006'],
    currentEpoch,
    fencing,
  ),
  producers: derivedQuestion(['MARK-021'], producers),
  metadata: { checks: ['ELE-001', 'ELE-034', 'ISR-010', 'GUA-023'], needsReplicas: true, open: metadata },
  'latest-offsets': { checks: ['GUA-022'], needsReplicas: true, open: latestOffsets },
  followers: { checks: ['GUA-019', 'FET-033', 'REP-012'], needsReplicas: true, open: followers },
  'non-leaders': {
    checks: ['GUA-004', 'ISR-022', 'ISR-023', 'ISR-026'],
    needsReplicas: true,
    open: nonLeaders,
  },
  writes: { checks: ['IDM-002', 'IDM-003'], open: writes },
  'timed-out-writes': { checks: [], open: timedOutWrites },
  'size-limit': { checks: ['CFG-014'], open: sizeLimit },
  'below-minimum': { checks: ['ISR-021', 'ISR-005'], needsReplicas: true, open: belowMinimum },
  'old-connections': { checks: ['PRD-001', 'GUA-004'], needsReplicas: true, open: oldConnections },
  'waiting-requests': { checks: ['FET-021', 'FET-043', 'PURG-009'], open: waitingRequests },
  sessions: { checks: ['FSN-005', 'FSN-026'], open: sessions },
  'topic-changes': { checks: ['GUA-010', 'TOP-010', 'ISR-010'], needsReplicas: true, open: topicChanges },
  elections: { checks: ['ELE-021'], needsReplicas: true, open: elections },
  'producer-ids': { checks: ['GUA-011'], needsReplicas: true, open: producerIds },
  groups: { checks: [], open: groups },
  cleaning: { checks: ['CMP-019', 'RET-002'], open: cleaning },
};
