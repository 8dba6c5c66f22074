/**
 * A case that throws, or leaves a requirement unchecked, may have a bug. It may also have got responses that
 * no correct broker gives. To tell which, it runs once more, on the reference broker.
 *
 * If it goes wrong there too, its verdict is `kit-fault`. Otherwise the subject's responses were the cause:
 * the test fails if one of its checks or a check of its responses had failed, and is inconclusive if not.
 */
import type { Ending } from '../../driver/endings.ts';
import { type Subject, SubjectUnavailable } from '../../driver/subject/subject.ts';
import { thresholds } from '../../driver/thresholds.ts';
import type { Claims } from '../../judging/claims.ts';
import { type Judgement, judge } from '../../judging/verdict/attempt.ts';
import { configOf } from '../background-work.ts';
import { isSecured } from '../case-groups.ts';
import type { Test } from '../parameters.ts';
import { ClusterHost } from './cluster-host.ts';
import { type Executed, execute } from './execute.ts';

/** Opens a broker whose answers are known to be right, for this release and mode. */
export type OpenReference = (claims: Claims) => Promise<Subject>;

/** The beginning of the reason for such a test. */
export const unusableAnswers = 'the case cannot use the answers of the subject';

interface Judged extends Test {
  readonly claims: Claims;
  readonly seed: number;
}

/**
 * Judges one run of a case. After a `kit-fault` it runs the case on the reference, and an error that does not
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
  if (await failsOnReference(judged, openReference)) return judgement;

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
async function failsOnReference(judged: Judged, openReference: OpenReference): Promise<boolean> {
  const { definition, claims } = judged;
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
    const { trace } = await execute({
      ...judged,
      session: host.session,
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
