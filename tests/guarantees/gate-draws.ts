/** Draws the defects, delays, selections and flags on which gate-laws.ts tries its laws. */

import { chanceOf } from '../../conformance/driver/chance.ts';
import { rowsOf } from '../../conformance/driver/client/destinations.ts';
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
  /** A run that is interrupted ends after so many requests. */
  readonly requests: number;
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
const shiftedLookups = (by: bigint): Limitation => ({
  apis: ['ListOffsets'],
  response: (body) =>
    withRows(body, 'topics.partitions', (row) =>
      Number(row.timestamp) >= 0 && (row.offset as bigint) + by >= 0n
        ? { ...row, offset: (row.offset as bigint) + by }
        : row,
    ),
});

/** Refuses new topics with this error, in all requests or only in the first ones of a run. */
function refusingTopics(error: keyof typeof errorCodes, requests = Infinity): Defect {
  const make = (): ReturnType<Defect['make']> => {
    let refused = 0;
    const answer = ({ body }: Sent): Tree | undefined =>
      refused++ < requests
        ? { topics: rowsOf(body.topics).map(({ name }) => ({ name: name!, errorCode: errorCodes[error] })) }
        : undefined;
    return { limitations: [{ apis: ['CreateTopics'], answer }] };
  };
  return { name: `${error} for ${requests} topics`, cases: writing, make };
}

/** Each pair has the same requirement or outcome in the same tests. */
const siblings: readonly (readonly [Defect, Defect])[] = [
  [
    { name: 'lookups-too-early', cases: lookingUp, make: () => ({ limitations: [shiftedLookups(-1n)] }) },
    { name: 'lookups-skip-records', cases: lookingUp, make: () => ({ limitations: [shiftedLookups(1n)] }) },
  ],
  [
    { name: 'loses-disk-at-a-kill', cases: writing, make: () => ({ losesDiskAfter: 'kill' }) },
    { name: 'loses-disk-at-a-clean-stop', cases: writing, make: () => ({ losesDiskAfter: 'clean' }) },
  ],
  [named('rejects:OffsetCommit:UNKNOWN_SERVER_ERROR', committing), named('closes:OffsetFetch:0', committing)],
  [refusingTopics('INVALID_PARTITIONS'), refusingTopics('UNKNOWN_SERVER_ERROR')],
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
  named('fault:no-lookup-by-time', ['offsets/nothing-that-late', ...lookingUp]),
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

/** Returns the draw with this number. */
export function gateDraw(number: number): GateDraw {
  const draw = chanceOf(number, 'gate');
  const oneOf = <Item>(items: readonly Item[]): Item => items[draw(items.length)]!;

  const areSiblings = draw(5) === 0;
  const first = oneOf(oneOf(kinds));
  const others = oneOf(kinds).filter(({ name }) => name !== first.name);
  const pair = areSiblings ? oneOf(siblings) : [first, oneOf(others)];
  const [one, other] = draw(2) === 0 ? pair : pair.toReversed();

  const delay = oneOf([
    { latencyMs: 1 + draw(200) },
    { stall: { request: draw(60), ms: 1_000 * (1 + draw(40)) } },
  ]);
  return {
    first: one!,
    second: other!,
    areSiblings,
    delay: { name: `the delay ${JSON.stringify(delay)}`, cases: [], make: () => delay },
    select: [...new Set([oneOf(one!.cases), oneOf(other!.cases), 'metadata/agrees-with-itself'])],
    strict: draw(3) === 0,
    hasBaseline: draw(2) === 0,
    shards: 2 + draw(2),
    requests: 10 + draw(120),
  };
}
