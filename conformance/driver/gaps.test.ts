import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { Gaps } from './gaps.ts';

test('a gap that is noted twice has the requirements of both', () => {
  const gaps = new Gaps(['PRD-001', 'PRD-002']);
  gaps.note('time', 'a step', ['PRD-007']);
  gaps.note('time', 'a step', 'all');
  expect(gaps.all).toEqual([
    { cause: 'time', text: 'a step', requirements: ['PRD-007', 'PRD-001', 'PRD-002'] },
  ]);
});

test('the kit leaves nothing out without a cause', () => {
  const folder = join(import.meta.dirname, '..');
  const forUsers = ['case.ts', 'runner/execution/case-run.ts', 'testkit/cluster/brokers.ts'];
  const calling = readdirSync(folder, { recursive: true })
    .filter((path) => path.endsWith('.ts') && !path.endsWith('.test.ts') && !forUsers.includes(path))
    // The scheduler has a method of that name, which leaves out whole tests.
    .filter((path) => !path.startsWith('runner/scheduling'))
    .filter((path) => /\bleaveOut[(,}]|\.hasKnownBug\(/.test(readFileSync(join(folder, path), 'utf8')));
  expect(calling, 'use noteGap or avoidsKnownBug').toEqual([]);
});
