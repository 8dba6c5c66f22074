/**
 * Chooses what `ktck repro` shows in a terminal. A test may make thousands of checks, so this file picks the
 * few that say most, each with the exchange (a request and its response) that it has examined.
 *
 * Shape   a failed check names its exchange. A passed check does not, so it is shown with the last response
 *         before it. If it has seen an error code, a slightly earlier response with that code is preferred.
 */

import type { Observation } from '../../conformance/driver/checks/expectations.ts';
import type { TranscriptFrame } from '../../conformance/driver/client/transcript.ts';
import { withoutSecrets } from '../../conformance/driver/security/secrets.ts';
import { checkedFrames } from '../../conformance/judging/diagnosis/checked-field.ts';
import { exchangeOf } from '../../conformance/judging/diagnosis/exchanges.ts';
import type { CaseResult, Evidence, Exchange } from '../../conformance/judging/result.ts';
import type { FrameStore } from '../../conformance/runner/execution/evidence.ts';
import type { JudgedRun } from '../../conformance/runner/execution/run-options.ts';

export interface ShownCheck
  extends Pick<Observation, 'requirement' | 'passed' | 'at' | 'actual' | 'expected'> {
  /**
   * The examined request and response. They are absent for raw bytes, and for a check before the first
   * response.
   */
  readonly exchange?: ShownExchange;
}

export interface ShownExchange
  extends Exchange,
    Pick<TranscriptFrame, 'ordinal' | 'node' | 'atMs' | 'what'> {}

export interface CheckedAttempt {
  /** The checks that say most, in the order in which they were made. */
  readonly checks: readonly ShownCheck[];
  /** The number of all checks. */
  readonly count: number;
  /** The case has failed, or has injected a fault, so that the exchanges alone do not tell what happened. */
  readonly needsTimeline: boolean;
}

/** The number of checks that fit on a screen. */
const mostChecks = { alone: 7, belowTimeline: 4 };
/** How many responses before a check are searched for its error. */
const searchedResponses = 12;
/** Bounds the decoding for a case with thousands of checks. */
const mostCandidates = 200;

/**
 * Keeps the checks of every attempt as evidence, so that a result leads to those of the attempt that it
 * shows.
 */
export class CheckedAttempts {
  readonly #byPath = new Map<string, CheckedAttempt>();

  readonly keep = (run: JudgedRun, store: FrameStore): Evidence[] => {
    const attempt = checkedAttempt(run);
    const bytes = new TextEncoder().encode(JSON.stringify(attempt, null, 1));
    const stored = store.store(bytes);
    this.#byPath.set(stored.path, attempt);
    return [{ kind: 'log', label: 'the deciding checks', ...stored, bytes: bytes.length }];
  };

  /** Finds the checks that were noted for the attempt with this evidence. */
  of({ evidence }: CaseResult): CheckedAttempt | undefined {
    return evidence.map(({ path }) => this.#byPath.get(path)).find(Boolean);
  }
}

/** Chooses the checks of an attempt that its short output shows, each with its exchange. */
function checkedAttempt({ executed, judgement }: JudgedRun): CheckedAttempt {
  const { trace, frames, positions = [] } = executed;
  const exchangeAt = exchangesOf(frames);
  const responses = frames.filter(({ direction }) => direction === 'received');
  const all = trace.observations.map((observation, index) => ({ observation, index }));
  const candidates = mostTelling(all, mostCandidates, ({ observation }) => observation).map(
    ({ observation, index }): ShownCheck => {
      const { requirement, passed, at } = observation;
      const [actual, expected] = [withoutSecrets(observation.actual), withoutSecrets(observation.expected)];
      const before = passed
        ? responses.filter(({ ordinal }) => ordinal < (positions[index] ?? 0)).slice(-searchedResponses)
        : checkedFrames(observation).slice(-1);
      const recent = before.map(exchangeAt);
      const exchange = recent.findLast((each) => showsError(actual, each)) ?? recent.at(-1);
      return { requirement, passed, ...(at && { at }), actual, expected, ...(exchange && { exchange }) };
    },
  );
  const needsTimeline = judgement.verdict !== 'pass' || trace.isAfterFault === true;
  const room = needsTimeline ? mostChecks.belowTimeline : mostChecks.alone;
  return { checks: mostTelling(candidates, room, (check) => check), count: all.length, needsTimeline };
}

/** Whether the actual value of a check is the error of its response. */
const showsError = (actual: string, exchange: Exchange | undefined): boolean =>
  exchange?.error !== undefined && actual.includes(exchange.error);

/** Returns a function that decodes the exchange of a response, once. */
function exchangesOf(
  frames: readonly TranscriptFrame[],
): (last: TranscriptFrame) => ShownExchange | undefined {
  const decoded = new Map<number, ShownExchange | undefined>();
  return (last) => {
    const { ordinal, answers, connection, node, atMs, what } = last;
    if (!decoded.has(ordinal)) {
      const request = frames.findLast((frame) =>
        answers === undefined
          ? frame.direction === 'sent' && frame.connection === connection && frame.ordinal <= ordinal
          : frame.ordinal === answers,
      );
      const exchange = exchangeOf([...(request ? [request] : []), last]);
      const place = {
        ordinal,
        what,
        ...(node !== undefined && { node }),
        ...(atMs !== undefined && { atMs }),
      };
      decoded.set(ordinal, exchange && { ...exchange, ...place });
    }
    return decoded.get(ordinal);
  };
}

/**
 * Chooses at most `count` checks, in their order. First come failures, then one check of each requirement,
 * then the refusals that the case has asked for, then the others. A check that repeats an earlier one is left
 * out.
 */
function mostTelling<Item>(
  items: readonly Item[],
  count: number,
  checkOf: (item: Item) => ShownCheck,
): Item[] {
  const seen = new Set<string>();
  const isFirst = (...parts: readonly unknown[]): boolean => seen.size < seen.add(JSON.stringify(parts)).size;
  const ranked = items.flatMap((item, index) => {
    const { requirement, passed, at, actual, exchange } = checkOf(item);
    if (!isFirst(requirement, passed, at, actual)) return [];
    const isNew = isFirst(requirement, passed);
    const isRefusal = showsError(actual, exchange);
    const reasons = [!passed && isNew, !passed, isNew, isRefusal, isFirst(requirement, at), true];
    return [{ item, index, rank: reasons.indexOf(true) }];
  });
  return ranked
    .sort((a, b) => a.rank - b.rank)
    .slice(0, count)
    .sort((a, b) => a.index - b.index)
    .map(({ item }) => item);
}
