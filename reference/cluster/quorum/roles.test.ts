/** Goal: the table of roles is that of the chapter. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { ROLE_TRANSITIONS } from './roles.ts';

const chapter = readFileSync(new URL('../../../spec/text/34-quorum.md', import.meta.url), 'utf8');

test('QUO-002: the roles of the reference follow each other as the chapter says', () => {
  const section = chapter.split('### Roles\n')[1]!.split('\n###')[0]!;
  const rows = section.split('\n').map((line) => line.split('|').map((cell) => cell.trim()));
  const shown = rows
    .filter(([, role = '']) => role in ROLE_TRANSITIONS)
    .map(([, role, , events]) => [
      role,
      Object.fromEntries(events!.split('; ').map((event) => event.split(': '))),
    ]);
  expect(Object.fromEntries(shown)).toEqual(ROLE_TRANSITIONS);
});
