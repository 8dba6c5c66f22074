/**
 * What the main thread of `npm start` and its other threads share: the subject, and the messages between
 * them.
 */
import type { Claims } from '../../conformance/judging/claims.ts';
import type { CaseResult } from '../../conformance/judging/result.ts';
import type { SubjectFacts } from '../../conformance/runner/execution/header.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';
import type { Batch } from './batches.ts';

export const address = 'builtin:reference';
export const claims: Claims = { profiles: ['protocol', 'disk', 'apache'], release: newestRelease };
export const seed = 1;

export const shortFormNames = ['mechanisms', 'crashPoints', 'exchange', 'directories'] as const;
export type ShortFormName = (typeof shortFormNames)[number];

export type Job = Batch | ShortFormName;

export type News =
  | { readonly opened: SubjectFacts }
  | { readonly started: string }
  | { readonly ended: string }
  | { readonly judged: CaseResult }
  | { readonly evidence: Uint8Array }
  | { readonly scenario: { readonly model: string } }
  | { readonly leftovers: readonly string[] }
  | { readonly passedForm: string }
  | { readonly failedForm: string }
  | { readonly note: string };
