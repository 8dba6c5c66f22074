/**
 * A difference that `ktck compare` has found between two subjects, with the steps that show it, and the order
 * in which a person should read them. A *fixture* is a prepared topic, group or transaction, and an *edge
 * value* is an unusual or invalid value in a request.
 */
import { fixtures } from '../requests/fixtures.ts';
import type { RequestStep } from '../requests/templates.ts';
import { type Difference, harms } from './differences.ts';
import { requestText } from './normal-form.ts';
import type { Recording } from './recorder.ts';

export interface ReportedDifference
  extends Pick<Difference, 'cause' | 'field' | 'entries' | 'values' | 'messages' | 'harm'> {
  readonly steps: readonly RequestStep[];
  /** The edge values in the last step. */
  readonly edges: readonly string[];
  /** The state of each fixture. */
  readonly given: readonly string[];
  /** The requests as text. The responses to the last one differ. */
  readonly requests: readonly string[];
  /** The number of sequences with this cause. */
  readonly sequences: number;
}

/** Adds to a difference the steps and requests that have led to it. */
export function withSteps(
  { exchange, trigger, ...difference }: Difference,
  steps: readonly RequestStep[],
  recording: Recording,
): ReportedDifference {
  const earlier = recording.exchanges.slice(0, recording.exchanges.indexOf(exchange));
  const shown = earlier.filter(
    ({ role, fixture }) => role === 'step' || (role === 'fixture' && fixture === exchange.fixture),
  );
  const prepared = new Set(
    earlier.flatMap(({ fixture }) => (fixture && fixture !== exchange.fixture ? fixture : [])),
  );
  return {
    ...difference,
    steps: steps.slice(0, exchange.step + 1),
    edges: trigger.edges,
    given: [...prepared].map((name) => `${name.slice(1)} ${fixtures[name]!.state}`),
    requests: [...shown, exchange].map((each) => requestText(each, recording)),
    sequences: 1,
  };
}

/** Reports the crash that has ended a recording as a difference; `subject` is 0 or 1. */
export function crashOf(
  steps: readonly RequestStep[],
  recording: Recording,
  subject: number,
): ReportedDifference | undefined {
  const { request, step, why } = recording.ending!;
  if (!request) return undefined;
  const exchange = { ...request, step, key: '', role: 'step', outcome: 'no response' } as const;
  const values = subject === 0 ? ([why, '-'] as const) : (['-', why] as const);
  return withSteps(
    {
      cause: request.api,
      field: request.api,
      entries: [],
      earlierEdges: [],
      values,
      messages: [],
      harm: 'ended',
      exchange,
      trigger: exchange,
    },
    steps,
    { ...recording, exchanges: [...recording.exchanges, exchange] },
  );
}

const apisOfApplications =
  /^(Produce|Fetch|ListOffsets|Metadata|Offset(Commit|Fetch)|(Join|Sync|Leave)Group|\w*Heartbeat|InitProducerId|\w+Txn|Txn\w+)\b/;

/** Usual values can still make a request that no client sends, such as zstd in an old version. */
const ofMalformedRequest = /^(INVALID_REQUEST|UNSUPPORTED_\w+)$/;

/**
 * The sort key of a difference, lowest first. Crashes lead. Ordinary requests come before those with edge
 * values, and the APIs of producers and consumers before those of tools. The second subject is the standard:
 * a client notices a wrong refusal sooner than a missing one.
 */
const rankOf = ({ harm, edges, field, values, sequences, steps }: ReportedDifference): number[] => [
  Number(harm !== 'ended'),
  Number(harm === 'error'),
  Number(harm === 'setting'),
  Number(edges.length > 0 || ofMalformedRequest.test(values[1])),
  Object.keys(harms).indexOf(harm),
  Number(values[0] === 'NONE'),
  Number(!apisOfApplications.test(field)),
  -sequences,
  edges.length,
  steps.length,
];

const byRank = (differences: readonly ReportedDifference[]): ReportedDifference[] =>
  differences.toSorted((a, b) => {
    const other = rankOf(b);
    return (
      rankOf(a)
        .map((value, at) => value - other[at]!)
        .find(Boolean) ?? 0
    );
  });

/**
 * Sorts the differences by their harm, and moves near duplicates to the end: the same field at another path,
 * as in another version of the API, and each wrong setting after the first.
 */
export function byHarm(differences: readonly ReportedDifference[]): ReportedDifference[] {
  const ranked = byRank(differences);
  const keys = ranked.map(({ cause }) => cause.replace(/\.[\w.]+\./, '.').replace(/(?<=\.value): .*/, ''));
  const firsts = ranked.filter((_, at) => keys.indexOf(keys[at]!) === at);
  return [...new Set([...firsts, ...ranked])];
}
