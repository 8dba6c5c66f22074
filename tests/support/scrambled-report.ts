/** Shows that nothing is decided by the words of a report. */

import { chanceOf, digest } from '../../conformance/driver/chance.ts';
import { emptyBaseline } from '../../conformance/judging/baseline.ts';
import { recognisedBugs } from '../../conformance/judging/verdict/known-bugs.ts';
import { withProblems } from '../../conformance/judging/verdict/problems/problems.ts';
import { changed, linesOf } from '../../conformance/reports/baseline/changed-baseline.ts';
import { type EntrySource, entriesOf } from '../../conformance/reports/entries.ts';
import { summarise } from '../../conformance/runner/summary.ts';

const texts = [
  'path',
  'message',
  'expected',
  'actual',
  'reason',
  'cause',
  'label',
  'field',
  'errorMessage',
  'text',
];
/** Equal texts of these show that two checks are about one exchange, so they stay equal. */
const ofExchanges = ['request', 'response'];
const data = ['difference', 'ending', 'axes'];
/** The cause of a gap is data too, unlike that of a cell in the table of clients. */
const isGapCause = (key: string, owner: object): boolean => key === 'cause' && 'requirements' in owner;

/** The report with random letters in place of every label, reason and shown value. */
export function scrambled<Value>(
  value: Value,
  seed: number,
  draw: (bound: number) => number = chanceOf(seed, 'letters'),
): Value {
  if (Array.isArray(value)) return value.map((each) => scrambled(each, seed, draw)) as Value;
  if (typeof value !== 'object' || value === null) return value;
  const entries = Object.entries(value).map(([key, each]) => {
    if (ofExchanges.includes(key) && typeof each === 'string') return [key, digest(each)];
    if (texts.includes(key) && typeof each === 'string' && !isGapCause(key, value))
      return [key, String.fromCharCode(...Array.from({ length: 20 }, () => 97 + draw(26)))];
    return [key, data.includes(key) ? each : scrambled(each, seed, draw)];
  });
  return Object.fromEntries(entries);
}

/**
 * Order, groups and effects of the entries, known bugs, the baseline, and the summary without and with it.
 */
export function decisionsOf(report: EntrySource): object {
  const { cases: results } = report;
  const baseline = changed(emptyBaseline, { results, exists: () => true, reason: 'known' });
  return {
    entries: entriesOf(report).map((each) => [
      each.requirement,
      each.cases,
      each.followers,
      each.trigger,
      each.consequence,
    ]),
    faults: results.map((result) => recognisedBugs(result, 'apache-kafka@4.3.1').knownFault?.id),
    baseline: linesOf(baseline),
    summaries: [
      results,
      results.map((result) => withProblems(result, { baseline: { content: baseline } })),
    ].map((each) => summarise(each, [], false)),
  };
}
