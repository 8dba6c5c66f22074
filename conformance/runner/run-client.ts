/**
 * Runs the selected cases on a client library, several at a time on one cluster. Each has its own process, proxy, topic and group.
 *
 * Shape   a case whose operations the adapter does not offer is inapplicable.
 * Errors  a broken adapter is a `harness-fault`. If a broker ends, the case is inconclusive: that is not the client's fault.
 */
import type { CaseContext } from '../case.ts';
import type { ClientCase } from '../client/client-case.ts';
import { BrokerProxy } from '../client/proxy/proxy.ts';
import { RunningClient } from '../client/running-client.ts';
import type { ClientSubject } from '../driver/client-adapter.ts';
import type { Session } from '../driver/session.ts';
import { caseResult } from './case-result.ts';
import { clientEvidence } from './client-evidence.ts';
import type { FrameStore } from './evidence.ts';
import { execute } from './execute.ts';
import type { AxisValues } from './plan.ts';
import type { CaseResult } from './result.ts';
import type { RunOutcome } from './run.ts';
import { type EachOptions, runEach } from './run-each.ts';
import type { RunOptions } from './run-options.ts';
import { judge, type Trace } from './verdicts.ts';

const caseLimitMs = 180_000;

export interface ClientRunOptions extends EachOptions<ClientCase>, Pick<RunOptions, 'jobs' | 'timeoutScale'> {
  readonly subject: ClientSubject;
  /** Three brokers. */
  readonly session: Session;
  readonly store: FrameStore;
  readonly keepEveryFrame: boolean;
}

export const lackingOperations = ({ operations }: ClientCase, subject: ClientSubject): string[] =>
  [...operations, 'events'].filter((operation) => !subject.operations.has(operation));

export const runClient = async (options: ClientRunOptions): Promise<RunOutcome> =>
  await runEach(options, {
    surface: 'client',
    jobs: options.jobs,
    refusalOf(definition) {
      const lacking = lackingOperations(definition, options.subject);
      const reason = `the adapter does not offer ${lacking.join(', ')}`;
      return lacking.length > 0 ? { verdict: 'inapplicable', reason } : undefined;
    },
    resultOf: (definition, axis, elapsedMs) => resultOf(definition, axis, options, elapsedMs),
  });

async function resultOf(
  definition: ClientCase,
  axis: AxisValues,
  options: ClientRunOptions,
  elapsedMs: () => number,
): Promise<CaseResult> {
  const { session, seed, timeoutScale, keepEveryFrame } = options;
  const startedAt = elapsedMs();
  const proxy = await BrokerProxy.open(session.nodes);
  const subject = new RunningClient(options.subject, proxy, timeoutScale);
  const run = async (context: CaseContext): Promise<void> => {
    await definition.run({ ...context, proxy, subject });
    subject.requireFaults();
  };
  const limitMs = caseLimitMs * Math.max(1, timeoutScale);
  const { trace } = await execute({
    definition: { ...definition, run },
    axis,
    session,
    seed,
    prefix: 'ktck-',
    tidy: false,
    limitMs,
  });
  await subject.process.kill();
  proxy.close();
  const judgement = judge(definition, withoutBrokerFaults(trace), options.claims);
  const isCalm = judgement.verdict === 'pass' || judgement.verdict === 'inapplicable';
  const evidence =
    isCalm && !keepEveryFrame ? [] : clientEvidence(proxy.exchanges, subject, options.store, keepEveryFrame);
  const timing = { startedAt, durationMs: elapsedMs() - startedAt, attempt: 1 };
  return caseResult({ definition, axis, judgement, evidence, timing, counters: {}, run: options });
}

function withoutBrokerFaults(trace: Trace): Trace {
  const { ending } = trace;
  if (ending?.kind !== 'gone' && ending?.kind !== 'unexpected') return trace;
  return {
    ...trace,
    observations: [],
    ending: { kind: 'inconclusive', reason: `a broker behind the proxy failed: ${ending.message}` },
  };
}
