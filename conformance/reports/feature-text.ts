/**
 * Describes the result of a feature, in the same words on the terminal, in HTML and in Markdown. Its *core
 * faults* are the injected faults that expose its bugs.
 */
import type { FeatureResult } from '../judging/verdict/assessment.ts';
import { counted } from './phrases.ts';

/** Returns the names of the feature's core faults that have passed. */
const passedFaults = ({ faults, isAbsent }: FeatureResult): string[] =>
  isAbsent ? [] : faults.filter(({ state }) => state === 'passed').map(({ name }) => name);

/** Whether the run has shown something about the feature: it has checked a requirement or passed a fault. */
export const hasEvidence = (result: FeatureResult): boolean =>
  result.met + result.warned + passedFaults(result).length > 0;

/** Counts the faults of a feature that have passed, as in `1 of 2 core faults passed`; empty if none has. */
export function passedFaultsText(result: FeatureResult): string {
  const { length } = passedFaults(result);
  return length > 0 ? `${length} of ${counted(result.faults.length, 'core fault')} passed` : '';
}

/** Whether the run says nothing about the feature, not even why it cannot be tested. Reports fold these. */
export const isUntouched = (result: FeatureResult): boolean =>
  result.state === 'not tested' &&
  result.reason === undefined &&
  !hasEvidence(result) &&
  !result.isUnmetClaim;

/**
 * Describes the result of a feature, such as `2 failed (1 known)` or `not offered: the broker lacks EndTxn`.
 */
export function resultText(result: FeatureResult): string {
  const { state, failed, known, crashes, reason, isUnmetClaim } = result;
  const parts = [
    known > 0 ? `${known} known` : [],
    crashes > 0 ? `${crashes} by a crash or hang` : [],
  ].flat();
  const count = `${failed} failed${parts.length > 0 ? ` (${parts.join(', ')})` : ''}`;
  const words = state === 'not tested' && hasEvidence(result) ? 'partly tested' : state;
  const head = state === 'failing' ? count : `${isUnmetClaim ? 'claimed, but ' : ''}${words}`;
  return reason === undefined ? head : `${head}: ${reason}`;
}

/** Describes the result of a feature for a table, with the core faults that it has passed. */
export const resultWithFaults = (result: FeatureResult): string =>
  [resultText(result), passedFaultsText(result)].filter(Boolean).join('; ');
