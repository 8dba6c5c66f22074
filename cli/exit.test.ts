import { expect, test } from 'vitest';
import { exitCodeOfError, sentenceOf } from './exit.ts';

test.each([
  ['ENOSPC', 64, 'Make room'],
  ['EDQUOT', 64, 'Make room'],
  ['EBADF', 70, 'A bug in ktck'],
])('a write that fails with %s ends with %i', (code, exitCode, words) => {
  const error = Object.assign(new Error(`${code}: write`), { code });
  expect(exitCodeOfError(error)).toBe(exitCode);
  expect(sentenceOf(error)).toContain(words);
});
