/**
 * Sends the same generated steps to two subjects, and finds for each cause of a difference a few steps that
 * show it. A different default of a setting shows as a difference too.
 *
 * A difference counts once it has been repeated. No verdict is given: either subject may be right, or both.
 */
import { chanceOf } from '../../driver/chance.ts';
import { commonRange } from '../../driver/subject/ranges.ts';
import type { Session } from '../../driver/subject/session.ts';
import { drawSequence, requests } from '../../properties/models/requests.ts';
import {
  type SharedSettings,
  sharedSettings,
  withSharedSettings,
} from '../../properties/requests/shared-settings.ts';
import type { RequestStep } from '../../properties/requests/templates.ts';
import { shrinkSteps } from '../../properties/scenarios/draw.ts';
import type { ApiSet } from '../requests/api-sets.ts';
import { type Difference, differencesOf, type Fate } from './differences.ts';
import { Recorder, type Recording } from './recorder.ts';
import { byHarm, crashOf, type ReportedDifference, withSteps } from './reported-differences.ts';

type Steps = readonly RequestStep[];

interface Options {
  /** Runs the steps on both subjects. */
  record(steps: Steps): Promise<readonly [Recording, Recording]>;
  isAccepted(difference: Difference): boolean;
  /** After it no steps are run again. */
  readonly interruption?: AbortSignal;
}

/** The attempts to shrink one of the worst differences. */
const mostAttempts = 25;
/**
 * How often a sequence is repeated, each time without the steps whose accepted differences have led to
 * different states.
 */
const mostReplays = 3;
/** An API is hardly compared if fewer of its steps are. */
const leastComparedShare = 0.25;

export class Comparison {
  /** For each request in the last run of each sequence, whether its responses were compared. */
  readonly fates: Fate[] = [];
  /** The causes of the accepted differences. */
  readonly accepted = new Set<string>();
  /** Why sequences have ended early. */
  readonly gaps = new Set<string>();

  /** A broker has ended, so that nothing more can be compared. */
  isOver = false;
  readonly #options: Options;
  readonly #differences = new Map<string, ReportedDifference>();
  /** The field of each cause that was seen. */
  readonly #seen = new Map<string, string>();
  /** The APIs that have got no response. Each further request would take as long as the timeout. */
  readonly #hangingApis = new Set<string>();

  constructor(options: Options) {
    this.#options = options;
  }

  /** The differences that have been repeated, the worst first. */
  get differences(): ReportedDifference[] {
    return byHarm([...this.#differences.values()]);
  }

  /** The causes of differences that a second attempt did not show. */
  get unrepeated(): string[] {
    return [...this.#seen.keys()].filter((cause) => !this.#differences.has(cause));
  }

  /** Whether an unrepeated difference is in the records of a Fetch. A loss often shows only once. */
  get hasUnrepeatedRecords(): boolean {
    return this.unrepeated.some((cause) => /^Fetch\..*\.records\b/.test(this.#seen.get(cause)!));
  }

  get counts(): Record<Fate['fate'] | 'free', number> {
    const counts = { compared: 0, skipped: 0, declined: 0, free: 0 };
    for (const { fate, free } of this.fates) {
      counts[fate]++;
      counts.free += free;
    }
    return counts;
  }

  get hardlyCompared(): { readonly api: string; readonly compared: number; readonly sent: number }[] {
    const steps = this.fates.filter(({ role }) => role === 'step');
    return [...new Set(steps.map(({ api }) => api))].sort().flatMap((api) => {
      const sent = steps.filter((each) => each.api === api);
      const compared = sent.filter(({ fate }) => fate === 'compared').length;
      return compared < leastComparedShare * sent.length ? { api, compared, sent: sent.length } : [];
    });
  }

  /**
   * Compares one sequence of steps. An accepted difference can leave the subjects in different states, so
   * that later requests are not compared. The sequence then runs again without the step that caused it.
   */
  async add(drawn: Steps): Promise<void> {
    let steps = drawn.filter((step) => !this.#hangingApis.has(step.do));
    for (let replays = 0; ; replays++) {
      const { found, fates, divergingSteps } = await this.#compareOnce(steps);
      await this.#confirm(steps, found);
      const hidesRequests = divergingSteps.size > 0 && fates.some(({ fate }) => fate === 'skipped');
      if (!hidesRequests || replays === mostReplays || this.#hasEnded) return void this.fates.push(...fates);
      steps = steps.filter((_, at) => !divergingSteps.has(at));
    }
  }

  get #hasEnded(): boolean {
    return this.isOver || this.#options.interruption?.aborted === true;
  }

  /**
   * Runs the steps again if they have shown a new cause, and keeps the differences that recur at the same
   * step.
   */
  async #confirm(steps: Steps, found: ReadonlyMap<string, ReportedDifference>): Promise<void> {
    const fresh = [...found.values()].filter(({ cause }) => !this.#differences.has(cause));
    const length = Math.max(...fresh.map((each) => each.steps.length));
    const again = fresh.length > 0 ? (await this.#compareOnce(steps.slice(0, length))).found : found;
    for (const [cause, reported] of found) {
      if (!this.#hasEnded) this.#seen.set(cause, reported.field);
      const known = this.#differences.get(cause);
      if (!known && again.get(cause)?.steps.length !== reported.steps.length) continue;
      const [simpler] = known ? byHarm([known, { ...reported, sequences: known.sequences }]) : [reported];
      this.#differences.set(cause, { ...simpler!, sequences: (known?.sequences ?? 0) + 1 });
      if (reported.harm === 'ended') this.#hangingApis.add(reported.field);
    }
  }

  /** Searches for fewer and simpler steps that show the same difference. */
  async shrink(first: ReportedDifference): Promise<void> {
    if (first.harm === 'ended') return;
    let shortest = first;
    const stillDiffers = async (steps: readonly object[]): Promise<boolean> => {
      const again = (await this.#compareOnce(steps as Steps)).found.get(first.cause);
      if (again) shortest = again;
      return again !== undefined;
    };
    // Most differences need only their last step.
    await stillDiffers(first.steps.slice(-1));
    await shrinkSteps(requests, shortest.steps, stillDiffers, mostAttempts);
    const { harm, sequences, edges } = first;
    this.#differences.set(first.cause, { ...shortest, harm, sequences, edges });
  }

  /** Runs the steps on both subjects once. `found` has the simplest difference of each cause. */
  async #compareOnce(
    steps: Steps,
  ): Promise<{ found: Map<string, ReportedDifference>; fates: Fate[]; divergingSteps: Set<number> }> {
    const found = new Map<string, ReportedDifference>();
    if (this.#hasEnded) return { found, fates: [], divergingSteps: new Set() };
    const recordings = await this.#options.record(steps);
    for (const [at, { ending }] of recordings.entries()) {
      const gone = ending?.isGone && crashOf(steps, recordings[at]!, at);
      if (gone) this.#differences.set(gone.cause, gone);
      if (ending)
        this.gaps.add(
          `A sequence ended early on the ${at === 0 ? 'first' : 'second'} subject: ${ending.why}.`,
        );
      this.isOver ||= Boolean(gone);
    }
    const { differences, accepted, ...rest } = differencesOf(...recordings, this.#options.isAccepted);
    for (const cause of accepted) this.accepted.add(cause);
    for (const difference of differences) {
      const { cause, trigger } = difference;
      if (trigger.edges.length < (found.get(cause)?.edges.length ?? Infinity))
        found.set(cause, withSteps(difference, steps, recordings[0]));
    }
    return { found, ...rest };
  }
}

/** Yields drawn sequences, from each set of APIs in turn. */
export async function* sequencesOf(
  apiSets: readonly ApiSet[],
  count: number,
  seed: number,
  settings?: SharedSettings,
): AsyncGenerator<Steps> {
  for (let round = 1; round <= count; round++)
    for (const apiSet of apiSets) {
      const chance = chanceOf(seed, `${apiSet.name} ${round}`);
      const steps = await drawSequence(apiSet, chance(2 ** 31));
      yield settings ? steps.map((step) => withSharedSettings(step, settings, chance)) : steps;
    }
}

export const sharedRange = (
  sessions: readonly [Session, Session],
  api: string,
): ReturnType<Session['common']> => commonRange(sessions[0].common(api), sessions[1].common(api));

export interface Recorders extends Pick<Options, 'record'> {
  sharedSettings(): Promise<SharedSettings>;
  /** For each subject, the API of the step that it is busy with. */
  busyWith(): (string | undefined)[];
}

/**
 * Runs the work with a recorder for each subject. Both get the same names, and the versions that both have.
 */
export async function withRecorders<Result>(
  sessions: readonly [Session, Session],
  prefix: string,
  work: (recorders: Recorders) => Promise<Result>,
  interruption?: AbortSignal,
): Promise<Result> {
  const terms = {
    prefix,
    replicas: Math.max(...sessions.map(({ limits }) => limits?.replicationFactor ?? 1)),
    isCluster: sessions.some(({ nodes }) => nodes.length > 1),
  };
  const [first, second] = sessions.map(
    (session) =>
      new Recorder({ ...session, common: (api) => sharedRange(sessions, api) }, terms, interruption),
  );
  try {
    await Promise.all([first!.open(), second!.open()]);
    return await work({
      record: async (steps) => await Promise.all([first!.record(steps), second!.record(steps)]),
      sharedSettings: async () => sharedSettings(await first!.settings(), await second!.settings()),
      busyWith: () => [first!.busyWith, second!.busyWith],
    });
  } finally {
    await Promise.all([first!.close(), second!.close()]);
  }
}
