/** Bugs of all kinds that can be combined in one simulated broker, each with the cases that may show it. */

import { openSimulated } from '../../adapters/reference/reference-adapter.ts';
import type { CaseDefinition } from '../../conformance/case.ts';
import type { Subject } from '../../conformance/driver/subject/subject.ts';
import { smallBugs } from '../../conformance/mutants/messages/bugs.ts';
import { limitationNamed } from '../../conformance/mutants/messages/catalogue.ts';
import { nameOfCall, withLatency, withStall } from '../../conformance/mutants/messages/disturbed-subject.ts';
import type { Limitation } from '../../conformance/mutants/messages/limitation.ts';
import { withLimitations } from '../../conformance/mutants/messages/limited-subject.ts';
import { type Bug, lostCommit, skippedFirstBatch } from '../../conformance/mutants/messages/wrong-data.ts';
import { recordedDurations } from '../../conformance/runner/durations.ts';
import { loadSuite } from '../../conformance/runner/suite.ts';
import { UNSUPPORTED_VERSION } from '../../spec/protocol/generated/error-codes.ts';
import { allProfiles, isCheap } from '../support/sim-run.ts';

export interface SwitchableBug {
  readonly name: string;
  readonly cases: readonly string[];
  readonly limitations?: readonly Limitation[];
  /** The response to an unknown version of ApiVersions ends after its error code. */
  readonly cutsUnknownApiVersions?: true;
  /** A bug that begins when the runner has stopped the broker so many times. */
  readonly afterStops?: { readonly count: number; readonly bug: Bug };
  /** A node that was stopped in this way starts with an empty disk. */
  readonly losesDiskAfter?: 'kill' | 'clean';
  /** Each request reaches the broker so much later. */
  readonly latencyMs?: number;
  /** The broker is paused before the request with this number. */
  readonly stall?: { readonly request: number; readonly ms: number };
  /** The broker ends before it answers the ApiVersions request of the Java client. */
  readonly endsAtHandshake?: true;
  /** A request of this API ends or freezes the broker. */
  readonly ends?: { readonly api: string; readonly how: 'crash' | 'hang' };
}

const suite = await loadSuite();
const quick = suite.filter((each) => isCheap(each) && recordedDurations.of(each.id) < 3_000);
const idsOf = (cases: readonly CaseDefinition[]): string[] => cases.map(({ id }) => id);
const checking = (id: string): string[] =>
  idsOf(quick.filter(({ checks }) => checks.some((each) => each === id)));
const sending = (api: string): string[] => idsOf(quick.filter(({ apis = {} }) => api in apis));

const apis = ['DeleteRecords', 'DescribeGroups', 'EndTxn', 'OffsetCommit', 'InitProducerId', 'SyncGroup'];
const always = (): boolean => true;

const wrongAnswers = Object.entries(smallBugs)
  .filter(([, { unserved }]) => unserved === undefined)
  .map(([name, fault]) => ({ name, limitations: [fault], cases: checking(fault.violates) }));

const wrongData: SwitchableBug[] = [
  { name: 'skips-first-batch', limitations: skippedFirstBatch(always), cases: checking('PRD-009') },
  { name: 'loses-commits', limitations: lostCommit(always), cases: checking('GOF-004') },
  { name: 'loses-disk', limitations: [{ apis: [], losesDisk: true }], cases: checking('PRD-009') },
  {
    name: 'base-offset-zero',
    limitations: [limitationNamed('fault:base-offset-zero')!],
    cases: checking('PRD-007'),
  },
];

/** DescribeGroups has no refusal in the catalogue, so its response is unreadable instead. */
const refusalOf = (api: string): string =>
  api === 'DescribeGroups' ? `truncates:${api}:0` : `rejects:${api}:UNKNOWN_SERVER_ERROR`;

const failedRequests = apis.flatMap((api) =>
  [`hides:${api}`, `drops:${api}:0`, `closes:${api}:0`, refusalOf(api)].map((name) => ({
    name,
    limitations: [limitationNamed(name)!],
    cases: sending(api),
  })),
);

const crashesAndHangs = apis.flatMap((api) =>
  (['crash', 'hang'] as const).map((how) => ({
    name: `${how}:${api}`,
    ends: { api, how },
    cases: sending(api),
  })),
);

/** The bugs by their kind. */
export const switchableBugs: readonly (readonly SwitchableBug[])[] = [
  wrongAnswers,
  wrongData,
  failedRequests,
  crashesAndHangs,
].map((bugs: readonly SwitchableBug[]) => bugs.filter(({ cases }) => cases.length > 0));

/** Cuts a response with UNSUPPORTED_VERSION short. No limitation sees a request of an unknown version. */
function withCutRefusal<Answer extends object>(answer: Answer): Answer {
  const frame = Buffer.from((answer as { ok?: { frame?: string } }).ok?.frame ?? '', 'base64');
  if (frame.length < 6 || frame.readInt16BE(4) !== UNSUPPORTED_VERSION) return answer;
  return { ...answer, ok: { frame: frame.subarray(0, 6).toString('base64') } };
}

/** Whether the operation sends ApiVersions v4 or later. The runner's own requests have older versions. */
const isHandshakeOfJava = (operation: string, { bytes = '' }: { readonly bytes?: string }): boolean =>
  nameOfCall(operation, { bytes }) === 'ApiVersions' && Buffer.from(bytes, 'base64').readInt16BE(6) >= 4;

/** Adds the delay of a bug to the broker, if it has one. */
function withDelay(
  broker: Subject,
  { latencyMs, stall }: Pick<SwitchableBug, 'latencyMs' | 'stall'>,
): Subject {
  if (stall) return withStall(broker, stall.request, 1, stall.ms).subject;
  return latencyMs ? withLatency(broker, latencyMs) : broker;
}

/** Opens the simulated reference with these bugs. */
export async function brokerWith(bugs: readonly Omit<SwitchableBug, 'name' | 'cases'>[]): Promise<Subject> {
  const inner = bugs.reduce(withDelay, await openSimulated(allProfiles));
  const due: ('crash' | 'hang')[] = [];
  const triggers = bugs
    .flatMap(({ ends }) => ends ?? [])
    .map(
      ({ api, how }): Limitation => ({
        apis: [api],
        request: (sent) => {
          due.push(how);
          return sent;
        },
      }),
    );

  let stops = 0;
  const call: Subject['call'] = async (name, args) => {
    if (name === 'node.stop') stops++;
    if (isHandshakeOfJava(name, args as object) && bugs.some((bug) => bug.endsAtHandshake)) due.push('crash');
    const [how] = due.splice(0);
    if (how === 'crash') await inner.call('node.stop', { node: 1, how: 'kill' });
    if (how === 'hang') await inner.call('node.pause', { node: 1 });
    const answer = await inner.call(name, args);
    const stop = name === 'node.stop' ? (args as { node: number; how: string }) : undefined;
    if (stop && bugs.some(({ losesDiskAfter }) => losesDiskAfter === stop.how))
      await inner.call('node.wipe', { node: stop.node });
    return bugs.some((bug) => bug.cutsUnknownApiVersions) ? withCutRefusal(answer) : answer;
  };
  return withLimitations({ ...inner, call }, [
    ...bugs.flatMap(({ limitations = [] }) => limitations),
    ...bugs.flatMap(({ afterStops }) => afterStops?.bug(() => stops >= afterStops.count) ?? []),
    ...triggers,
  ]);
}
