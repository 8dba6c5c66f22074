/**
 * Decides whether a case that has thrown, or has left a requirement unchecked, has a bug or got answers that
 * it cannot use.
 *
 * Shape   the case runs once more, on the reference broker. If it goes wrong there too, it is a `kit-fault`.
 *         Otherwise the subject's answers were the cause: the case fails if one of its checks or a check of
 *         its responses had failed, and is inconclusive if not.
 */

import type { CaseDefinition } from '../../case.ts';
import type { Ending } from '../../driver/endings.ts';
import { type Subject, SubjectUnavailable } from '../../driver/subject/subject.ts';
import { thresholds } from '../../driver/thresholds.ts';
import type { Claims } from '../../judging/claims.ts';
import { type Judgement, judge } from '../../judging/verdict/attempt.ts';
import { configOf } from '../background-work.ts';
import { isSecured } from '../case-groups.ts';
import type { AxisValues } from '../parameters.ts';
import { ClusterHost } from './cluster-host.ts';
import { type Executed, execute } from './execute.ts';

/** Opens a broker whose answers are known to be right, for this release and mode. */
export type OpenReference = (claims: Claims) => Promise<Subject>;

/** How the reason of such a case begins. */
export const unusableAnswers = 'the case cannot use the answers of the subject';

interface Judged {
  readonly definition: CaseDefinition;
  readonly axis: AxisValues;
  readonly claims: Claims;
  readonly seed: number;
}

/**
 * Judges one run of a case. After a `kit-fault` it runs the case on the reference, and a fault that does not
 * recur there is put down to unusable answers of the subject. Without a reference it stays.
 */
export async function judgeExecution(
  judged: Judged,
  { trace }: Executed,
  openReference: OpenReference | undefined,
): Promise<Judgement> {
  const { definition, claims } = judged;
  const judgement = judge(definition, trace, claims);
  if (judgement.verdict !== 'kit-fault' || !openReference) return judgement;
  if (await isFaultyOnReference(judged, openReference)) return judgement;

  const [exchange = []] = trace.after ?? [];
  const last = exchange.at(-1);
  const after = last?.api === undefined ? '' : `, the last of them to ${last.api} v${last.version}`;
  const reason = `${unusableAnswers}${after}: ${judgement.reason}`;
  const ending: Ending = { kind: 'inconclusive', cause: 'unusable-answers', reason };
  const { error: _error, ...seen } = trace;
  return judge(definition, { ...seen, ending }, claims);
}

/**
 * Runs the case on the reference, and returns whether it is a `kit-fault` there too, or the reference does
 * not start.
 */
async function isFaultyOnReference(judged: Judged, openReference: OpenReference): Promise<boolean> {
  const { definition, axis, claims, seed } = judged;
  const subject = await openReference(claims);
  const host = new ClusterHost(subject, { timeoutScale: 1, claims });

  try {
    const { nodes = 1, controllers } = definition;
    await host.start({
      config: configOf(definition, subject),
      nodes,
      controllers,
      secured: isSecured(definition),
    });
    const { session } = host;
    const { trace } = await execute({
      definition,
      axis,
      session,
      seed,
      claims,
      prefix: 'ktck-',
      tidy: false,
      limitMs: thresholds.caseMs,
    });
    return judge(definition, trace, claims).verdict === 'kit-fault';
  } catch (error) {
    // Nothing shows then that the case is right.
    if (error instanceof SubjectUnavailable) return true;
    throw error;
  } finally {
    await host.stop();
    await subject.stop();
  }
}
