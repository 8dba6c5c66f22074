/**
 * Chooses what a report shows of a client that did not pass. A client sends hundreds of requests, so the
 * report gets the few that show the failure, with their bytes, and a short timeline for each symptom. A
 * *symptom* groups the failures that look alike, and the *focus* of a failed check is the client and the
 * requests that the check has named.
 */
import type { Consequence } from '../../driver/checks/meaning.ts';
import type { TranscriptFrame } from '../../driver/client/transcript.ts';
import { isViolation } from '../../judging/diagnosis/checks.ts';
import { exchangeOf } from '../../judging/diagnosis/exchanges.ts';
import type { CheckResult, Evidence } from '../../judging/result.ts';
import { type AccountLine, accountText } from '../../judging/timeline/account.ts';
import type { Exchange } from '../../other-subjects/client-cases/proxy/proxy-connection.ts';
import type { Focus, RunningClient } from '../../other-subjects/client-cases/running-client.ts';
import type { TestBed } from '../../other-subjects/client-cases/test-bed.ts';
import {
  isUnanswered,
  shownExchanges,
  type TimelineLine,
  timelineOf,
} from '../../other-subjects/client-cases/timeline.ts';
import { type FrameStore, frameEvidence, storeText } from '../execution/evidence.ts';

const framedExchanges = 3;
const fileLines = 400;
const accountLines = 16;
const symptomLength = 60;

/** So many lines of a short timeline follow its violation. */
const linesAfter = 4;

/** Returns the client and the exchanges that were recorded as the place of this violation, if any. */
function focusOf({ blamedFor, clients }: TestBed, check: CheckResult | undefined): Focus | undefined {
  const blamed = blamedFor.get(check?.key);
  return (blamed ? [blamed] : clients)
    .flatMap(({ foci }) => foci)
    .find(({ requirement, consequence }) => requirement === check?.req && consequence === check.consequence)
    ?.focus;
}

/** Returns the client whose requests the report shows for this check. */
const clientOf = (testBed: TestBed, check: CheckResult | undefined): RunningClient =>
  focusOf(testBed, check)?.client ?? testBed.blamedFor.get(check?.key) ?? testBed.shownClient;

/**
 * Returns the check with its symptom and a request of the client, in place of all that was concluded from the
 * runner's requests. A check that is no violation stays as it is.
 */
export function aboutTheClient(check: CheckResult, testBed: TestBed): CheckResult {
  if (!isViolation(check)) return check;
  const { exchange: _, followsFrom, followUpOf, isAfterFault, ...own } = check;
  const client = clientOf(testBed, check);
  const deciding = decidingExchanges(client, focusOf(testBed, check)).at(-1);
  const exchange = deciding && exchangeOf(framesOf(deciding, 0));

  const reported = client.allErrors.at(-1) ?? client.named('failed').at(-1)?.message ?? '';
  // Names, ports and offsets differ between the cases.
  const cause =
    client.named('ended').length > 0 ? ended : reported.slice(0, 1_000).replace(/[\w.-]*\d[\w.-]*/g, '#');
  const error = check.consequence === 'error' ? cause.slice(0, symptomLength) : '';
  const symptom = `${check.req} ${check.consequence} ${error}`.trim();
  const heading = headingOf(check, client, error);
  return { ...own, symptom, ...(heading && { heading }), ...(exchange && { exchange }) };
}

/** The symptom of a client that has ended. For the application that is one problem, whatever the error. */
const ended = 'ended';
/** The titles of these requirements say nothing about a failure. */
const broadRequirements = /^CLT-(00[12]|09[1-69]|100)$/;

const symptomTexts: Readonly<Record<'consumer' | 'producer', Partial<Record<Consequence, string>>>> = {
  consumer: {
    lost: 'skips records',
    records: 'delivers wrong or repeated records',
    stall: 'stalls without an error',
  },
  producer: {
    lost: 'loses records that it has reported as sent',
    records: 'stores records twice, out of order or in the wrong place',
    offset: 'reports a wrong offset',
    stall: 'stalls without an error',
  },
};

/**
 * Returns a heading such as "A consumer skips records", for lost records and for requirements with a broad
 * title.
 */
function headingOf(
  { req, consequence }: CheckResult,
  { calls }: RunningClient,
  error: string,
): string | undefined {
  if (consequence === undefined || !(broadRequirements.test(req) || consequence === 'lost')) return undefined;
  const who = calls.some(({ operation }) => operation === 'consumer.open') ? 'consumer' : 'producer';
  const ofError = error === ended ? 'stops for good after an error' : error && `gives up with "${error}"`;
  const text = ofError || symptomTexts[who][consequence];
  return text && `A ${who} ${text}`;
}

/**
 * Picks the few exchanges that best show the failure: held ones, those of the focus, unanswered or changed
 * ones, or else the last Produce and Fetch requests.
 */
function decidingExchanges(client: RunningClient, focus: Focus | undefined): Exchange[] {
  const all = shownExchanges(client);
  const held = all.filter((exchange) => exchange.held).slice(0, framedExchanges);
  const candidates = [
    // A test that holds back each message in turn is about the one that it holds. A scenario holds many.
    client.shownFromMs > 0 ? held : [],
    focus?.exchanges.slice(-framedExchanges) ?? [],
    held,
    all.filter((exchange) => isUnanswered(client, exchange)).slice(0, framedExchanges),
    all.filter(({ isChanged }) => isChanged).slice(0, framedExchanges),
    all
      .filter(({ api, outcome }) => outcome && (api === 'Produce' || api === 'Fetch'))
      .slice(-framedExchanges),
  ];
  return candidates.find(({ length }) => length > 0) ?? [];
}

/**
 * Stores and returns the evidence of a client: the frames of its deciding exchanges (of all with
 * `everything`), a timeline for each symptom, and its standard error.
 */
export function clientEvidence(
  testBed: TestBed,
  checks: readonly CheckResult[],
  store: FrameStore,
  everything: boolean,
): Evidence[] {
  const symptoms = [...Map.groupBy(checks.filter(isViolation), ({ symptom }) => symptom).values()].map(
    ([first]) => first,
  );
  const client = clientOf(testBed, symptoms[0]);
  const exchanges = everything
    ? shownExchanges(client).slice(0, fileLines)
    : decidingExchanges(client, focusOf(testBed, symptoms[0]));

  const frames = exchanges.flatMap((exchange, at) => framesOf(exchange, 2 * at));
  const output = client.process.takeOutput().trim();
  const texts: Evidence[] = [
    ...(symptoms.length > 0 ? symptoms : [undefined]).flatMap((check) =>
      timelineEvidence(testBed, check, store),
    ),
    ...(output === ''
      ? []
      : [{ kind: 'stderr', label: 'standard error', ...storeText(output, store) } as const]),
  ];

  return [
    ...frames.flatMap((frame) => frameEvidence(frame, [], store)),
    ...texts.map((each, at) => ({ ...each, at: frames.length + at })),
  ];
}

/** Stores the client's timeline for this check as a text, and returns it as evidence with a short account. */
function timelineEvidence(testBed: TestBed, check: CheckResult | undefined, store: FrameStore): Evidence[] {
  const focus = focusOf(testBed, check);
  const timeline = timelineOf(clientOf(testBed, check), focus);
  if (timeline.length === 0) return [];

  const head = {
    about: 'the client',
    reqs: check ? [check.req] : [],
    ...(check?.symptom && { symptom: check.symptom }),
  };
  const text = accountText({
    ...head,
    lines: focus ? linesAroundViolation(timeline, fileLines) : firstAndLastLines(timeline, fileLines),
  }).join('\n');
  const account = { ...head, lines: shortened(timeline, focus !== undefined) };
  return [
    { kind: 'log', label: 'timeline with all requests of the client', ...storeText(text, store), account },
  ];
}

/**
 * Converts an exchange of the proxy into two frames of a transcript: the request, and the response or its
 * absence.
 */
function framesOf(
  { api, version, connection, requestBytes, responseBytes, outcome }: Exchange,
  ordinal: number,
): TranscriptFrame[] {
  const common = { api, version, connection };
  const what = responseBytes ? 'frame' : outcome === 'close' ? 'closed' : 'timeout';
  return [
    { ...common, ordinal, direction: 'sent', what: 'frame', bytes: requestBytes },
    {
      ...common,
      ordinal: ordinal + 1,
      direction: 'received',
      what,
      bytes: responseBytes ?? new Uint8Array(0),
    },
  ];
}

/** Keeps `most` lines, and replaces those in the middle with their number. */
function firstAndLastLines(lines: readonly AccountLine[], most: number): AccountLine[] {
  if (lines.length <= most) return [...lines];
  const gap = { atMs: lines[most / 2]!.atMs, who: '', text: `… ${lines.length - most} more` };
  return [...lines.slice(0, most / 2), gap, ...lines.slice(-most / 2)];
}

/** Returns the lines up to the violation and a few after it, with those that are always kept. */
function linesAroundViolation(lines: readonly TimelineLine[], most: number): AccountLine[] {
  const end = lines.filter(({ isAfter }) => !isAfter).length + linesAfter;
  const start = Math.max(0, Math.min(end, lines.length) - most);
  const kept = lines.slice(0, start).filter(({ isKept }) => isKept);
  const gap =
    start > kept.length ? [{ atMs: lines[start]!.atMs, who: '', text: `… ${start - kept.length} more` }] : [];
  return [...kept, ...gap, ...lines.slice(start).filter(({ isKept }, at) => isKept || start + at < end)];
}

/**
 * Shortens a timeline to about `accountLines` lines, without routine requests, and with one line for equal
 * ones. Without a focus all changes of the cluster stay.
 */
function shortened(timeline: readonly TimelineLine[], hasFocus: boolean): AccountLine[] {
  const telling = timeline.filter(({ isRoutine, isKept }) => isKept || !isRoutine);
  const groups = Map.groupBy(telling, (line) =>
    line.who === 'client' ? `${line.isAfter} ${line.text}` : line,
  );
  const lines = [...groups.values()]
    .map((same) => {
      const line = same.find(({ mark }) => mark) ?? same.at(hasFocus && !same[0]!.isAfter ? -1 : 0)!;
      return { ...line, text: same.length > 1 ? `${line.text}, ${same.length} times` : line.text };
    })
    .sort((one, other) => one.atMs - other.atMs);

  const changes = lines.filter(({ who }) => who === 'cluster');
  const others = lines.filter(({ who }) => who !== 'cluster');
  return (
    hasFocus
      ? linesAroundViolation(lines, accountLines)
      : [...changes, ...firstAndLastLines(others, accountLines)]
  )
    .map(({ atMs, who, text, mark, isFault }) => ({
      atMs,
      who,
      text,
      ...(mark && { mark }),
      ...(isFault && { isFault }),
    }))
    .sort((one, other) => one.atMs - other.atMs);
}
