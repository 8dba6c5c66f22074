/**
 * `ktck run 'client:COMMAND'`: starts the brokers, runs the cases for client libraries, and writes the
 * report.
 *
 * Errors  `SubjectUnavailable` if the adapter does not answer or the brokers do not start; `CommandError` 64
 *         without a command.
 */

import { openClient } from '../../adapters/client/client-adapter.ts';
import { embeddedCluster } from '../../adapters/client/embedded-cluster.ts';
import { usableProcessors } from '../../adapters/common/machine-share.ts';
import type { AdapterOptions } from '../../conformance/driver/subject/subject.ts';
import type { Claims } from '../../conformance/judging/claims.ts';
import { caseName } from '../../conformance/judging/result.ts';
import { clientCases } from '../../conformance/other-subjects/client-cases/client-cases.ts';
import { recordedDurations } from '../../conformance/runner/durations.ts';
import { startClusterForClients } from '../../conformance/runner/other-subjects/client-cluster.ts';
import { runClient } from '../../conformance/runner/other-subjects/run-client.ts';
import { mostRequirementsFirst } from '../../conformance/runner/scheduling/order.ts';
import { endedInTime } from '../../conformance/runner/scheduling/run-outcome.ts';
import { clientCommand } from '../subjects/client-address.ts';
import { adapterFor } from '../subjects/subjects.ts';
import { chosenCases, inSteps } from './chosen-cases.ts';
import { RunReport, type SubjectRun } from './run-report.ts';
import type { RunRequest } from './run-request.ts';
import { stopSignal } from './stop-signal.ts';

/** A client mostly waits, once its process has started. */
const casesPerCore = 6;

/** Runs the cases for clients against a client's adapter, and writes the report. */
export async function runOnClient(
  request: RunRequest,
  claims: Claims,
  opening: AdapterOptions,
): Promise<SubjectRun> {
  const { address, selection, progress, budget, cluster, durations = recordedDurations } = request;
  const { seed, timeoutScale = 1 } = opening;
  const { cases: selected, facts } = chosenCases(clientCases, request);
  // A long case can occupy every job for minutes, so with a time budget the short cases come first.
  const ranked = budget
    ? mostRequirementsFirst(selected, ({ id, limitMs }) => limitMs ?? durations.of(id))
    : selected;
  const cases = inSteps(ranked, request.postponed).flat();
  const stop = stopSignal(request.signal, budget);
  const subject = await openClient(address, clientCommand(address), timeoutScale);
  const brokers = await (cluster === undefined ? embeddedCluster : await adapterFor(cluster)).open(
    cluster ?? 'embedded',
    opening,
  );
  try {
    const session = await startClusterForClients(brokers, claims.release);
    const jobs = request.jobs ?? casesPerCore * usableProcessors();
    const report = new RunReport(request);
    report.opened(
      { ...subject, kind: 'client', capabilities: [...subject.operations] },
      clientCases,
      claims,
      { seed, jobs, ...facts },
    );
    const outcome = await runClient({
      subject,
      session,
      cases,
      select: selection.select,
      skip: selection.skip,
      claims,
      seed,
      jobs,
      timeoutScale,
      hasBudget: budget !== undefined,
      shrinks: request.shrinks ?? false,
      failFast: request.failFast ?? false,
      signal: stop.signal,
      started: (definition, axis) => {
        stop.check();
        progress.started(caseName(definition.id, axis));
      },
      judged: report.judged,
      keepFailure: report.keepFailure,
      note: (line) => progress.note(line),
      keepScenario: report.keepScenario,
      store: report.folder,
      keepEveryFrame: request.keepEveryFrame ?? false,
    });
    return report.finish(budget ? endedInTime(outcome, cases, budget) : outcome);
  } finally {
    await brokers.stop();
  }
}
