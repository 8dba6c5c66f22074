/**
 * What has become of the acknowledged data of an attempt, and what that means for its verdict.
 *
 * Shape   pure functions. A case whose data was not read back after a fault has not passed.
 */
import { withoutSecrets } from '../../driver/secrets.ts';
import type { CaseResult, CheckResult, Evidence, ReadBack } from '../result.ts';
import { isOwnCase } from '../suite.ts';
import { withDataChecks } from './data-checks.ts';

export interface DataFacts {
  readonly checks: readonly CheckResult[];
  readonly evidence: readonly Evidence[];
  readonly readBack: ReadBack | undefined;
  /** The parts of the check that were not done, each with its reason. */
  readonly leftOut: readonly string[];
  /** Why the last read has left data undecided. */
  readonly whyUnread: string | undefined;
  /** Why no fault of a kind that the case has asked for could remove data. */
  readonly noEffect: string | undefined;
  /** Why a node did not start again. One of the cases whose data it had carries this. */
  readonly refusal?: { readonly message: string; readonly otherCases: number } | undefined;
  /** Its topics wait for the restart of the cluster. */
  readonly isPending: boolean;
}

const calm: readonly CaseResult['verdict'][] = ['pass', 'warn', 'inapplicable'];

export function withData(own: CaseResult, data: DataFacts): CaseResult {
  const { evidence, readBack, whyUnread, noEffect, refusal, isPending } = data;
  // A user's own case may lose data on purpose.
  const isOwn = isOwnCase(own.caseId);
  const leftOut = [
    ...(own.leftOut ?? []),
    ...data.leftOut,
    ...(isPending ? ['the restart with its data, because the run ended before it'] : []),
    ...(isOwn && whyUnread ? [`the final read: ${whyUnread}`] : []),
  ];
  // The later output of a node contains the earlier one.
  const earlier = own.evidence.filter(
    ({ of }) => of === undefined || !evidence.some((each) => each.of === of),
  );
  const result = {
    ...withDataChecks(own, data.checks),
    evidence: [...evidence, ...earlier],
    ...(readBack && { readBack }),
    ...(leftOut.length > 0 && { leftOut }),
  };
  if (refusal && !isOwn) return notStarted(result, refusal);
  if (!calm.includes(result.verdict)) return result;
  const undecided = { ...result, attribution: 'environment', expectation: 'unexpected' } as const;
  if (whyUnread && !isOwn)
    return { ...undecided, verdict: 'inconclusive', ending: { cause: 'not-read' }, reason: whyUnread };
  if (noEffect && result.verdict === 'pass')
    return { ...undecided, verdict: 'untestable', ending: { cause: 'declined' }, reason: noEffect };
  return result;
}

function notStarted(
  result: CaseResult,
  { message, otherCases }: NonNullable<DataFacts['refusal']>,
): CaseResult {
  const whose =
    otherCases === 0 ? 'this case' : `this case and ${otherCases} more, any of which may be the cause`;
  const { knownFault: _fault, ...rest } = result;
  return {
    ...rest,
    verdict: 'crash',
    attribution: 'subject',
    expectation: 'unexpected',
    ending: { cause: 'node-gone', trigger: 'node-loss' },
    reason: withoutSecrets(`a node did not start again with the data of ${whose}: ${message}`),
  };
}
