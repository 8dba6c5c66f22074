/**
 * Gives one attempt of a test its verdict, from its checks and from the way in which it ended. A violated
 * requirement counts only under a claimed profile, and for a release that it applies to.
 *
 * Before that, `preconditions.ts` marks the checks that do not count. Afterwards `data-checks.ts` adds the
 * verdict on the acknowledged data, and `result-of.ts` decides between the attempts.
 *
 * Errors  a declared requirement that a complete case never checked is a `kit-fault`.
 */

import { ofAcknowledgedData } from '../../../spec/requirements/ack.ts';
import { triggers } from '../../../spec/requirements/define.ts';
import { type RequirementId, requirements } from '../../../spec/requirements/index.ts';
import type { CaseFacts } from '../../case.ts';
import type { RecentExchanges } from '../../driver/client/transcript.ts';
import type { Ending, UntestableCause } from '../../driver/endings.ts';
import type { Gap } from '../../driver/gaps.ts';
import type { Awaited } from '../../driver/waits.ts';
import { type Claims, isEnforced } from '../claims.ts';
import { checksOf, heldNames, showsWrongData, triggerIn } from '../diagnosis/checks.ts';
import { exchangeOf, framesOfEnding } from '../diagnosis/exchanges.ts';
import { type Checked, gapsOfWrongResponses, type Observations } from '../diagnosis/first-cause.ts';
import type { CaseResult, CheckResult, Verdict } from '../result.ts';

/** The observations of one run of a case, and how it ended. */
export interface Trace extends Observations {
  readonly counters: Readonly<Record<string, number>>;
  readonly extent?: Pick<CaseResult, 'parameterSets' | 'isShortened'>;
  readonly contradictions?: CaseResult['contradictions'];
  readonly gaps?: readonly Gap[];
  /** Declared requirements that the case could not check on this subject. */
  readonly unchecked?: readonly RequirementId[];
  /** The awaited states that came. */
  readonly reached?: readonly Awaited[];
  /** How the case ended early; absent if it ran to its end. */
  readonly ending?: Ending;
  /** The last requests of the case. */
  readonly after?: RecentExchanges;
  /** An error of the case or of the adapter, not of the subject. */
  readonly error?: { readonly of: 'kit' | 'harness'; readonly message: string };
}

export type Judgement = Pick<Trace, 'extent' | 'contradictions' | 'gaps'> &
  Pick<CaseResult, 'verdict' | 'checks' | 'held' | 'reason' | 'lacks'> &
  Pick<CaseResult, 'endedEarly' | 'ending' | 'exchange'>;

export function judge(definition: CaseFacts, trace: Trace, claims: Claims): Judgement {
  const enforces = (id: RequirementId): boolean => isEnforced(requirements[id], claims);
  const ending = enforcedEnding(trace, enforces);
  const checked = { ...trace, definition, ending, enforces };
  const checks = checksOf(checked);

  const { extent, contradictions, gaps: parts = [] } = trace;
  const gaps = [...parts, ...gapsOfWrongResponses(checked, checks)];
  const decided = { ...verdictOf(checked, checks), checks, ...(extent && { extent }), contradictions, gaps };
  const hasNoVerdict = decided.verdict === 'untestable' || decided.verdict === 'inconclusive';
  if (hasNoVerdict && trace.unsettledError) decided.ending &&= { ...decided.ending, isTransient: true };
  if (decided.verdict === 'pass' && parts.length === 0) return decided;

  const hasEnded = ['fail', 'warn'].includes(decided.verdict) && (ending ?? trace.error) !== undefined;
  const judgement: Judgement = { ...decided, ...(hasEnded && { endedEarly: true }) };
  const held = heldNames(definition.isDrawn ? [] : trace.observations, trace.reached ?? []);
  return Object.keys(held).length > 0 || decided.verdict === 'pass' ? { ...judgement, held } : judgement;
}

const worstFirst: readonly Verdict[] = ['fail', 'warn', 'pass'];

type CheckedTrace = Checked & Omit<Trace, 'ending'>;

/**
 * Derives the verdict and its reason from the worst check, the way in which the case ended, and whether it
 * has tested all that it declares.
 */
function verdictOf(trace: CheckedTrace, checks: readonly CheckResult[]): Omit<Judgement, 'checks'> {
  const { definition, ending, error, enforces } = trace;
  // Records that were lost before an adapter failed or the case threw are still lost.
  if (error)
    return { verdict: checks.some(showsWrongData) ? 'fail' : `${error.of}-fault`, reason: error.message };

  const worst = worstFirst.find((each) => checks.some(({ verdict }) => verdict === each)) ?? 'inapplicable';
  // A violation that was found before the case ended early still counts.
  if (ending && ending.kind !== 'stopped' && ending.kind !== 'unexpected') {
    if (worst === 'fail' && ending.kind !== 'gone') return { verdict: 'fail' };
    const ended = verdictOfEnding(ending, trace);
    const isSkipped = ending.kind === 'untestable' || ending.kind === 'inapplicable';
    // A warning stays beside the reason why the rest was not tested.
    return worst === 'warn' && isSkipped ? { ...ended, verdict: 'warn' } : ended;
  }

  // After a failure, an early end or too little evidence the case may rightly have skipped its other checks.
  const lacking = Object.entries(definition.minEvidence ?? {}).filter(
    ([name, need]) => (trace.counters[name] ?? 0) < need,
  );
  const explained = ending !== undefined || worst === 'fail' || lacking.length > 0;
  const unchecked = explained || definition.isDrawn ? undefined : neverChecked(trace);
  if (unchecked) return { verdict: 'kit-fault', reason: unchecked };
  if (worst === 'fail' || worst === 'warn') return { verdict: worst, ...reasonOf(ending) };

  const anyEnforced = definition.checks.some(enforces);
  if (lacking.length > 0 && (worst === 'pass' || (ending === undefined && anyEnforced))) {
    const counts = lacking.map(([name, need]) => `${name} ${trace.counters[name] ?? 0} of ${need}`);
    return untestable(
      'too-little-evidence',
      `the tested condition occurred too rarely: ${counts.join(', ')}`,
    );
  }

  // A vacuous check has held only because there was nothing to compare.
  const vacuous = trace.observations.find(({ requirement, isVacuous }) => isVacuous && enforces(requirement));
  if (worst === 'inapplicable' && vacuous)
    return untestable('declined', `the condition that ${vacuous.requirement} describes did not occur`);
  return { verdict: worst, ...reasonOf(ending) };
}

/**
 * Returns the ending of the trace, but `untestable` in place of an unexpected one whose requirement the
 * subject does not claim. A case cannot go on without such a state, and nothing is known about its remaining
 * checks.
 */
function enforcedEnding(
  { ending, after = [] }: Trace,
  enforces: (id: RequirementId) => boolean,
): Ending | undefined {
  if (ending?.kind !== 'unexpected') return ending;
  if (ending.requirement === undefined || enforces(ending.requirement)) return { after, ...ending };
  const reason = `${ending.message}; ${ending.requirement} requires this, but the broker does not claim it`;
  return { kind: 'untestable', cause: 'declined', reason };
}

/** Returns the reason and cause of an unexpected ending, and no fields for any other. */
const reasonOf = (ending: Ending | undefined): Pick<Judgement, 'reason' | 'ending'> =>
  ending?.kind === 'unexpected' ? { reason: ending.message, ending: { cause: ending.diagnosis } } : {};

const untestable = (cause: UntestableCause, reason: string): Omit<Judgement, 'checks'> => ({
  verdict: 'untestable',
  reason,
  ending: { cause },
});

/** Maps an early ending to its verdict. For a crash or a hang it also names the likely trigger. */
function verdictOfEnding(
  ending: Exclude<Ending, { kind: 'stopped' } | { kind: 'unexpected' }>,
  { definition, after, isAfterFault }: CheckedTrace,
): Omit<Judgement, 'checks'> {
  switch (ending.kind) {
    case 'untestable':
      return untestable(ending.cause, ending.reason);
    case 'inapplicable':
      return { verdict: 'inapplicable', reason: ending.reason, ...(ending.lacks && { lacks: ending.lacks }) };
    case 'inconclusive': {
      const { cause, reason } = ending;
      const exchange = exchangeOf(framesOfEnding(cause, after));
      return { verdict: 'inconclusive', reason, ending: { cause }, ...(exchange && { exchange }) };
    }
    case 'gone': {
      const { how, cause = 'node-gone', message, exit } = ending;
      // The trigger says what it takes to cause the crash. The least common kind of request in the case is
      // the most likely one, unless the case is about lost nodes and has lost one.
      const own = definition.checks.map((id) => triggerIn(definition, id, isAfterFault));
      const isOfLoss =
        isAfterFault && definition.checks.some((id) => requirements[id].trigger === 'node-loss');
      const trigger = isOfLoss ? 'node-loss' : (triggers.findLast((each) => own.includes(each)) ?? 'fault');
      return { verdict: how, reason: message, ending: { cause, trigger, ...(exit && { exit }) } };
    }
  }
}

/** A message about declared requirements that the case never checked, or `undefined`. */
function neverChecked({
  definition,
  observations,
  unchecked = [],
  enforces,
}: CheckedTrace): string | undefined {
  const settled = [...ofAcknowledgedData, ...unchecked, ...observations.map((each) => each.requirement)];
  // A case may leave out the steps for a requirement that does not count.
  const open = definition.checks.filter((id) => !settled.includes(id) && enforces(id));
  return open[0] && `the case declares ${open.join(', ')} but never checked it`;
}
