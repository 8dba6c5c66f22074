/** The features of clients that ktck tests. Each is a case with one result for each client. */
import type { RequirementId } from '../../../spec/requirements/index.ts';

export const featureCases = {
  connect: { caseId: 'metadata/known-clients', requirement: 'META-035' },
  produce: { caseId: 'produce/known-clients', requirement: 'PRD-036' },
  compression: { caseId: 'records/known-clients', requirement: 'BAT-008' },
  consume: { caseId: 'fetch/known-clients', requirement: 'FET-046' },
  groups: { caseId: 'groups/known-clients', requirement: 'GRP-051' },
  idempotence: { caseId: 'idempotence/known-clients', requirement: 'IDM-022' },
  transactions: { caseId: 'transactions/known-clients', requirement: 'TXN-053' },
  admin: { caseId: 'controller/known-clients', requirement: 'TOP-063' },
} as const satisfies Record<string, { caseId: string; requirement: RequirementId }>;

export type ClientFeature = keyof typeof featureCases;

export const clientFeatures = Object.keys(featureCases) as readonly ClientFeature[];

export const clientFeatureOf = (caseId: string): ClientFeature | undefined =>
  clientFeatures.find((feature) => featureCases[feature].caseId === caseId);

/** The evidence counter of a result in which the real library has run. */
export const realLibrary = 'real library';

/** Counts the results in which ktck's setup failed, so that the client never started. */
export const unprepared = 'failed preparation';

/** Counts the results in which the application failed only after the basic use of its feature. */
export const afterBasicUse = 'failure after the basic use';

/** The label of a check whose message says why an application has failed. */
export const theApplication = 'the application';
