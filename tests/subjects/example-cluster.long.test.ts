/**
 * Tests that cuts take effect between the processes of examples/cluster. In the simulator no node can go past
 * a proxy.
 */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { leftOutOf } from '../../conformance/judging/attempts.ts';
import type { Report } from '../../conformance/judging/report.ts';
import { loadSuite } from '../../conformance/runner/suite.ts';
import { caseCode } from '../../tools/case-sources.ts';
import { endAll, start } from '../support/children.ts';
import { everyNth } from '../support/sim-run.ts';
import { folderOfFile } from '../support/temporary-folder.ts';

const subject = join(import.meta.dirname, '../../examples/cluster/ktck.subject.yaml');
const out = folderOfFile('ktck-example-');
afterAll(endAll);

const limitMs = 900_000;
const cases = (await loadSuite())
  .filter(
    ({ id, needs }) => needs?.includes('partition') || /\b(links|holdBack|tryCuts)\b/.test(caseCode(id)),
  )
  .map(({ id }) => id);
/** Each kind of link, and each way to use one. */
const inStrictestForm = [
  'guarantees/lost-controllers',
  'isr/follower-that-keeps-up',
  'isr/slow-follower',
  'isr/unanswered-change',
  'replication/alternating-leaders',
  'retention/uncommitted',
];

test('the cases that cut links pass', { timeout: limitMs }, async () => {
  expect(cases.length).toBeGreaterThanOrEqual(20);
  const others = cases.filter((id) => !inStrictestForm.includes(id));
  // The example does not claim Kafka's requests between nodes, so its proxies cannot hold back a single API.
  const sample = everyNth(12, others).filter((id) => !caseCode(id).includes('holdResponses'));
  const selection = [...everyNth(2, inStrictestForm), ...sample].flatMap((id) => ['--select', id]);
  const run = start(['run', '--subject', subject, ...selection, '--out', out], limitMs);
  const { status, stdout, stderr } = await run.ended;
  expect(status, stdout + stderr).toBe(0);
  const report = JSON.parse(readFileSync(join(out, 'report.json'), 'utf8')) as Report;
  const whole = report.cases.filter((each) => each.verdict === 'pass' && leftOutOf(each).length === 0);
  expect(
    whole.map(({ caseId }) => caseId),
    stdout + stderr,
  ).toEqual(expect.arrayContaining(everyNth(2, inStrictestForm)));
  const declined = report.cases.filter(({ verdict, durationMs }) => verdict !== 'pass' && durationMs > 0);
  expect(declined.map(({ caseId, reason }) => `${caseId}: ${reason}`)).toEqual([]);
});
