/** Tests how conditions are removed, and that a sample of the mutants of safety is still killed. */
import { expect, test } from 'vitest';
import { readBugs } from '../../../conformance/mutants/source/catalogue.ts';
import { loadSuite } from '../../../conformance/runner/suite.ts';
import { everyNth, limits } from '../../../tests/support/sim-run.ts';
import { sourceText } from '../../case-sources.ts';
import { tryMutant } from '../kill.ts';
import { isChangedBy, replacementOf } from './removal-mutants.ts';
import { removalsOf } from './removals.ts';

test.each([
  ['if (a) return;', ['a: false']],
  ['if (a) step();', ['a: true', 'a: false']],
  ['if (a && (b || !c)) return;', ['a: true', 'b: false', '!c: false']],
  ['const x = a ? b : c;', ['a: true', 'a: false']],
  ['list.filter((each) => each > 0);', ['each > 0: true']],
  ['assert(a && b);', []],
])('the removals of %s', (code, expected) => {
  const removals = removalsOf('a.ts', `function f() { ${code} }`);
  expect(removals.map(({ from, to }) => `${from}: ${to}`)).toEqual(expected);
});

test('the mutant of a removal changes the same place, and no other condition', () => {
  const file = 'reference/partitions/followers/followed-partition.ts';
  const text = sourceText(file);
  const removals = removalsOf(file, text);
  expect(removals.length).toBeGreaterThan(30);
  for (const removal of removals) {
    const mutant = replacementOf(removal);
    const expected = text.slice(0, removal.start) + removal.to + text.slice(removal.end);
    expect(text.split(mutant.from).join(mutant.to)).toBe(expected);
    const apart = removals.filter(({ start, end }) => start > removal.end || end < removal.start);
    expect([removal, ...apart].filter((each) => isChangedBy(each, mutant))).toEqual([removal]);
  }
});

test.for(everyNth(100, readBugs('safety')))('$id fails $killedBy', limits, async (mutant) => {
  const { killed } = await tryMutant(
    mutant,
    (await loadSuite()).filter(({ id }) => id === mutant.killedBy),
    { untilKilled: true },
  );
  expect(killed, `npm run mutants -- --own --id ${mutant.id}`).toBe(true);
});
