/** Formats a comparison with a baseline or an earlier report: its counts, and one line for each change. */

import { type RequirementId, requirements } from '../../../spec/requirements/index.ts';
import { isOutcome, outcomes } from '../../judging/problem.ts';
import type { CaseResult } from '../../judging/result.ts';
import { nameOf } from '../../judging/result.ts';
import { type Change, type State, worstState } from '../../judging/verdict/comparison.ts';
import { harmless } from '../../wire/harmless.ts';
import { someOf } from '../phrases.ts';

const shownOrder: readonly State[] = ['fixed', 'still failing', 'newly failing', 'not tested'];
const shownIds = 10;
const shownReasons = 10;

/** The change for a test that has no verdict now, or has only seen a wrong answer. */
export function undecidedTest(id: string, result: CaseResult, why = result.reason ?? result.verdict): Change {
  return { id, test: nameOf(result), state: 'not tested', cause: 'not checked', why };
}

/** The change for a test that ran before, and is skipped now. */
export const skippedTest = (result: CaseResult): Change => undecidedTest('skipped', result);

/** Returns the title of a requirement or an outcome. */
export const titleOf = (id: string): string =>
  isOutcome(id) ? outcomes[id] : (requirements[id as RequirementId]?.title ?? '');

/** Formats the counts of the four states. */
export const countsText = (all: readonly { readonly state: State }[]): string =>
  shownOrder.map((state) => `${all.filter((each) => each.state === state).length} ${state}`).join(', ');

/** The changes of one requirement or outcome, with the state that stands for them. */
interface Summed {
  readonly id: string;
  readonly state: State;
  readonly changes: readonly Change[];
}

/** Sums the changes up by requirement. A test that did not run, or passed too seldom, does not hide a fix. */
export function byRequirement(all: readonly Change[]): Summed[] {
  return [...Map.groupBy(all, ({ id }) => id)]
    .sort(([a], [b]) => a.localeCompare(b, 'en'))
    .map(([id, changes]) => {
      const telling = changes.filter(({ cause }) => cause === undefined || cause === 'not checked');
      return { id, changes, state: worstState(telling) };
    });
}

/** Lists the tests in which a requirement has this state. */
const testsOf = ({ changes }: Summed, state: State): string =>
  someOf(
    changes.flatMap((each) => (each.state === state ? each.test : [])),
    2,
  );

/**
 * Formats the comparison. `path` names the baseline or the earlier report. With `listsFailing` it also names
 * what has not changed.
 */
export function changesText(changes: readonly Change[], path: string, listsFailing = false): string {
  const all = byRequirement(changes);
  const having = (state: State): Summed[] => all.filter((each) => each.state === state);
  const inFull = (each: Summed): string => `${each.id} ${titleOf(each.id)} (${testsOf(each, each.state)})`;
  const partlyFixed = (each: Summed): string[] =>
    testsOf(each, 'fixed') ? [`${each.id}, but it is fixed in ${testsOf(each, 'fixed')}`] : [];

  const failing = listsFailing ? having('still failing').map(({ id }) => id) : [];
  const texts: Record<State, string[]> = {
    fixed: having('fixed').map(inFull),
    'still failing': [failing.join(', ') || [], having('still failing').flatMap(partlyFixed)].flat(),
    'newly failing': having('newly failing').map(inFull),
    'not tested': [...reasonsOf(all), ...having('not tested').flatMap(partlyFixed)],
  };
  const lines = shownOrder.flatMap((state) => texts[state].map((text) => `  ${state.padEnd(13)}  ${text}`));
  return `${[`Compared with ${path}: ${countsText(all)}`, ...lines].map(harmless).join('\n')}\n`;
}

/** Returns one text for each reason why something is not tested. An outcome is named by its tests. */
function reasonsOf(all: readonly Summed[]): string[] {
  const open = all.flatMap(({ id, state, changes }) =>
    changes.filter(({ cause }) =>
      state === 'not tested' ? cause : cause === 'not checked' && !(id in requirements),
    ),
  );
  const texts = [...Map.groupBy(open, ({ why }) => why)].map(([why, own]) => {
    const tests = someOf([...new Set(own.map(({ test }) => test))], 2);
    const ids = [...new Set(own.flatMap(({ id }) => (id in requirements ? id : [])))];
    return `${ids[0] ? `${someOf(ids, shownIds)} (${tests})` : tests}: ${why}`;
  });
  const rest = texts.length - shownReasons;
  return [...texts.slice(0, shownReasons), ...(rest > 0 ? [`… and ${rest} more reasons`] : [])];
}
