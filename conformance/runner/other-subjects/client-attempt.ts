/**
 * Runs a case for a client library once. Its *test bed* has the client processes, and the proxy between them
 * and the brokers that changes responses. It keeps only the checks that say something about the client: if a
 * broker ends, the test is inconclusive, and a broken adapter gives the verdict `harness-fault`.
 */
import type { CaseContext } from '../../case.ts';
import { consequenceOfObservation, isAboutData } from '../../driver/checks/consequences.ts';
import type { Observation } from '../../driver/checks/expectations.ts';
import type { ClientSubject } from '../../driver/subject/client-adapter.ts';
import type { Session } from '../../driver/subject/session.ts';
import { thresholds } from '../../driver/thresholds.ts';
import type { Trace } from '../../judging/verdict/attempt.ts';
import type { CheckedId, ClientCase } from '../../other-subjects/client-cases/client-case.ts';
import { runWithInvariants } from '../../other-subjects/client-cases/invariants/invariants.ts';
import type { RunningClient } from '../../other-subjects/client-cases/running-client.ts';
import { TestBed } from '../../other-subjects/client-cases/test-bed.ts';
import { type Executed, execute } from '../execution/execute.ts';
import type { RunOptions } from '../execution/run-options.ts';
import type { AxisValues } from '../parameters.ts';

export interface ClientSetting extends Pick<RunOptions, 'seed' | 'timeoutScale' | 'signal'> {
  readonly subject: ClientSubject;
  /** The session of the three brokers behind the proxy. */
  readonly session: Session;
  readonly shrinks: boolean;
}

export interface ClientExecuted extends Required<Pick<Executed, 'trace' | 'scenarios'>> {
  readonly testBed: TestBed;
}

/**
 * Runs one attempt of a case for clients on a new test bed, closes that, and returns the observations that
 * count.
 */
export async function executeOnClient(
  definition: ClientCase,
  axis: AxisValues,
  attempt: number,
  { subject: library, session, seed, timeoutScale, shrinks, signal }: ClientSetting,
  failedBefore: ReadonlySet<string> = new Set(),
): Promise<ClientExecuted> {
  const testBed = new TestBed(library, session, timeoutScale);
  const proxy = await testBed.newProxy();
  const subject = testBed.newClient(proxy);

  const run = async (context: CaseContext): Promise<void> => {
    const whole = {
      ...(context as CaseContext<CheckedId>),
      proxy,
      subject,
      testBed,
      shrinks,
      signal,
      failedBefore,
    };
    // A user's case may give responses that no broker gives.
    const isChecked = definition.id.startsWith('clients/') && !definition.checksInvariants;
    await (isChecked ? runWithInvariants(definition, whole) : definition.run(whole));
    if (definition.checks.length > 0 && proxy.situations.length === 0)
      throw new Error('it does not say what the client has to receive: call proxy.on or proxy.situation');
  };

  const { trace, scenarios = [] } = await execute({
    definition: { ...definition, run },
    axis,
    session,
    seed,
    prefix: attempt === 1 ? 'ktck-' : `ktck-${attempt}-`,
    tidy: false,
    limitMs: (definition.limitMs ?? thresholds.caseMs) * Math.max(1, timeoutScale),
  });
  await testBed.close();
  return { trace: withCountedObservations(trace, subject), testBed, scenarios };
}

/** Returns the failed checks that are about records or offsets. */
export const wrongDataIn = ({ observations }: Trace): Observation[] =>
  observations.filter((each) => !each.passed && isAboutData(consequenceOfObservation(each)));

/**
 * Gives the trace of a disturbed case an inconclusive ending, and keeps only its checks that found wrong
 * data.
 */
export const disturbed = (trace: Trace, reason: string): Trace => ({
  counters: trace.counters,
  observations: wrongDataIn(trace),
  ending: { kind: 'inconclusive', cause: 'not-reached', reason },
});

/**
 * Removes the observations that do not count for the client. Nothing counts before the client has received
 * the responses that the case is about, and no pass counts in a case that has ended early. A failed broker
 * makes the trace inconclusive, and only checks that found wrong data stay.
 */
function withCountedObservations(trace: Trace, { unreached }: RunningClient): Trace {
  const { ending, error, observations } = trace;
  if (ending?.kind === 'gone' || ending?.kind === 'unexpected')
    return disturbed(trace, `a broker behind the proxy failed: ${ending.message}`);
  if (error?.of === 'harness' && wrongDataIn(trace).length > 0) return disturbed(trace, error.message);
  const isComplete = error === undefined && (ending === undefined || ending.kind === 'stopped');
  if (isComplete) return unreached ? { ...trace, observations: [], ending: unreached } : trace;
  return { ...trace, observations: observations.filter(({ passed }) => !passed) };
}
