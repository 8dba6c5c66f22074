/**
 * Runs the rounds of a test, each of which is one quick fault while clients work. After a failure they go on
 * with new topics and groups, so that a known bug hides no other one.
 *
 * The failure may have left the old topics with a single replica, so no later round destroys data. It may
 * also explain a later timeout, which therefore only ends the series.
 */
import { CaseEnded } from '../../driver/endings.ts';
import { thresholds } from '../../driver/thresholds.ts';
import { RoundState } from '../../faults/rounds/round-state.ts';
import type { WarmUps } from '../../faults/rounds/scripts/script.ts';
import { RoundSession } from '../../faults/rounds/session.ts';
import { Violation } from '../scenarios/failure.ts';
import type { ScenarioContext } from '../scenarios/model.ts';

/** The limit for new starts, each of which leaves about twenty topics behind. */
const mostNewStarts = { real: 8, virtual: 2 };

export class RoundSeries {
  /** Whether the remaining rounds cannot be run on this cluster. */
  isOver = false;
  readonly #context: ScenarioContext;
  readonly #hasFailover: boolean;
  readonly #warmUps: WarmUps = new Map();
  #rounds: RoundState;
  #newStarts = 0;
  #hasStalled = false;

  constructor(context: ScenarioContext, hasFailover: boolean) {
    this.#context = context;
    this.#hasFailover = hasFailover;
    this.#rounds = this.#newRounds();
    context.atTimeLimit(() => this.#rounds.progress.report());
  }

  async begin(): Promise<void> {
    await this.#rounds.begin(this.#hasFailover);
  }

  /** Runs one round, on new topics if the round before has failed. */
  async run(round: (rounds: RoundState) => Promise<void>): Promise<void> {
    await this.#attempt(async () => {
      if (this.#hasFailed) await this.#startAgain();
      await round(this.#rounds);
    });
    if (this.#hasFailed && this.#newStarts === mostNewStarts[this.#context.client.clock])
      this.#giveUp(`they have failed ${this.#newStarts + 1} times`);
  }

  /** Makes the last checks unless the last round has failed, and stops the clients. */
  async end(): Promise<void> {
    try {
      if (!this.#hasFailed && !this.isOver) await this.#attempt(() => this.#rounds.end());
    } finally {
      await this.close();
    }
  }

  async close(): Promise<void> {
    await this.#rounds.close();
  }

  /** Whether the cluster has stalled, or acknowledged data has gone wrong. */
  get #hasFailed(): boolean {
    return this.#hasStalled || this.#rounds.progress.hasWrongData;
  }

  /** Does the work, and catches the failures after which the series can go on or end in order. */
  async #attempt(work: () => Promise<void>): Promise<void> {
    try {
      await work();
    } catch (error) {
      const ending = error instanceof CaseEnded ? error.ending : undefined;
      const isTimeout =
        ending && ('awaited' in ending || ('cause' in ending && ending.cause === 'not-reached'));
      // The context has already recorded these failures.
      if (error instanceof Violation || ending?.kind === 'stopped') this.#hasStalled = true;
      else if (isTimeout && this.#newStarts > 0)
        this.#giveUp('the cluster has not recovered from the failure');
      else throw error;
    }
  }

  /** Ends the series on this cluster, asks for a new one, and notes the reason in the result. */
  #giveUp(reason: string): void {
    const { openEnded, noteGap } = this.#context;
    this.isOver = true;
    if (openEnded) openEnded.needsNewCluster = true;
    noteGap('not-occurred', `further rounds on the same cluster, because ${reason}`, []);
  }

  /** Ends all faults after a failure, and begins the rounds anew. */
  async #startAgain(): Promise<void> {
    const { openEnded, offers, noteGap } = this.#context;
    openEnded?.announce();
    if (offers('wipe') || offers('powerLoss'))
      noteGap('not-occurred', 'wipes and power losses after the first failure', []);

    this.#newStarts++;
    await this.#rounds.progress.endFaults();
    await this.close();
    this.#hasStalled = false;
    this.#rounds = this.#newRounds();
    await this.begin();
  }

  /** Makes rounds with names of their own, which know the time that is left and report to the context. */
  #newRounds(): RoundState {
    const context = this.#context;
    const { openEnded } = context;
    const start = this.#newStarts;
    const later: ScenarioContext = {
      ...context,
      topicName: (suffix = 't') => context.topicName(`${start}-${suffix}`),
      offers: (capability) =>
        capability !== 'wipe' && capability !== 'powerLoss' && context.offers(capability),
    };

    const session = new RoundSession(
      start === 0 ? context : later,
      () => openEnded?.findings() ?? 0,
      start > 0,
    );
    const rounds = new RoundState(session, this.#warmUps);
    rounds.progress.leftMs = () => openEnded?.leftMs?.() ?? openEnded?.runLeftMs() ?? Infinity;
    rounds.progress.isShortOfTime = () => (openEnded?.leftMs?.() ?? Infinity) < 3 * thresholds.recoveryMs;
    rounds.onRound = (how, { out, restarted }) =>
      context.showAs({ do: how, node: out.join(' and '), ...(restarted.length > 0 && { restarted }) });
    rounds.progress.onStall = (requirement, text) => openEnded?.noteLate({ requirement, text });
    return rounds;
  }
}
