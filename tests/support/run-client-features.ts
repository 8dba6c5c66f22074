/**
 * Runs the emulated clients with some of their features, and returns their cells for the table of clients.
 */
import type { Subject } from '../../conformance/driver/subject/subject.ts';
import type { ClientCell } from '../../conformance/judging/report.ts';
import { cellOf } from '../../conformance/reports/client-cells.ts';
import type { RunOptions } from '../../conformance/runner/execution/run-options.ts';
import { clientFeatureCase } from '../../conformance/testkit/emulated-clients/client-feature-case.ts';
import type { ClientFeature } from '../../conformance/testkit/emulated-clients/client-features.ts';
import { simRun } from './sim-run.ts';

export async function runClientFeatures(
  subject: Subject,
  { features, ...options }: Partial<RunOptions> & { readonly features: readonly ClientFeature[] },
): Promise<ClientCell[]> {
  const { results } = await simRun(
    subject,
    features.map(clientFeatureCase),
    {},
    { skipsRestarts: true, ...options },
  );
  return results.flatMap((result) => cellOf(result) ?? []);
}
