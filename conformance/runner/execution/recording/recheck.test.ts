/**
 * Goal    a stored record gives the verdict of today's case, and no verdict where the record does not
 *         suffice.
 * Method  a case runs on a small broker; then it is judged again from its record with another expectation,
 *         another request, or a damaged record.
 */
import { globSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { gzipSync } from 'node:zlib';
import { beforeAll, expect, test } from 'vitest';
import { type CaseDefinition, defineCase } from '../../../case.ts';
import { digest } from '../../../driver/chance.ts';
import type { Header } from '../../../judging/report.ts';
import type { CaseResult } from '../../../judging/result.ts';
import { recordingEvidence } from '../../../reports/evidence-recording.ts';
import { crashingSubject } from '../../testing/crashing.ts';
import { runWithDefaults } from '../../testing/scheduled-cases.ts';
import { recheck } from './recheck.ts';

const frames = new Map<string, Uint8Array>();
const store = (bytes: Uint8Array) => {
  const sha256 = digest(bytes);
  frames.set(sha256, bytes);
  return { path: sha256, sha256 };
};
const claims = { profiles: ['protocol'] as const, release: '4.3.1' };
const header = {
  subject: { name: 'x', version: '1', address: 'x', claims },
  invocation: { seed: 1 },
} as unknown as Header;

/** Two requests at the same time, of which the answer to the second may come first. */
const asks = (version: number, wanted: string): CaseDefinition =>
  defineCase({
    id: 'metadata/asks',
    why: 'for this test',
    checks: ['META-001'],
    axes: { b: [1], a: ['x'] },
    run: async ({ client, expect: checked, topicName }) => {
      const name = topicName();
      const ask = async () =>
        (await client.connect()).tryRequest('Metadata', version, { topics: [{ name, topicId: noId }] });
      const replies = await Promise.all([ask(), ask()]);
      for (const { kind } of replies) checked('META-001', kind, 'the reply').equals(wanted as never);
    },
  });
const noId = 'A'.repeat(22);
let result: CaseResult;

beforeAll(async () => {
  const { results } = await runWithDefaults(crashingSubject({ canRestart: true }), [asks(12, 'answer')], {
    claims,
    jobs: 1,
    listener: { keepEvidence: (judged) => recordingEvidence(judged, { store }, true) },
  });
  // As a report has it: with sorted axes.
  result = { ...results[0]!, axes: { a: 'x', b: 1 } };
});

const again = async (definition: CaseDefinition | undefined, more: Partial<CaseResult> = {}) =>
  await recheck({ result: { ...result, ...more }, header, frames }, definition, { store });

test('gives the same verdict for the same case', async () => {
  expect(result.verdict).toBe('pass');
  expect(await again(asks(12, 'answer'))).toMatchObject({ verdict: 'pass', durationMs: result.durationMs });
});

test('gives the verdict of a case whose expectation has changed', async () => {
  const judged = await again(asks(12, 'closed'));
  expect(judged.verdict).toBe('fail');
  expect(judged.checks.filter(({ req }) => req === 'META-001')).toHaveLength(2);
});

test('cases take time and random numbers only from their context, so that a record decides everything', () => {
  const home = new URL('../../../', import.meta.url);
  const own = /\b(?:Date\.now|new Date\(\)|Math\.random|random(?:Bytes|UUID)|setTimeout|performance\.now)/;
  // The cases of libraries are not recorded.
  const files = globSync('{suites,properties}/**/*.ts', {
    cwd: fileURLToPath(home),
    exclude: ['properties/library', 'properties/compare'],
  });
  const found = files.filter((file) => own.test(readFileSync(new URL(file, home), 'utf8')));
  expect([files.length > 400, found]).toEqual([true, []]);
});

test('says why there is no verdict', async () => {
  expect(await again(asks(11, 'answer'))).toBe('the case now sends something else');
  expect(await again(undefined)).toBe('this version of ktck has no such case');
  expect(await again(asks(12, 'answer'), { evidence: [] })).toBe('the report has no record of them');
  const evidence = [{ ...result.evidence[0]!, path: 'gone' }];
  expect(await again(asks(12, 'answer'), { evidence })).toBe('a file of the evidence is missing');
  for (const bytes of [gzipSync('{"nodes":'), Uint8Array.of(1, 2, 3)]) {
    frames.set('damaged', bytes);
    const damaged = [{ ...result.evidence[0]!, path: 'damaged' }];
    expect(await again(asks(12, 'answer'), { evidence: damaged })).toBe('the record cannot be read');
  }
});
