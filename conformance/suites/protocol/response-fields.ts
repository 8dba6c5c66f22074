/**
 * Compares fields of responses with expected values, in every version of an API.
 *
 *     const expected = { 'topics.name': [topic] };
 *     await inEachVersion(context, 'RSP-001', 'DeleteRecords', { body, expected });
 *
 * Shape   a path such as `topics.partitions.errorCode` stands for its values in all entries, in any order.
 *         Fields that a version lacks are left out, in the request and in the comparison. A request is
 *         repeated until its response is as expected, because a broker may learn of a change a moment later.
 *         The first version with a difference ends the case.
 */
import type { RequirementId } from '../../../spec/requirements/index.ts';
import type { CaseContext } from '../../case.ts';
import type { Requester } from '../../driver/client/client.ts';
import { numberRange } from '../../testkit/cluster/number-range.ts';
import { type Field, messageOf } from '../../wire/schema.ts';
import { sameValue, type Tree, type Value } from '../../wire/tree.ts';

/** Each pause is twice as long as the one before. */
const limits = { timeoutMs: 25_550, intervalMs: (pauses: number) => 50 * 2 ** pauses };

/** A rule for the values of a path, where they are not known exactly. */
export interface Rule {
  readonly because: string;
  holds(values: readonly Value[]): boolean;
}

export type Expected = Readonly<Record<string, readonly Value[] | Rule>>;

/** A request, and the expected fields of its response. `from` and `to` limit its versions. */
export interface Question {
  readonly body: Tree;
  readonly expected: Expected;
  readonly from?: number;
  readonly to?: number;
  /** The sender of the request: by default the client, which chooses the broker. */
  readonly via?: Pick<Requester, 'request'>;
  /** The request has an effect, so it is not repeated. */
  readonly isOnce?: boolean;
}

/** A rule that every value is one of these. It also holds if there is no value. */
export const onlyValues = (...permitted: readonly Value[]): Rule => ({
  because: `only ${permitted.map(String).join(' or ')}`,
  holds: (values) => values.every((value) => permitted.includes(value)),
});

/** Within an hour of this time, which allows for the clock of another machine. */
export const nearTime = (wallMs: number): Rule => ({
  because: `a time near ${wallMs}`,
  holds: (values) => values.length > 0 && values.every((time) => Math.abs(Number(time) - wallMs) < 3_600_000),
});

export function fieldValues(tree: Tree, path: string): Value[] {
  const step = (values: Value[], key: string): Value[] =>
    values.flatMap((value) =>
      value === null ? [] : (((value as Tree)[key] as Value[] | undefined) ?? [null]),
    );
  return path.split('.').reduce(step, [tree]);
}

export async function inEachVersion(
  context: CaseContext,
  requirement: RequirementId,
  api: string,
  question: Question,
): Promise<void> {
  const { from = 0, to = Number.POSITIVE_INFINITY } = question;
  const newest = context.client.version(api, to);
  await context.eachExample(
    numberRange(Math.max(from, context.client.versions(api)!.min), newest + 1),
    async (version) => {
      await expectFieldsInVersion(context, requirement, [api, version], question);
    },
  );
}

/** Sends the request in one version, checks the expected fields, and returns the response. */
export async function expectFieldsInVersion(
  context: CaseContext,
  requirement: RequirementId,
  [api, version]: readonly [string, number],
  { body, expected, via = context.client, isOnce = false }: Question,
): Promise<Tree> {
  const fitting = fitted(messageOf(`${api}Request`).fields, body, version);
  const rules = rulesFor(api, version, expected);
  const isExpected = (tree: Tree): boolean =>
    rules.every(([path, rule]) => rule.holds(fieldValues(tree, path)));
  const read = () => via.request(api, version, fitting);
  const answer = isOnce ? await read() : await context.client.eventually(read, isExpected, limits);
  expectFields(context, requirement, [api, version], answer, expected);
  return answer;
}

/** Checks the expected fields of a response that the case already has. */
export function expectFields(
  { expect }: CaseContext,
  requirement: RequirementId,
  [api, version]: readonly [string, number],
  answer: Tree,
  expected: Expected,
): void {
  const outcomes = rulesFor(api, version, expected).map(([path, { holds, because }]) =>
    expect(requirement, fieldValues(answer, path), `${path} of ${api} v${version}`).holds(holds, because),
  );
  for (const outcome of outcomes) outcome.orStop();
}

function rulesFor(api: string, version: number, expected: Expected): [string, Rule][] {
  return Object.entries(expected)
    .filter(([path]) => fieldsAlong(`${api}Response`, path).every((field) => field.inVersion(version)))
    .map(([path, wanted]) => [path, 'holds' in wanted ? wanted : exactly(wanted)]);
}

function fieldsAlong(message: string, path: string): Field[] {
  const along: Field[] = [];
  for (const key of path.split('.')) {
    const field = (along.at(-1) ?? messageOf(message)).fields?.find((each) => each.key === key);
    if (!field) throw new Error(`${message} has no field ${path}`);
    along.push(field);
  }
  return along;
}

function exactly(wanted: readonly Value[]): Rule {
  const sorted = (values: readonly Value[]): Value[] =>
    values.toSorted((a, b) => (String(a) < String(b) ? -1 : 1));
  return {
    because: `[${wanted.map(String).join(', ')}]`,
    holds: (values) => sameValue(sorted(values), sorted(wanted)),
  };
}

/** Removes the fields that this version lacks from the body. */
function fitted(fields: readonly Field[], body: Tree, version: number): Tree {
  const fitValue = (inner: readonly Field[] | undefined, value: Value): Value => {
    if (inner === undefined || value === null) return value;
    return Array.isArray(value)
      ? value.map((row) => fitValue(inner, row))
      : fitted(inner, value as Tree, version);
  };
  const present = fields.filter((field) => field.inVersion(version) && field.key in body);
  return Object.fromEntries(present.map(({ key, fields: inner }) => [key, fitValue(inner, body[key]!)]));
}
