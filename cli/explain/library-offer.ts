/**
 * Says which operations the adapter of a library offers and lacks, and which one to add next. The operations
 * are grouped by the mechanism of Kafka that they belong to.
 */

import { asTyped } from '../../conformance/driver/as-typed.ts';
import { libraryMechanisms, operationsOf } from '../../conformance/driver/library/mechanisms.ts';

type Row = readonly [name: string, text: string];

/** Makes one row for each text, of which only the first has the name. */
const namedRows = (name: string, texts: readonly string[], ifNone: string): Row[] =>
  (texts.length > 0 ? texts : [ifNone]).map((text, at) => [at === 0 ? name : '', text]);

/**
 * Returns the rows for `ktck doctor`. The next operation continues a mechanism that the library has begun.
 */
export function offerRows(offered: ReadonlySet<string>): Row[] {
  const all = libraryMechanisms.map((mechanism) => ({
    title: mechanism.title,
    offers: operationsOf(mechanism).filter((name) => offered.has(name)),
    lacks: operationsOf(mechanism).filter((name) => !offered.has(name)),
  }));
  const textsOf = (kind: 'offers' | 'lacks'): string[] =>
    all.filter((each) => each[kind].length > 0).map((each) => `${each.title}: ${each[kind].join(', ')}`);

  const begun = all.filter(({ offers }) => offers.length > 0);
  const following = all.slice(Math.max(0, all.indexOf(begun[0]!)));
  const [next] = [...begun, ...following, ...all].flatMap(({ lacks }) => lacks);
  return [
    ...namedRows('offers', textsOf('offers'), 'no operation that ktck knows'),
    ...namedRows('lacks', textsOf('lacks'), 'nothing'),
    ...(next ? [['add next', `${next} (${asTyped(`ktck explain ${next}`)})`] as const] : []),
  ];
}
