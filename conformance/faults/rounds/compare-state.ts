/**
 * Compares the state of the stepping clients at each serving node, before the next fault can heal it.
 *
 * Shape   a node that lags, or has not noticed its replacement, may answer from an old state. So a wrong
 *         answer counts only if it lasts after all faults have ended: for a few seconds at the leader or
 *         coordinator that all nodes name, and otherwise for as long as a stall. That long wait comes after
 *         the remaining faults. A fenced write that was accepted counts at once.
 */
import { show } from '../../driver/checks/values.ts';
import { thresholds } from '../../driver/thresholds.ts';
import { promised } from '../../driver/waits.ts';
import { Routes } from './cycles/routes.ts';
import type { StaggeredClients } from './cycles/staggered-clients.ts';
import { type Answer, isRight, type SteppingClient } from './cycles/stepping-client.ts';
import { lastingAnswers } from './lasting-answers.ts';
import { PostponedAnswers } from './postponed-answers.ts';
import type { RoundSession } from './session.ts';
import type { Stalls } from './stalls.ts';

interface Recovery {
  readonly stalls: Stalls;
  readonly hasWrongData: boolean;
  readonly patienceMs: number;
  readonly onStall: ((requirement: string, text: string) => (() => void) | undefined) | undefined;
  leftMs(): number;
  repair(): Promise<void>;
}

/**
 * A role may have no holder while a node is away. After so many rounds the faults end, and one is required.
 */
const mostUnservedRounds = 3;
const longestPauseMs = 1_000;
/** A round and the repair after it wait for progress about so many times. */
const waitsInRound = 3;

export class StateComparison {
  readonly #session: RoundSession;
  readonly #kinds: () => readonly StaggeredClients[];
  readonly #recovery: Recovery;
  readonly #postponed = new PostponedAnswers();
  #nodes: readonly number[] = [];

  constructor(session: RoundSession, kinds: () => readonly StaggeredClients[], recovery: Recovery) {
    this.#session = session;
    this.#kinds = kinds;
    this.#recovery = recovery;
  }

  /** Compares the state at these nodes, and then lets each client take its next step. */
  async compareAndAdvance(nodes: readonly number[]): Promise<void> {
    const session = this.#session;
    this.#nodes = nodes;
    await this.#followPostponed();

    let routes = new Routes(session, nodes);
    const answers = await this.#ask(routes);
    for (const answer of answers.filter(isRight)) this.#report(answer);

    const wrong = this.#ofActiveKinds(answers).filter((answer) => this.#isWrong(answer));
    if (wrong.length > 0) {
      await this.#decide(wrong);
      routes = new Routes(session, this.#nodes);
    }

    // A slow step goes on into the next fault.
    const isDone = session.spawn(() =>
      Promise.all(this.#stepping.map((kind) => kind.advance(routes, answers))),
    );
    await session.within(longestPauseMs, isDone);

    // The time that is left suffices for the long wait now, but not after another round.
    const spareMs = await this.#spareMs();
    if (spareMs > 0 && spareMs < waitsInRound * this.#recovery.patienceMs) await this.decidePostponed();
  }

  /** Ends all faults, and reports the postponed answers that stay wrong until a stall is certain. */
  async decidePostponed(): Promise<void> {
    const wrong = this.#postponed.all;
    if (wrong.length === 0 || this.#recovery.hasWrongData) return;
    await this.#repair();

    const lastedMs = this.#postponed.lastedMs(await this.#session.nowMs());
    this.#retire(await this.#outlastingStall(wrong, lastedMs));
    this.#postponed.keepOnly([]);
  }

  /** Returns the time that would be left for rounds after the wait for the postponed answers. */
  async #spareMs(): Promise<number> {
    const leftMs = this.#recovery.leftMs();
    if (leftMs === Infinity || this.#postponed.all.length === 0) return Infinity;

    const lastedMs = this.#postponed.lastedMs(await this.#session.nowMs());
    return leftMs - this.#recovery.stalls.certainMs({ lastedMs });
  }

  /** Repeats the postponed questions once. A kind whose answers have become right takes part again. */
  async #followPostponed(): Promise<void> {
    const wrong = this.#postponed.all;
    if (wrong.length === 0) return;

    for (const { question } of this.#postponed.keepOnly(await this.#askAgain(wrong)))
      this.#session.judge.leaveOut(
        `the verdict on one wrong answer about ${question.what}, which a later fault may have corrected`,
      );
  }

  /** Asks the questions of all clients or of the given ones, and reports the fenced writes that succeed. */
  async #ask(routes: Routes, clients?: readonly SteppingClient[]): Promise<Answer[]> {
    const kinds = clients ? this.#active : this.#stepping;
    const answers = (await Promise.all(kinds.map((kind) => kind.ask(routes, clients)))).flat();
    this.#retire(answers.filter(({ question, actual }) => question.isFencedWrite && actual === 'accepted'));
    return answers;
  }

  #ofActiveKinds(answers: readonly Answer[]): Answer[] {
    return answers.filter(({ client }) => this.#active.some((kind) => kind.has(client)));
  }

  get #active(): StaggeredClients[] {
    const { keepsCoordinatedState } = this.#session;
    return this.#kinds().filter(
      ({ isActive, isCoordinated }) => isActive && (keepsCoordinatedState || !isCoordinated),
    );
  }

  /** The active kinds without a postponed answer. */
  get #stepping(): StaggeredClients[] {
    return this.#active.filter((kind) => !this.#postponed.has(kind));
  }

  /**
   * Whether a node has answered wrongly, or a question that must be served has had no answer for several
   * rounds.
   */
  #isWrong(answer: Answer): boolean {
    const { node, client, question } = answer;
    if (node !== undefined) return !isRight(answer);

    const mayStayUnserved =
      typeof question.at === 'string' ||
      ('key' in question.at && this.#session.judge.cluster.hasKnownBug('FAULT-30'));
    return client.unservedRounds >= mostUnservedRounds && !mayStayUnserved;
  }

  /**
   * Waits briefly for the wrong answers to become right, and ends all faults if they do not. It reports those
   * that no lag explains, and postpones the others.
   */
  async #decide(wrong: readonly Answer[]): Promise<void> {
    const duringFault = await this.#unsettled(wrong);
    if (duringFault.length === 0) return;
    await this.#repair();
    const lasting = await this.#unsettled(duringFault);

    this.#retire(lasting.filter(({ isFinal }) => isFinal));
    const kinds = this.#stepping.filter((kind) => lasting.some(({ client }) => kind.has(client)));
    for (const kind of kinds) await this.#postpone(kind, lasting);

    // Faults that correct such an answer each time would hide it for good.
    const isRepeated = kinds.some((kind) => this.#postponed.wasCleared(kind));
    if (isRepeated && (await this.#spareMs()) > 0) await this.decidePostponed();
  }

  async #repair(): Promise<void> {
    await this.#recovery.repair();
    this.#nodes = this.#session.judge.cluster.nodes;
  }

  /** Postpones the lasting answers of this kind, and says that the run is waiting for the right ones. */
  async #postpone(kind: StaggeredClients, lasting: readonly Answer[]): Promise<void> {
    const answers = lasting.filter(({ client }) => kind.has(client));
    const first = answers[0]!;
    const text = `lacks the right answer about ${subjectOf(first)} (${differenceOf(first)}), and goes on with its faults`;
    const endNotice = this.#recovery.onStall?.(requirementOf(first), text);
    this.#postponed.add(kind, { answers, sinceMs: await this.#session.nowMs(), endNotice });
  }

  /** Reports the first of these answers for each kind of client, and retires that kind. */
  #retire(wrong: readonly Answer[]): void {
    for (const kind of this.#active) {
      // The first wrong answer of a kind may explain the others, and its later state is unknown.
      const first = wrong.find(({ client }) => kind.has(client));
      if (first) this.#report(first);
      kind.isActive = !first;
    }
  }

  /**
   * Repeats the wrong questions for a few seconds, and returns the answers that stay wrong. Wrong data makes
   * them irrelevant.
   */
  async #unsettled(wrong: readonly Answer[]): Promise<readonly Answer[]> {
    const session = this.#session;
    const limitMs = Math.max(thresholds.settleMs, session.judge.cluster.scaled(thresholds.settleMs));
    let lasting = wrong;
    for (let pausedMs = 0; pausedMs < limitMs && lasting.length > 0; ) {
      const pauseMs = Math.min(2 * session.intervalMs + Math.floor(pausedMs / 2), longestPauseMs);
      await session.sleep(pauseMs);
      pausedMs += pauseMs;
      lasting = await this.#askAgain(lasting);
      if (this.#recovery.hasWrongData) return [];
    }
    return lasting;
  }

  /** Repeats the wrong questions until a stall is certain, and returns the answers that are still wrong. */
  async #outlastingStall(wrong: readonly Answer[], lastedMs: number): Promise<readonly Answer[]> {
    const first = wrong[0]!;
    const awaited = promised(requirementOf(first), `the right answer about ${subjectOf(first)}`);
    const seen = (): string => differenceOf(first);
    let lasting = wrong;
    let isOver = false;

    const isSettled = this.#session.repeat(async () => {
      if (!isOver) lasting = await this.#askAgain(lasting);
      return isOver || lasting.length === 0;
    });
    const stall = await this.#recovery.stalls.wait(awaited, isSettled, { seen, lastedMs });
    isOver = true;
    return stall === undefined ? [] : lasting;
  }

  /** Repeats the questions of the clients with these wrong answers, and returns those that have lasted. */
  async #askAgain(wrong: readonly Answer[]): Promise<Answer[]> {
    const routes = new Routes(this.#session, this.#nodes);
    const clients = wrong.map(({ client }) => client);
    const answers = await this.#ask(routes, clients);
    return this.#ofActiveKinds(lastingAnswers(wrong, answers));
  }

  /** Passes an answer, right or wrong, to the session as a comparison. */
  #report(answer: Answer): void {
    const { node, actual = 'served by no node', question, after = [] } = answer;
    this.#session.compare(requirementOf(answer), {
      node,
      api: question.request[0],
      what: subjectOf(answer),
      question: question.what,
      actual,
      expected: question.expected,
      after,
      compares: 'other',
      ...(node === undefined && { consequence: 'stall' }),
    });
  }
}

const requirementOf = ({ node, question }: Answer): Answer['question']['requirement'] =>
  node === undefined ? 'GUA-096' : question.requirement;

const subjectOf = ({ question, client }: Answer): string =>
  client.name === '' ? question.what : `${question.what} (${client.name})`;

const differenceOf = ({ actual, question }: Answer): string =>
  `${show(actual ?? 'no answer')}, not ${show(question.expected)}`;
