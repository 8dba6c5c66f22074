/**
 * Marks a result with what the claims and the baseline have expected. `assess` derives the exit code from
 * these marks.
 */

import type { Claims } from '../../judging/claims.ts';
import type { CaseResult } from '../../judging/result.ts';
import { isSkipped, provesClaim } from '../../judging/verdict/first-tests.ts';
import { withRequiredGap } from '../../judging/verdict/result-gaps.ts';
import type { Baseline } from './baseline.ts';
import { marked } from './marked-result.ts';
import { compare } from './result-comparison.ts';
import { markedIfUntested } from './tested-cases.ts';

export interface Expectations {
  readonly known?: { readonly baseline: Baseline };
  readonly strict?: boolean;
}

/**
 * Marks a result by what was expected of it: by the baseline, and by the features that the subject claims.
 */
export function compared(
  result: CaseResult,
  { known, strict }: Expectations,
  claims: Claims | undefined,
): CaseResult {
  if (claims && isSkipped(result) && provesClaim(result.caseId, claims))
    return withRequiredGap(result, 'not-offered', result.reason ?? 'it was skipped');
  if (known === undefined) return result;
  const open = strict && result.verdict === 'pass' && compare(known.baseline, result);
  if (open && open.kind === 'undecided')
    return withRequiredGap({ ...result, reason: open.why }, 'not-occurred', open.why);
  const own = marked(known.baseline, result);
  if (strict && own.isFoundByChance) return { ...own, expectation: 'new' };
  return claims ? markedIfUntested(known.baseline, own, claims) : own;
}
