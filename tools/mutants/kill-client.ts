/**
 * Runs its own case on a mutant of the example client. That takes real time, because a client is a process.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runSubject } from '../../cli/run/run-subject.ts';
import { type CaseResult, caseName } from '../../conformance/judging/result.ts';
import type { Mutant } from '../../conformance/mutants/source/format.ts';
import { Progress } from '../../conformance/reports/progress.ts';
import { quoted } from '../../spec/protocol/shell-word.ts';
import { lineOf } from '../../tests/support/sim-run.ts';
import type { Kill } from './kill-result.ts';

export const isOfClient = ({ killedBy }: Mutant): boolean => killedBy.startsWith('clients/');

const example = join(import.meta.dirname, '../../conformance/other-subjects/client-cases/example/adapter.ts');
const unchangedClient = `client:${quoted(process.execPath)} ${quoted(example)}`;

async function resultsOf(address: string, test: string): Promise<readonly CaseResult[]> {
  const out = mkdtempSync(join(tmpdir(), 'ktck-mutant-'));
  const { report } = await runSubject({
    address,
    selection: { select: [test], skip: [], reqs: [], levels: [] },
    out,
    progress: new Progress({ columns: 80, isTTY: false, colour: false, write: () => undefined }),
    argv: [],
  }).finally(() => rmSync(out, { recursive: true, force: true }));
  return report!.cases;
}

export async function tryOnClient({ id, requirement, killedBy, axis }: Mutant): Promise<Kill> {
  const cases = await resultsOf(`builtin:mutant/${id}`, axis ? `${killedBy}[${axis}]` : killedBy);
  const failed = cases.find(({ checks }) =>
    checks.some(({ req, verdict }) => req === requirement && (verdict === 'fail' || verdict === 'warn')),
  );
  const kitBugs = cases
    .filter(({ verdict }) => verdict === 'kit-fault')
    .map(({ caseId, reason }) => `${caseId}: ${reason}`);
  if (!failed) return { killers: [], killed: false, kitBugs };

  const control = await resultsOf(unchangedClient, caseName(failed.caseId, failed.axes));
  const [failedControl] = control.filter(({ verdict }) => verdict !== 'pass').map(lineOf);
  return { killers: [killedBy], killed: failedControl === undefined, failedControl, kitBugs };
}
