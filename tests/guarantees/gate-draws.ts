/** Draws the defects, delays, selections and flags on which gate-laws.ts tries its laws. */

import { chanceOf } from '../../conformance/driver/chance.ts';
import { asList } from '../../conformance/driver/client/destinations.ts';
import type { Sent } from '../../conformance/driver/security/refusals.ts';
import { limitationNamed } from '../../conformance/mutants/messages/catalogue.ts';
import { type Limitation, withRows } from '../../conformance/mutants/messages/limitation.ts';
import type { Tree } from '../../conformance/wire/tree.ts';
import { errorCodes } from '../../spec/protocol/errors.ts';
import { type SwitchableBug, switchableBugs } from './switchable-bugs.ts';

export interface Defect {
  readonly name: string;
  /** The cases that may show it. */
  readonly cases: readonly string[];
  /** Returns the bug for one run, because it may count requests. */
  make(): Omit<SwitchableBug, 'name' | 'cases'>;
  readonly changesApis?: boolean;
  /** Many tests see it, and it ends none. */
  readonly isPassive?: boolean;
  /** It hits the first requests of a run, and so hits other tests if the run is divided. */
  readonly isAtStart?: boolean;
}

export interface GateDraw {
  readonly first: Defect;
  readonly second: Defect;
  /** The two defects violate one requirement in different ways. */
  readonly areSiblings: boolean;
  readonly delay: Defect;
  readonly select: readonly string[];
  readonly strict: boolean;
  readonly hasBaseline: boolean;
  readonly shards: number;
  /** A run that is continued ends after so many requests, or else at its end. */
  readonly requests: number | undefined;
}

const writing = ['produce/read-your-write', 'fetch/limits'];
const lookingUp = ['offsets/by-time'];
const committing = ['committed-offsets/last-commit'];

const named = (name: string, cases: readonly string[], more: Partial<Defect> = {}): Defect => ({
  name,
  cases,
  make: () => ({ limitations: [limitationNamed(name)!] }),
  ...more,
});

/** Answers each lookup by time with an offset that is wrong by so much. */
export const shiftedLookups = (by: bigint): Limitation => ({
  apis: ['ListOffsets'],
  response: (body) =>
    withRows(body, 'topics.partitions', (row) =>
      Number(row.timestamp) >= 0 && (row.offset as bigint) + by >= 0n
        ? { ...row, offset: (row.offset as bigint) + by }
        : row,
    ),
});

/** Refuses new topics with this error, in all requests or only in the first ones of a run. */
export function refusingTopics(error: keyof typeof errorCodes, requests = Infinity): Defect {
  const make = (): ReturnType<Defect['make']> => {
    let refused = 0;
    const answer = ({ body }: Sent): Tree | undefined =>
      !body.validateOnly && refused++ < requests
        ? { topics: asList(body.topics).map(({ name }) => ({ name: name!, errorCode: errorCodes[error] })) }
        : undefined;
    return { limitations: [{ apis: ['CreateTopics'], answer }] };
  };
  return { name: `${error} for ${requests} topics`, cases: writing, make, isAtStart: requests < Infinity };
}

/** Each pair has the same requirement or outcome in the same tests. */
const siblings: readonly (readonly [Defect, Defect])[] = [
  [
    { name: 'lookups-too-early', cases: lookingUp, make: () => ({ limitations: [shiftedLookups(-1n)] }) },
    // With a shift of 1, the two defects together would be a correct broker.
    { name: 'lookups-skip-records', cases: lookingUp, make: () => ({ limitations: [shiftedLookups(2n)] }) },
  ],
  [
    { name: 'loses-disk-at-a-kill', cases: writing, make: () => ({ losesDiskAfter: 'kill' }) },
    { name: 'loses-disk-at-a-clean-stop', cases: writing, make: () => ({ losesDiskAfter: 'clean' }) },
  ],
  [named('rejects:OffsetCommit:UNKNOWN_SERVER_ERROR', committing), named('closes:OffsetFetch:0', committing)],
  [refusingTopics('INVALID_PARTITIONS'), refusingTopics('UNKNOWN_SERVER_ERROR')],
  [refusingTopics('REQUEST_TIMED_OUT'), named('fault:silent-create-topics', writing)],
];

const passive: readonly Defect[] = [
  named('wrong:Metadata.brokers.host:empty', ['metadata/agrees-with-itself'], { isPassive: true }),
  named('wrong:Fetch.responses.partitions.lastStableOffset:minus-one', ['fetch/ends-agree'], {
    isPassive: true,
  }),
  named('fault:zero-append-time', writing, { isPassive: true }),
];

/** These leave tests undecided or skipped, or stop them in their setup. */
const obstructing: readonly Defect[] = [
  named('fault:no-lookup-by-time', ['offsets/nothing-that-late']),
  named('fault:silent-create-topics', writing),
  named('refuses:retention.ms', ['retention/delete-records-refused']),
  named('max:DeleteRecords:1', ['retention/delete-records-refused'], { changesApis: true }),
  refusingTopics('INVALID_PARTITIONS', 2),
];

const kinds: readonly (readonly Defect[])[] = [
  ...switchableBugs.map((bugs) =>
    bugs.map((bug) => ({ ...bug, make: () => bug, changesApis: bug.name.startsWith('hides:') })),
  ),
  siblings.flat(),
  passive,
  obstructing,
];

const ofCases = kinds.flat().flatMap((defect) => defect.cases.map((id) => ({ id, defect })));

/** The cases that may show several defects, each with those. */
const sharedCases = [...Map.groupBy(ofCases, ({ id }) => id)]
  .map(
    ([id, own]) => [id, own.filter(({ defect }) => !defect.changesApis).map(({ defect }) => defect)] as const,
  )
  .filter(([, defects]) => defects.length > 1);

/** Returns the draw with this number. */
export function gateDraw(number: number): GateDraw {
  const draw = chanceOf(number, 'gate');
  const oneOf = <Item>(items: readonly Item[]): Item => items[draw(items.length)]!;

  const ofOneTest = (): Defect[] => {
    const [id, all] = oneOf(sharedCases);
    const first = oneOf(all);
    return [first, oneOf(all.filter((each) => each !== first))].map((each) => ({ ...each, cases: [id] }));
  };
  const anyTwo = (): Defect[] => {
    const first = oneOf(oneOf(kinds));
    return [first, oneOf(oneOf(kinds).filter((each) => each !== first))];
  };
  // Two defects that never meet in a test would seldom break a law.
  const ways = [() => oneOf(siblings), ofOneTest, () => [oneOf(obstructing), oneOf(passive)], anyTwo];
  const way = draw(ways.length);
  const pair = ways[way]!();
  const [one, other] = draw(2) === 0 ? pair : pair.toReversed();

  const delay = oneOf([
    { latencyMs: 1 + draw(200) },
    { stall: { request: draw(60), ms: 1_000 * (1 + draw(40)) } },
  ]);
  return {
    first: one!,
    second: other!,
    areSiblings: way === 0,
    delay: { name: `the delay ${JSON.stringify(delay)}`, cases: [], make: () => delay },
    select: [...new Set([oneOf(one!.cases), oneOf(other!.cases), 'metadata/agrees-with-itself'])],
    strict: draw(2) === 0,
    hasBaseline: draw(3) > 0,
    shards: 2 + draw(2),
    requests: draw(3) === 0 ? undefined : 10 + draw(120),
  };
}
