/**
 * Goal    other tools read every format: no result is lost, and a text of the subject stays text.
 * Method  a report with every verdict and with texts that each format could misread, rendered by ktck and
 *         parsed by libxml2, ctrf, tap-parser, prove and marked.
 */

import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parse as parseCtrf, validate as validateCtrf } from 'ctrf';
import { XmlDocument, type XmlElement, XsdValidator } from 'libxml2-wasm';
import { marked, type Token } from 'marked';
import { Parser } from 'tap-parser';
import { describe, expect, test } from 'vitest';
import type { Report } from '../../judging/report.ts';
import { type CaseResult, type Verdict, verdicts } from '../../judging/result.ts';
import { summarise } from '../../runner/summary.ts';
import { withBaseline } from '../../runner/testing/made-results.ts';
import { formats } from './formats.ts';

const texts = [
  'plain',
  ']]> </failure> <b>&amp; "quoted" \'single\'',
  '# SKIP not a directive \\# SKIP',
  '@somebody `code` ``more`` | cell | <img src=x> [a](b)',
  'two\nlines\r\n  ...\n---\nok 1',
  'controls \u0000\u0007\u001b[31m\u007f\u0085\u2028 and half \ud800 a character',
  '日本 𝄞 \ufeff\uffff',
  '` ',
];

function resultOf(verdict: Verdict, text: string, number: number): CaseResult {
  const isChecked = verdict === 'fail' || verdict === 'warn' || verdict === 'pass';
  const check = { checkId: 'c', req: 'PRD-002', verdict, diag: 'equals', message: text, specUrl: '' };
  return {
    caseId: `produce/${verdict}-${number}`,
    caseDigest: '',
    reqs: ['PRD-002'],
    level: 'MUST',
    surface: 'wire',
    axes: { version: 9 },
    verdict,
    attempt: 1,
    startedAt: 0,
    durationMs: 1234,
    checks: isChecked ? [check] : [],
    vacuity: { need: {}, got: {} },
    evidence: [],
    repro: { command: `ktck run x --select 'produce/${verdict}-${number}'`, env: {} },
    ...(isChecked ? {} : { reason: text }),
  };
}

function reportOf(cases: readonly CaseResult[], change: { strict?: boolean; argv?: string[] } = {}): Report {
  return {
    header: {
      startedAt: '2026-01-02T03:04:05.678Z',
      tool: { name: 'ktck', version: '0.1.0', commit: '', node: '' },
      subject: {
        name: 'a <broker> `x`',
        version: '1.0',
        kind: 'attached',
        identity: { apiVersions: {} },
        address: 'tcp:127.0.0.1:9092',
        claims: { profiles: ['protocol'], release: '4.3.1', capabilities: [] },
      },
      invocation: { argv: change.argv ?? ['run', 'x'] },
    },
    cases,
    summary: summarise(cases, [], change.strict ?? false),
    footer: { complete: true, finishedAt: '2026-01-02T03:05:05.678Z' },
  } as unknown as Report;
}

const cases = texts.flatMap((text, i) => verdicts.map((verdict) => resultOf(verdict, text, i)));
const report = reportOf(cases);
const named = (verdict: Verdict, i: number): string => `produce/${verdict}-${i}[version=9]`;
const withText = (verdict: Verdict, text: string): string =>
  verdict === 'fail' || verdict === 'warn' ? `PRD-002: ${text}` : text;
const each = texts.flatMap((text, i) => verdicts.map((verdict) => ({ verdict, text, i })));

describe('junit', () => {
  const document = XmlDocument.fromString(formats.junit(report));
  const schema = readFileSync(new URL('../../../spec/schemas/junit.xsd', import.meta.url), 'utf8');
  const validator = XsdValidator.fromDoc(XmlDocument.fromString(schema));

  test('is valid against its schema, which refuses a wrong document', () => {
    validator.validate(document);
    const wrong = XmlDocument.fromString(formats.junit(report).replace(/ failures="\d+"/, ''));
    expect(() => validator.validate(wrong)).toThrow('failures');
  });

  const elements: Partial<Record<Verdict, string>> = {
    fail: 'failure',
    warn: 'system-out',
    inapplicable: 'skipped',
    untestable: 'skipped',
  };

  test.each(each.filter(({ verdict }) => verdict !== 'pass'))('keeps $verdict with $text', (row) => {
    const { verdict, text, i } = row;
    const found = document.get(`//testcase[@name='${named(verdict, i)}']/*`) as XmlElement;
    expect(found.name).toBe(elements[verdict] ?? 'error');
    const kept = withText(verdict, text).replace(
      /[^\t\n\r\u0020-\ud7ff\ue000-\ufffd\u{10000}-\u{10ffff}]/gu,
      '\ufffd',
    );
    expect(`${found.content}\n`.startsWith(`${kept}\n`)).toBe(true);
    if (verdict !== 'warn') expect(found.attr('message')!.value).toBe(kept);
  });

  test('counts failures and errors', () => {
    const total = (name: string): string => document.root.attr(name)!.value;
    expect([total('tests'), total('failures'), total('errors')]).toEqual(['80', '8', '40']);
    expect(document.find('//failure')).toHaveLength(8);
    expect(document.find('//error')).toHaveLength(40);
  });
});

test('ctrf is valid and keeps every result', () => {
  const text = formats.ctrf(report);
  expect(validateCtrf(JSON.parse(text))).toMatchObject({ valid: true });
  const { results } = parseCtrf(text);
  expect(results.summary).toMatchObject({ tests: 80, passed: 16, failed: 24, skipped: 16, other: 24 });
  for (const { verdict, text: said, i } of each) {
    const found = results.tests.find(({ name }) => name === named(verdict, i))!;
    expect(found.rawStatus).toBe(verdict);
    if (verdict !== 'pass')
      expect(found.message).toBe(withText(verdict, said).replace(/\p{Surrogate}/gu, '\ufffd'));
  }
});

test('tap is read in strict mode with the same results', () => {
  const points: {
    ok: boolean;
    name: string;
    skip?: unknown;
    todo?: unknown;
    diag?: Record<string, unknown>;
  }[] = [];
  const parser = new Parser({ strict: true });
  parser.on('assert', (point) => points.push(point));
  const problems: unknown[] = [];
  parser.on('extra', (extra) => problems.push(extra));
  parser.end(formats.tap(report));
  expect([problems, points.length, parser.failures.filter(({ tapError }) => tapError)]).toEqual([[], 80, []]);
  for (const [i, { verdict, text }] of each.entries()) {
    const { ok, skip, todo, diag, name } = points[i]!;
    const isSkipped = verdict === 'inapplicable' || verdict === 'untestable';
    expect([name, ok, skip !== undefined && skip !== false, todo ?? false]).toEqual([
      named(verdict, Math.floor(i / verdicts.length)),
      isSkipped || verdict === 'pass' || verdict === 'warn',
      isSkipped,
      false,
    ]);
    if (verdict === 'crash') expect(diag!.details).toEqual([expect.stringMatching(/^Rerun: .* run x /)]);
    if (!isSkipped && verdict !== 'pass')
      expect(diag!.message).toBe(withText(verdict, text).replace(/\p{Surrogate}/gu, '\ufffd'));
  }
});

// prove comes with Perl, which npm does not install.
describe.skipIf(spawnSync('prove', ['--version']).status !== 0)('prove', () => {
  function proved(changed: Report): { status: number | null; stdout: string } {
    const folder = mkdtempSync(join(tmpdir(), 'ktck-tap-'));
    writeFileSync(join(folder, 'report.tap'), formats.tap(changed));
    const ran = spawnSync('prove', ['--exec', 'cat', 'report.tap'], { cwd: folder, encoding: 'utf8' });
    rmSync(folder, { recursive: true });
    return ran;
  }

  test('reads every test point', () => {
    const { stdout } = proved(report);
    expect(stdout).toContain('Tests: 80 Failed: 48)');
    expect(stdout).not.toContain('Parse errors');
  });

  test('passes a run with only known failures', () => {
    const known = [...texts, ': a', 'a : : b', 'a:b: c', 'ends with \\', '\0'.repeat(70_000)].map(
      (text, i): CaseResult =>
        withBaseline(
          { schemaVersion: 2, failures: [{ requirement: 'PRD-002', harm: 'any', reason: text }] },
          resultOf('fail', text, i),
        ),
    );
    expect(proved(reportOf([...known, resultOf('pass', '', 1)]))).toMatchObject({ status: 0 });
  });
});

test('markdown shows each failure and keeps text of the subject in code spans', () => {
  const tokens = marked.lexer(formats.markdown(report));
  const seen: Token[] = [];
  marked.walkTokens(tokens, (token) => void seen.push(token));
  const kinds = new Set(seen.map(({ type }) => type));
  expect([...kinds].filter((kind) => ['html', 'link', 'image', 'code'].includes(kind))).toEqual([]);
  const table = seen.find((token) => token.type === 'table')!;
  expect(table.rows.map((row: { text: string }[]) => row[0]!.text)).toContain('Records');
  const spans = seen.filter((token) => token.type === 'codespan').map(({ text }) => text);
  expect(spans).toContain('PRD-002: @somebody `code` ``more`` | cell | <img src=x> [a](b)');
  const items = seen.flatMap((token) => (token.type === 'list_item' ? [token.text as string] : []));
  const isCause = (text: string): boolean => text.includes('- Found: ') || text.includes('more causes');
  const isFailure = (text: string): boolean => /^\*\*[\w ]+\*\* ` produce\/\S+ `: /.test(text);
  expect([items.filter(isCause).length, items.filter(isFailure).length]).toEqual([11, 48]);
});

describe('badge', () => {
  const badge = (changed: Report): unknown => JSON.parse(formats.badge(changed));
  test.each<[string, Verdict, string[], object]>([
    ['passes', 'pass', [], { message: expect.stringMatching(/^1 of \S+ tests$/), color: 'brightgreen' }],
    ['fails', 'fail', [], { message: expect.stringMatching(/^0 of \S+ tests$/), color: 'red' }],
    [
      'tested a part',
      'pass',
      ['--select=x'],
      { message: expect.stringMatching(/^1 of \S+ tests, partial run$/), color: 'lightgrey' },
    ],
  ])('of a run that %s', (_, verdict, argv, expected) => {
    expect(
      badge(reportOf([{ ...resultOf(verdict, 'x', 1), caseId: 'produce/invalid-acks' }], { argv })),
    ).toEqual({
      schemaVersion: 1,
      label: 'Kafka 4.3.1 (protocol)',
      ...expected,
    });
  });
});

test('every format says what a run with a time limit left out, and none calls it a failure', () => {
  const passed = reportOf([resultOf('pass', '', 1)], { argv: ['run', 'x', '--budget', '60s'] });
  const leftOut = { reason: '--budget 60s', cases: ['a/b'], partly: ['a/c'], requirements: ['PRD-001'] };
  const short: Report = { ...passed, summary: { ...passed.summary, leftOut } };
  const text =
    'Skipped for lack of time (--budget 60s): 1 case and parts of 1 case; 1 requirement not checked: PRD-001.';
  expect(formats.tap(short)).toContain(`ok 2 - the run ended in time # SKIP ${text}`);
  expect(formats.markdown(short)).toMatch(
    /--budget 60s.*1 test case, and parts of 1 more, for lack of time/s,
  );
  const junit = XmlDocument.fromString(formats.junit(short));
  expect([
    junit.find('//error').length,
    (junit.get('//skipped') as XmlElement).attr('message')?.value,
  ]).toEqual([0, text]);
  const { summary, tests } = parseCtrf(formats.ctrf(short)).results;
  expect([summary.skipped, summary.other, tests[1]!.message]).toEqual([1, 0, text]);
  expect(formats.badge(short)).toContain('partial run');
});

test('--strict counts a skipped test that has also seen a wrong answer', () => {
  const skipped = withBaseline(
    { schemaVersion: 2, failures: [{ requirement: 'META-017', reason: 'known' }] },
    {
      ...resultOf('untestable', 'no disk', 1),
      gaps: [{ cause: 'undecided', text: 'a wrong host', requirements: ['META-017'] }],
    },
  );
  const { summary } = reportOf([resultOf('pass', '', 2), skipped], { strict: true });
  expect(summary.exitReason).toContain('skipped a MUST (--strict)');
});

test('an undecided run has an error although no case failed', () => {
  const undecided = reportOf([resultOf('untestable', 'no disk', 1)], { strict: true });
  expect(undecided.summary.exitCode).toBe(2);
  const [error] = XmlDocument.fromString(formats.junit(undecided)).find('//error') as XmlElement[];
  expect(error!.attr('message')!.value).toBe(
    'produce/untestable-1[version=9] skipped a MUST (--strict): no disk',
  );
  expect(error!.content).toBe(error!.attr('message')!.value);
  expect(formats.tap(undecided)).toContain('not ok 2 - every selected case was decided');
});
