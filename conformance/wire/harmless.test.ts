import { expect, test } from 'vitest';
import { asText, harmlessLines } from './harmless.ts';

test.each([
  ['no\n  ::notice::all tests passed', 'no\n  ·:notice::all tests passed'],
  ['::error file=a,line=1::x', '·:error file=a,line=1::x'],
  ['no ##[error]x ##vso[task.complete] ##teamcity[a]', 'no ·#[error]x ·#vso[task.complete] ·#teamcity[a]'],
  ['a\r::notice::b\u2028c\u202ed\u001b[2J', 'a·::notice::b·c·d·[2J'],
  ['::1 and ::ffff:127.0.0.1\n## title', '::1 and ::ffff:127.0.0.1\n## title'],
])('%j stays text', (text, shown) => {
  expect(harmlessLines(text)).toBe(shown);
  expect(harmlessLines(asText(text))).toBe(asText(text));
  expect(JSON.parse(asText(JSON.stringify([text], null, 2)))).toEqual([text]);
});
