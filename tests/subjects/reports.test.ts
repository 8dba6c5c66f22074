/**
 * Goal: what a run writes can be read by others. Method: a real run on a wrong broker of our own; every line
 * and the whole report against the published schemas, the footer's digest against the bytes, the page for
 * what it must hold and must not reach for.
 */
import { createHash } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Ajv2020 } from 'ajv/dist/2020.js';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { selfTestAdapter } from '../../adapters/reference/limited-adapter.ts';
import type { Report } from '../../conformance/judging/report.ts';
import { formats } from '../../conformance/reports/formats/formats.ts';
import { renderHtml } from '../../conformance/reports/html/html.ts';
import { ReportFolder } from '../../conformance/reports/report-folder.ts';
import { challengesTo } from '../../conformance/runner/challenges.ts';
import { evidenceOf } from '../../conformance/runner/execution/evidence.ts';
import { brokerFacts, headerOf } from '../../conformance/runner/execution/header.ts';
import { runCases } from '../../conformance/runner/scheduling/run.ts';
import { loadSuite } from '../../conformance/runner/suite.ts';
import { summarise } from '../../conformance/runner/summary.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';
import challengeSchema from '../../spec/schemas/challenge.schema.json' with { type: 'json' };
import eventSchema from '../../spec/schemas/event.schema.json' with { type: 'json' };
import resultSchema from '../../spec/schemas/result.schema.json' with { type: 'json' };

const ajv = new Ajv2020({ strict: true, strictRequired: false }).addSchema([resultSchema, challengeSchema]);
const claims = { profiles: ['protocol'] as const, release: newestRelease };
let path: string;
let report: Report;
let html: string;

beforeAll(async () => {
  path = mkdtempSync(join(tmpdir(), 'ktck-reports-'));
  const folder = new ReportFolder(path);
  const suite = await loadSuite();
  const cases = suite.filter(
    ({ id, checks }) => id === 'protocol/answers-in-order' || checks.includes('WIRE-001'),
  );
  const invocation = { argv: ['run'], seed: 1, jobs: 1, select: [], skip: [], timeoutScale: 1 };
  const { results, leftovers } = await runCases({
    subject: await selfTestAdapter.open('builtin:self/out-of-order', { seed: 1 }),
    cases,
    select: [],
    claims,
    allowCrash: false,
    jobs: 1,
    seed: 1,
    timeoutScale: 1,
    failFast: false,
    listener: {
      opened: (session, rtt) =>
        folder.header(
          headerOf(brokerFacts(session, rtt), suite, claims, invocation, { version: '0.0.0', commit: 'x' }),
        ),
      started: () => undefined,
      judged: (result) => folder.case(result),
      note: () => undefined,
      keepEvidence: ({ executed, judgement }) => evidenceOf(executed, judgement, folder, false),
    },
  });
  report = folder.finish(summarise(results, leftovers, false), undefined)!;
  html = renderHtml(report, folder.frames);
});
afterAll(() => rmSync(path, { recursive: true, force: true }));

const stream = (): string => readFileSync(join(path, 'events.ndjson'), 'utf8');

test('events are valid, begin with the header and end with the footer', () => {
  const valid = ajv.compile(eventSchema);
  const events = stream()
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line) as { event: string });
  for (const event of events) expect([valid(event), valid.errors]).toEqual([true, null]);
  expect([events[0]!.event, events.at(-2)!.event, events.at(-1)!.event]).toEqual([
    'header',
    'summary',
    'footer',
  ]);
  expect(report.footer.eventCount).toBe(events.length);
});

test('the report matches its schema', () => {
  const valid = ajv.getSchema(resultSchema.$id)!;
  const written: unknown = JSON.parse(readFileSync(join(path, 'report.json'), 'utf8'));
  expect([valid(written), valid.errors]).toEqual([true, null]);
});

test('the footer contains the digest of all previous bytes', () => {
  const text = stream().trimEnd();
  const before = text.slice(0, text.lastIndexOf('\n') + 1);
  expect(report.footer.digest).toBe(createHash('sha256').update(before).digest('hex'));
});

test('the HTML report needs no other file and shows the evidence', () => {
  expect(html).not.toMatch(/<(?:link|img|iframe)|src=|@import|url\(/);
  expect(html).toContain('data-route="/requirements/WIRE-001"');
  expect(html).toContain('data-route="/cases/protocol/answers-in-order"');
  expect(html).toContain('class="hex"');
  expect(html).toContain('npm run ktck -- run builtin:self/out-of-order --select');
  expect(html).toContain('--out .ktck/repeat');
});

test('the HTML report shows control characters as escapes', () => {
  const cases = report.cases.map((result) => ({ ...result, reason: 'a\0\u001b\u202e\rb' }));
  const text = renderHtml({ ...report, cases }, new Map());
  expect(text).toContain('a\\u0000\\u001b\\u202e\\u000db');
  expect(text).not.toMatch(/[^\P{Cc}\n\t]|\u202e/u);
});

test('a challenge stands beside the failure, and its evidence with the requirement', () => {
  const failed = report.cases.find(({ verdict, checks }) => verdict === 'fail' && checks.length > 0)!;
  const challenge = {
    id: 'CHA-001',
    requirement: failed.checks.find(({ verdict }) => verdict === 'fail')!.req,
    filed: '2026-01-31',
    subject: 'my-broker 1',
    grounds: 'Clients accept this order.',
    evidence: [{ shows: 'the order that clients accept', source: 'KIP-1' }],
  };
  expect(challengesTo(report.cases, [challenge])).toEqual([challenge]);
  expect(challengesTo(report.cases, [{ ...challenge, cases: ['protocol/other'] }])).toEqual([]);
  const disputed = { ...report, summary: { ...report.summary, challenges: [challenge] } };
  const text = renderHtml(disputed, new Map());
  expect(text.split('Dispute CHA-001 (open): Clients accept this order.').length).toBeGreaterThan(2);
  expect(text).toContain('the order that clients accept: KIP-1');
  expect(formats.junit(disputed)).toContain('Dispute CHA-001 (open)');
});
