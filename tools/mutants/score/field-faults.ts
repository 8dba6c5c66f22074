/**
 * Draws faults in the responses that producers, consumers and groups use, and the cases that meet each of
 * them.
 */

import type { CaseDefinition } from '../../../conformance/case.ts';
import { chanceOf } from '../../../conformance/driver/chance.ts';
import type { Sent } from '../../../conformance/driver/security/refusals.ts';
import { errorsIn } from '../../../conformance/judging/diagnosis/exchanges.ts';
import { limitationNamed } from '../../../conformance/mutants/messages/catalogue.ts';
import { conditions, wrongValues } from '../../../conformance/mutants/messages/wrong-responses.ts';
import { firstOfEachAxis } from '../../../conformance/runner/parameters.ts';
import { sameValue, type Tree } from '../../../conformance/wire/tree.ts';
import { requirements } from '../../../spec/requirements/index.ts';
import { briefly, claimsOf, runLimited, runnableCases } from '../limited/limited-run.ts';
import { readFields } from './field-record.ts';

const apis = [
  ...['Metadata', 'Produce', 'Fetch', 'ListOffsets', 'FindCoordinator'],
  ...['JoinGroup', 'SyncGroup', 'Heartbeat', 'LeaveGroup', 'ConsumerGroupHeartbeat'],
  ...['OffsetCommit', 'OffsetFetch'],
  ...['InitProducerId', 'AddPartitionsToTxn', 'AddOffsetsToTxn', 'TxnOffsetCommit', 'EndTxn'],
];
const errors = ['UNKNOWN_SERVER_ERROR', 'INVALID_REQUEST', 'UNKNOWN_TOPIC_OR_PARTITION'];
const [responsesOfKind, mostTries] = [4, 10_000];
/** The profile `protocol` does not prescribe these on one broker. */
const notPrescribed =
  /\.(divergingEpoch|snapshotId|currentLeader|nodeEndpoints|preferredReadReplica|resultsByTransaction|recordErrors)\b/;
/** Changes that no requirement forbids. */
const permitted =
  /(protocolType|protocolName|\.rack|clusterId|Heartbeat\.memberId):null|sessionId:zero|controllerId:minus-one|[lL]eaderEpoch:[\w-]+:empty/;
/** In a failed response, clients ignore all other fields, and no requirement gives them a value. */
const prescribedAfterError =
  /\.(topics|responses|groups|coordinators|\w*[pP]artition(s|Responses)?|name|topic|key|groupId|index|partitionIndex|baseOffset|logAppendTimeMs|highWatermark)$|^FindCoordinator/;

/** A case that passes on one broker, with some of its responses. */
export interface SeenCase {
  readonly definition: CaseDefinition;
  /** With all values of its axes. */
  readonly whole: CaseDefinition;
  readonly responses: readonly (readonly [Sent, Tree])[];
}

export interface FaultDraw {
  /** As in `builtin:limited/NAME`. */
  readonly name: string;
  /** Those that meet it, in a drawn order. */
  readonly cases: readonly CaseDefinition[];
  /** The cases about the field that try all versions of its API, with all values of their axes. */
  readonly wholeCases?: readonly CaseDefinition[];
}

/** Runs each case without a fault. */
export async function seenCases(cases: readonly CaseDefinition[]): Promise<SeenCase[]> {
  const seen: SeenCase[] = [];
  const quick = (await runnableCases(cases)).filter(({ nodes = 1, waitsFor }) => nodes === 1 && !waitsFor);
  for (const definition of quick.flatMap(atBothEnds)) {
    const byKind = new Map<string, (readonly [Sent, Tree])[]>();
    const response = (body: Tree, sent: Sent): Tree => {
      const kind = `${sent.api} ${sent.version} ${errorsIn(body)[0]}`;
      const kept = byKind.get(kind) ?? [];
      byKind.set(kind, [
        ...kept.slice(0, responsesOfKind),
        ...kept.slice(responsesOfKind).slice(-1),
        [sent, body],
      ]);
      return body;
    };
    const results = await runLimited({ names: [], brokers: 1 }, definition, { observer: { apis, response } });
    if (results.every(({ verdict }) => verdict === 'pass'))
      seen.push({
        definition,
        whole: quick.find(({ id }) => id === definition.id)!,
        responses: [...byKind.values()].flat(),
      });
  }
  return seen;
}

/** The case with the newest version, and if it has several, with the oldest. */
function atBothEnds(definition: CaseDefinition): CaseDefinition[] {
  const [newest, oldest] = [briefly(definition, []), firstOfEachAxis(definition, claimsOf([]).release)];
  return Object.values(definition.axes ?? {}).some((axis) => 'api' in axis) ? [newest, oldest] : [newest];
}

/** Draws a bug that changes a response which a case gets. One in ten is a refusal, and one a wrong header. */
export function drawFault(seed: number, seen: readonly SeenCase[], only = ''): FaultDraw | undefined {
  const random = chanceOf(seed, 'faults in responses');
  const one = <Item>(items: readonly Item[]): Item => items[random(items.length)]!;
  const recorded = readFields().fields;
  const fields = Object.keys(recorded).filter(
    (field) =>
      recorded[field] &&
      apis.includes(field.split('.')[0]!) &&
      !/rrorCode$/.test(field) &&
      !notPrescribed.test(field),
  );
  let kind = random(10);
  for (let tries = 0; tries < mostTries; tries++) {
    const field = one(fields);
    const wrong = `wrong:${field}:${one(wrongValues)}:${one(conditions)}`.replace(/:always$/, '');
    const name = [`rejects:${one(apis)}:${one(errors)}`, `header:${one(apis)}`][kind] ?? wrong;
    if (permitted.test(name) || (name.endsWith(':failed') && !prescribedAfterError.test(field))) continue;
    if (!name.includes(only)) kind = random(10);
    const meeting = name.includes(only) ? seen.filter((each) => meets(each, name)) : [];
    if (meeting.length === 0) continue;
    const drawn = meeting.map(({ definition }) => ({ definition, place: random(mostTries) }));
    drawn.sort((a, b) => a.place - b.place);
    const cases = [...new Map(drawn.map(({ definition }) => [definition.id, definition])).values()];
    if (name !== wrong) return { name, cases };
    const wholeCases = [...new Set(seen.map(({ whole }) => whole))].filter(
      (each) =>
        isAbout(each, field) &&
        Object.values(each.axes ?? {}).some((axis) => 'api' in axis && field.startsWith(`${axis.api}.`)),
    );
    return { name, cases: withOwnFirst(cases, field, recorded[field]![0]), wholeCases };
  }
  return undefined;
}

/** A whole run has the cases that are about the field, so these take every other place. */
function withOwnFirst(cases: readonly CaseDefinition[], field: string, recorded: string): CaseDefinition[] {
  const own = [
    ...cases.filter(({ id }) => id === recorded),
    ...cases.filter(({ id }) => id.startsWith('protocol/fields-')),
    ...cases.filter((each) => isAbout(each, field)),
  ];
  return [...new Set(cases.flatMap((each, at) => [own[at] ?? each, each]))];
}

function isAbout({ checks }: CaseDefinition, field: string): boolean {
  const words = wordsOf(field.split('.').at(-1)!.replace(/Ms$/, ''));
  return checks.some((id) => words.test(requirements[id].text));
}

/** Finds `highWatermark` also as `high_watermark` and `high watermark`. */
export const wordsOf = (name: string): RegExp =>
  new RegExp(`\\b${name.replace(/(?<=[a-z])[A-Z]/g, '[ _]?$&')}\\b`, 'i');

function meets({ responses }: SeenCase, name: string): boolean {
  const { apis: [api] = [], response } = limitationNamed(name)!;
  return responses.some(
    ([sent, body]) => sent.api === api && (!response || !sameValue(response(body, sent, 0), body)),
  );
}
