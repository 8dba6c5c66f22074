/**
 * Writes a report as CTRF, a JSON format for test results. `crash` and `timeout` are `failed` like a violated
 * MUST, and an undecided test is `other`. `rawStatus` is the verdict of ktck.
 *
 * Source  version 0.0.0 of the format's JSON schema
 */

import type { Report } from '../../judging/report.ts';
import type { Verdict } from '../../judging/result.ts';
import { jsonDocument } from './markup.ts';
import { type TestRow, testRowsOf } from './test-rows.ts';

type Status = 'passed' | 'failed' | 'skipped' | 'pending' | 'other';

const failed: readonly Verdict[] = ['fail', 'crash', 'timeout'];

const statusOf = ({ outcome, verdict }: TestRow): Status => {
  if (outcome === 'passed' || outcome === 'skipped') return outcome;
  return failed.includes(verdict) ? 'failed' : 'other';
};

export function renderCtrf(report: Report): string {
  const { header, footer } = report;
  const rows = testRowsOf(report);
  const count = (status: Status): number => rows.filter((row) => statusOf(row) === status).length;
  return jsonDocument({
    reportFormat: 'CTRF',
    specVersion: '0.0.0',
    generatedBy: 'ktck',
    timestamp: footer.finishedAt,
    results: {
      tool: { name: 'ktck', version: header.tool.version },
      summary: {
        tests: rows.length,
        passed: count('passed'),
        failed: count('failed'),
        skipped: count('skipped'),
        pending: 0,
        other: count('other'),
        start: Date.parse(header.startedAt),
        stop: Date.parse(footer.finishedAt),
      },
      environment: { appName: header.subject.name, appVersion: header.subject.version },
      tests: rows.map(testOf),
    },
  });
}

function testOf(row: TestRow): object {
  const { name, mechanism, verdict, durationMs, requirements, message, details } = row;
  return {
    name,
    status: statusOf(row),
    rawStatus: verdict,
    duration: durationMs,
    suite: [mechanism],
    ...(requirements.length === 0 ? {} : { tags: requirements }),
    ...(message === undefined ? {} : { message }),
    ...(details.length === 0 ? {} : { trace: details.join('\n') }),
  };
}
