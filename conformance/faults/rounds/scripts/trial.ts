/**
 * What the cycle without a fault has shown about each kind of client. It outlives a new start of the rounds.
 */
import type { ScriptKind } from './script.ts';

export interface WarmUp {
  /** The subject has not served a step. */
  hasFailed: boolean;
  /** The questions that were answered wrongly. */
  readonly skipped: Set<string>;
}

export type WarmUps = Map<ScriptKind, WarmUp>;
