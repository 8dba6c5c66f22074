/**
 * Keeps a broker from being blamed for the machine that runs the tests. A blocked runner or a full disk
 * explains missing responses, and a fault that has missed its moment. A full disk also explains crashes and
 * refused writes.
 */
import { failedChecks, hasFailed } from '../attempts.ts';
import type { CaseResult } from '../result.ts';
import { undecided, withVerdict } from './change-result.ts';
import { silences } from './retry-rule.ts';

export interface Trouble {
  readonly kind: 'disk' | 'blocked';
  /** A clause with the cause and the next step. */
  readonly cause: string;
}

const ofFullDisk: readonly string[] = ['crash', 'not-acknowledged', 'not-created'];

/**
 * Whether this trouble of the machine can cause such an ending. `ending` is the verdict on a node that is
 * gone, or the diagnosis of an early end.
 */
export const explains = ({ kind }: Trouble, ending: string): boolean =>
  ending === 'timeout' || silences.includes(ending) || (kind === 'disk' && ofFullDisk.includes(ending));

/**
 * Makes a failure inconclusive if the machine's trouble explains all of it, and drops its recording from the
 * evidence. Any other failed or inconclusive result only gets the trouble added to its reason. A known bug
 * stays as it is.
 */
export function resultDuring(trouble: Trouble | undefined, result: CaseResult): CaseResult {
  const { verdict, evidence, knownFault } = result;
  if (!trouble || knownFault) return result;
  if (!hasFailed(result) && verdict !== 'inconclusive') return unlessMissed(trouble, result);

  const failed = failedChecks(result);
  const isExplained =
    (verdict === 'fail' || explains(trouble, verdict)) &&
    failed.every(
      ({ isTransient, diag }) => isTransient || (trouble.kind === 'disk' && ofFullDisk.includes(diag)),
    );
  if (!isExplained)
    return { ...result, reason: `${result.reason ?? failed[0]?.message}; meanwhile ${trouble.cause}` };

  // The recorded history does not show the trouble, so `ktck recheck` would blame the subject.
  return {
    ...undecided(result, 'machine', trouble.cause),
    evidence: evidence.filter(({ kind }) => kind !== 'history'),
  };
}

/** Makes a pass inconclusive if a situation that the case wanted did not occur, so that it runs again. */
function unlessMissed({ cause }: Trouble, result: CaseResult): CaseResult {
  const missed = result.gaps?.find((gap) => gap.cause === 'not-occurred');
  if (result.verdict !== 'pass' || missed === undefined) return result;
  const reason = `${cause}. The case has not tested ${missed.text}`;
  return withVerdict(result, 'inconclusive', { ending: { cause: 'machine' }, reason });
}
