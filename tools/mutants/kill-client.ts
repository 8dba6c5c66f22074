/**
 * Runs its own case on a mutant of the example client. That takes real time, because a client is a process.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runSubject } from '../../cli/run/run-subject.ts';
import type { Mutant } from '../../conformance/mutants/source/format.ts';
import { Progress } from '../../conformance/reports/terminal.ts';
import type { Kill } from './kill-result.ts';

export const isOfClient = ({ killedBy }: Mutant): boolean => killedBy.startsWith('clients/');

export async function tryOnClient({ id, requirement, killedBy, axis }: Mutant): Promise<Kill> {
  const out = mkdtempSync(join(tmpdir(), 'ktck-mutant-'));
  const { report } = await runSubject({
    address: `builtin:mutant/${id}`,
    selection: { select: [axis ? `${killedBy}[${axis}]` : killedBy], skip: [], reqs: [], levels: [] },
    out,
    progress: new Progress({ columns: 80, isTTY: false, colour: false, write: () => undefined }),
    argv: [],
  }).finally(() => rmSync(out, { recursive: true, force: true }));
  const { cases } = report!;
  const killed = cases.some(({ checks }) =>
    checks.some(({ req, verdict }) => req === requirement && (verdict === 'fail' || verdict === 'warn')),
  );
  const kitFaults = cases
    .filter(({ verdict }) => verdict === 'kit-fault')
    .map(({ caseId, reason }) => `${caseId}: ${reason}`);
  return { killers: killed ? [killedBy] : [], killed, kitFaults };
}
