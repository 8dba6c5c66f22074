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
import { Permits } from '../driver/permits.ts';
import type { Session } from '../driver/session.ts';
import { caseResult, refusedResult } from './case-result.ts';
import { clientEvidence } from './client-evidence.ts';
import type { FrameStore } from './evidence.ts';
import { execute } from './execute.ts';
import { type AxisValues, parsePattern } from './plan.ts';
import type { CaseResult } from './result.ts';
import type { RunOutcome } from './run.ts';
import { axesOf } from './run-library.ts';
import type { RunOptions } from './run-options.ts';
import { stopReason } from './run-record.ts';
import { judge, type Trace } from './verdicts.ts';

const caseLimitMs = 180_000;

export interface ClientRunOptions
  extends Pick<RunOptions, 'select' | 'claims' | 'seed' | 'jobs' | 'timeoutScale' | 'failFast' | 'signal'> {
  readonly subject: ClientSubject;
  /** Three brokers. */
  readonly session: Session;
  readonly cases: readonly ClientCase[];
  readonly started: (definition: ClientCase, axis: AxisValues) => void;
  readonly judged: (result: CaseResult) => void;
  readonly store: FrameStore;
  readonly keepEveryFrame: boolean;
}

export const lackingOperations = ({ operations }: ClientCase, subject: ClientSubject): string[] =>
  [...operations, 'events'].filter((operation) => !subject.operations.has(operation));

export async function runClient(options: ClientRunOptions): Promise<RunOutcome> {
  const beganMs = performance.now();
  const elapsedMs = (): number => Math.round(performance.now() - beganMs);
  const permits = new Permits(options.jobs);
  const results: CaseResult[] = [];
  let stoppedEarly: string | undefined;
  const runOnce = async (definition: ClientCase, axis: AxisValues): Promise<void> => {
    if (options.signal?.aborted) stoppedEarly ??= stopReason(options.signal);
    if (stoppedEarly !== undefined) return;
    const lacking = lackingOperations(definition, options.subject);
    const refusal = {
      verdict: 'inapplicable',
      reason: `the adapter does not offer ${lacking.join(', ')}`,
    } as const;
    const found =
      lacking.length > 0
        ? refusedResult(definition, axis, refusal, elapsedMs(), options)
        : await resultOf(definition, axis, options, elapsedMs);
    const result: CaseResult = { ...found, surface: 'client' };
    results.push(result);
    options.judged(result);
    if (options.failFast && ['fail', 'harness-fault', 'kit-fault'].includes(result.verdict))
      stoppedEarly = 'the first failure (--fail-fast)';
  };
  const patterns = options.select.map(parsePattern);
  await Promise.all(
    options.cases.flatMap((definition) =>
      axesOf(definition, patterns).map((axis) => permits.use(() => runOnce(definition, axis))),
    ),
  );
  return { results, leftovers: [], ...(stoppedEarly === undefined ? {} : { stoppedEarly }) };
}

async function resultOf(
  definition: ClientCase,
  axis: AxisValues,
  options: ClientRunOptions,
  elapsedMs: () => number,
): Promise<CaseResult> {
  const { session, seed, timeoutScale, keepEveryFrame } = options;
  options.started(definition, axis);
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
