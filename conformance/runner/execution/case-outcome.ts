/**
 * Waits for a case within its time limit, and finds out why it has ended early. A timeout or a closed
 * connection counts against a requirement only if the nodes still answer. Otherwise the broker has crashed or
 * hangs.
 *
 * The time limit is real time, without the time in which nodes stop and start or the case is throttled. An
 * unexpected exception is an error of ktck, until unusable-answers.ts finds otherwise. An operation that has
 * failed although the subject is running is an error of the adapter.
 */
import { performance } from 'node:perf_hooks';
import { CaseEnded, type Ending, endingOf, OperationFailed } from '../../driver/endings.ts';
import { AdapterError } from '../../driver/library/subject.ts';
import { absence, goneEnding, probeAll } from '../../driver/subject/session.ts';
import { SubjectUnavailable } from '../../driver/subject/subject.ts';
import type { Trace } from '../../judging/verdict/attempt.ts';
import type { CaseRun } from './case-run.ts';
import { cutOffEnding } from './cut-off.ts';

type Outcome = Pick<Trace, 'ending' | 'error'>;

/**
 * Starts a stopwatch, and returns the function that reads it. In a simulation the time in which this process
 * waits for a processor does not count, so a busy machine changes no verdict.
 */
function stopwatch(clock: 'virtual' | 'real'): () => number {
  const beganMs = performance.now();
  const cpu = process.cpuUsage();
  const idleMs = performance.eventLoopUtilization().idle;
  return () => {
    const { user, system } = process.cpuUsage(cpu);
    const ownMs = (user + system) / 1000 + performance.eventLoopUtilization().idle - idleMs;
    return Math.min(performance.now() - beganMs, clock === 'virtual' ? ownMs : Infinity);
  };
}

/**
 * Waits for the case, and returns how it has ended early: by an exception, at its time limit or with the run.
 * A complete case gives no fields. `conclude` is called at the time limit, and if the run ends first. It sets
 * `run.renewTimeLimit`, and does not stop a case that is still running.
 */
export async function outcomeOf(
  running: Promise<void>,
  run: CaseRun,
  conclude?: () => void,
): Promise<Outcome> {
  const { limitMs, cutOff } = run.execution;
  let timer: NodeJS.Timeout | undefined;
  const elapsedMs = stopwatch(run.session.subject.clock);
  let renewedAtMs = 0;
  run.renewTimeLimit = () => {
    renewedAtMs = elapsedMs() - run.caseSubject.restartMs;
  };

  const late = new Promise<'late' | 'cut off'>((resolve) => {
    void cutOff?.due.then(() => resolve('cut off'));
    const check = (): void => {
      const throttledMs = Math.min(run.client.restrictions.throttledMs, 2 * limitMs);
      const leftMs = renewedAtMs + limitMs + run.caseSubject.restartMs + throttledMs - elapsedMs();
      if (leftMs <= 0) resolve('late');
      else timer = setTimeout(check, leftMs);
    };
    check();
  });

  try {
    const end = await Promise.race([running, late]);
    if (end === undefined) return {};
    running.catch(() => undefined);
    conclude?.();
    return { ending: end === 'cut off' ? cutOffEnding : await endingAtTimeLimit(run, limitMs) };
  } catch (error) {
    const explaining = outcomeOfError(error, run);
    return await (cutOff?.limit(explaining, { ending: cutOffEnding }) ?? explaining);
  } finally {
    clearTimeout(timer);
  }
}

/** Describes the waits of the case that have timed out, as clauses for its reason. */
const timeoutsOf = ({ client }: CaseRun): string =>
  client.waits.ended
    .filter(({ outcome }) => outcome !== 'reached')
    .map(
      ({ ms, requirement }) =>
        `; its wait for ${requirement ?? 'its preparation'} timed out after ${Math.round(ms / 1000)} s`,
    )
    .join('');

/**
 * Returns the ending of a case that has exceeded its time limit: `gone` if a node is silent, and otherwise
 * inconclusive.
 */
async function endingAtTimeLimit(run: CaseRun, limitMs: number): Promise<Ending> {
  const late = `the case did not end within ${limitMs / 1000} s`;
  const how = run.caseSubject.hasStoppedNode()
    ? '; the runner was stopping or starting a node'
    : ', although the subject answers';
  const awaited = run.client.waits.describeOpen?.();
  return (
    (await silenceEnding(run)) ?? {
      kind: 'inconclusive',
      cause: 'time-limit',
      reason: `${late}${how}${timeoutsOf(run)}${awaited ? `; it was waiting for ${awaited}` : ''}`,
    }
  );
}

/**
 * Probes the nodes that the runner has not stopped, and returns the ending `gone` if one does not answer. Its
 * message begins with `before`.
 */
async function silenceEnding({ watched }: CaseRun, before?: string): Promise<Ending | undefined> {
  const liveness = await probeAll(watched).catch(() => undefined);
  if (!liveness || liveness.alive) return undefined;
  const message = before === undefined ? liveness.message : `${before}; ${liveness.message}`;
  return goneEnding(liveness, message);
}

/**
 * Returns the ending `gone` (the broker has crashed or hangs) if a node that the runner has not stopped has
 * ended or no longer listens. After a check that saw a closed connection, a silent node counts too.
 */
export async function crashEnding(run: CaseRun): Promise<Ending | undefined> {
  // A process that is ending closes its connections, and may still accept new ones.
  const wasClosed = run.trace.observations.some(
    ({ difference }) => difference?.kind === 'reply' && difference.actual === 'closed',
  );
  if (wasClosed) return await silenceEnding(run);
  const gone = await absence(run.watched);
  return gone && goneEnding(gone, gone.message);
}

/**
 * Turns the exception of a case into its ending, or into an error of ktck or of the adapter. Before it
 * accepts a failure, it checks that the nodes still answer.
 */
async function outcomeOfError(error: unknown, run: CaseRun): Promise<Outcome> {
  if (error instanceof AdapterError) return { error: { of: 'harness', message: error.message } };
  if (error instanceof CaseEnded) {
    const { ending } = error;
    if (ending.kind === 'gone' && ending.node !== undefined && run.caseSubject.isStopped(ending.node)) {
      const reason = `${ending.message}; the runner had stopped a node`;
      return { ending: { kind: 'inconclusive', cause: 'not-reached', reason } };
    }
    // A failure counts against a requirement only if the subject still answers.
    const mayBeCrash = ending.kind === 'unexpected' || ending.kind === 'inconclusive';
    return { ending: (mayBeCrash ? await silenceEnding(run, error.message) : undefined) ?? ending };
  }

  if (error instanceof OperationFailed) return await outcomeOfFailedOperation(error, run);
  if (error instanceof SubjectUnavailable) {
    const reason = `a node did not start again: ${error.message}`;
    return { ending: { kind: 'inconclusive', cause: 'not-started', reason } };
  }

  const ending = endingOf(error);
  return ending ? { ending } : outcomeOfException(error);
}

/** Turns an unexpected exception of a case into an error of ktck. */
export function outcomeOfException(error: unknown): Outcome {
  const why = error instanceof Error ? (error.stack ?? error.message) : String(error);
  return { error: { of: 'kit', message: `the case threw: ${why.split('\n').slice(0, 4).join(' | ')}` } };
}

/**
 * Turns a failed operation of the adapter into an ending if the subject or the machine has caused it, and
 * otherwise into an error of the adapter.
 */
async function outcomeOfFailedOperation(error: OperationFailed, run: CaseRun): Promise<Outcome> {
  const { code, message } = error.error;
  if (code === 'HUNG') return { ending: { kind: 'gone', how: 'timeout', message: error.message } };
  if (code === 'OTHER_BROKER_ID' || code === 'OTHER_CLUSTER_ID') {
    const requirement = code === 'OTHER_BROKER_ID' ? 'GUA-008' : 'META-014';
    return { ending: { kind: 'unexpected', diagnosis: 'missing', message, requirement } };
  }
  if (code === 'START_REFUSED')
    return { ending: { kind: 'gone', how: 'crash', message: `a node did not start again: ${message}` } };

  const ending = await silenceEnding(run, error.message);
  if (!ending && code === 'CONNECTION_SLOW') {
    const reason = `${message}; the subject or the machine was too busy to accept it`;
    return { ending: { kind: 'inconclusive', cause: 'machine', reason } };
  }
  return ending ? { ending } : { error: { of: 'harness', message: error.message } };
}
