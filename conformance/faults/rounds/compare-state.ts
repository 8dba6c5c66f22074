/**
 * Compares the state of the stepping clients at each serving node, before the next fault can heal it.
 *
 * Shape   a node that lags, or has not noticed its replacement, may answer from an old state. So a wrong
 *         answer counts only if it lasts after all faults have ended: for a few seconds at the leader or
 *         coordinator that all nodes name, and otherwise for as long as a stall. A fenced write that was
 *         accepted counts at once.
 */
import { show } from '../../driver/checks/values.ts';
import { thresholds } from '../../driver/thresholds.ts';
import { promised } from '../../driver/waits.ts';
import { Routes } from './cycles/routes.ts';
import type { StaggeredClients } from './cycles/staggered-clients.ts';
import { type Answer, isRight, type SteppingClient } from './cycles/stepping-client.ts';
import { lastingAnswers } from './lasting-answers.ts';
import type { RoundSession } from './session.ts';
import type { Stalls } from './stalls.ts';

interface Recovery {
  readonly stalls: Stalls;
  readonly hasWrongData: boolean;
  repair(): Promise<void>;
}

/**
 * A role may have no holder while a node is away. After so many rounds the faults end, and one is required.
 */
const mostUnservedRounds = 3;
const longestPauseMs = 1_000;

/** The comparison of one round. */
export class StateComparison {
  readonly #session: RoundSession;
  readonly #kinds: readonly StaggeredClients[];
  readonly #recovery: Recovery;
  #nodes: readonly number[] = [];
  /** The answers that have been wrong each time. */
  #lasting: Answer[] = [];

  constructor(session: RoundSession, kinds: readonly StaggeredClients[], recovery: Recovery) {
    this.#session = session;
    this.#kinds = kinds;
    this.#recovery = recovery;
  }

  /** Compares the state at these nodes, and then lets each client take its next step. */
  async compareAndAdvance(nodes: readonly number[]): Promise<void> {
    const session = this.#session;
    let routes = new Routes(session, nodes);
    const answers = await this.#ask(routes);
    for (const answer of answers.filter(isRight)) this.#report(answer);

    this.#nodes = nodes;
    this.#lasting = this.#ofActiveKinds(answers).filter((answer) => this.#isWrong(answer));
    if (this.#lasting.length > 0) {
      await this.#decide();
      routes = new Routes(session, this.#nodes);
    }

    // A slow step goes on into the next fault.
    const isDone = session.spawn(() =>
      Promise.all(this.#active.map((kind) => kind.advance(routes, answers))),
    );
    await session.within(longestPauseMs, isDone);
  }

  /** Asks the questions of all clients or of the given ones, and reports the fenced writes that succeed. */
  async #ask(routes: Routes, clients?: readonly SteppingClient[]): Promise<Answer[]> {
    const answers = (await Promise.all(this.#active.map((kind) => kind.ask(routes, clients)))).flat();
    this.#retire(answers.filter(({ question, actual }) => question.isFencedWrite && actual === 'accepted'));
    return answers;
  }

  #ofActiveKinds(answers: readonly Answer[]): Answer[] {
    return answers.filter(({ client }) => this.#active.some((kind) => kind.has(client)));
  }

  get #active(): StaggeredClients[] {
    const { keepsCoordinatedState } = this.#session;
    return this.#kinds.filter(
      ({ isActive, isCoordinated }) => isActive && (keepsCoordinatedState || !isCoordinated),
    );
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
   * Waits for the wrong answers to become right, and ends all faults if they do not. It reports those that
   * last.
   */
  async #decide(): Promise<void> {
    if (await this.#settles()) return;
    await this.#recovery.repair();
    this.#nodes = this.#session.judge.cluster.nodes;
    if (await this.#settles()) return;

    const final = this.#lasting.filter(({ isFinal }) => isFinal);
    this.#retire(final.length > 0 ? final : await this.#outlastingStall());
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
   * Repeats the wrong questions for a few seconds. Returns whether all become right, or wrong data makes them
   * irrelevant.
   */
  async #settles(): Promise<boolean> {
    const session = this.#session;
    const limitMs = Math.max(thresholds.settleMs, session.judge.cluster.scaled(thresholds.settleMs));
    for (let pausedMs = 0; pausedMs < limitMs; ) {
      const pauseMs = Math.min(2 * session.intervalMs + Math.floor(pausedMs / 2), longestPauseMs);
      await session.sleep(pauseMs);
      pausedMs += pauseMs;
      if ((await this.#askAgain()) || this.#recovery.hasWrongData) return true;
    }
    return false;
  }

  /** Repeats the wrong questions until a stall is certain, and returns the answers that are still wrong. */
  async #outlastingStall(): Promise<Answer[]> {
    const first = this.#lasting[0]!;
    const awaited = promised(requirementOf(first), `the right answer about ${subjectOf(first)}`);
    const seen = (): string => `${show(first.actual ?? 'no answer')}, not ${show(first.question.expected)}`;
    let isOver = false;

    const isSettled = this.#session.repeat(async () => isOver || (await this.#askAgain()));
    const stall = await this.#recovery.stalls.wait(awaited, isSettled, { seen });
    isOver = true;
    return stall === undefined ? [] : this.#lasting;
  }

  /**
   * Repeats the questions of the clients with wrong answers, and returns whether none of these has lasted.
   */
  async #askAgain(): Promise<boolean> {
    const routes = new Routes(this.#session, this.#nodes);
    const before = this.#lasting;
    const clients = before.map(({ client }) => client);
    const answers = await this.#ask(routes, clients);

    this.#lasting = this.#ofActiveKinds(lastingAnswers(before, answers));
    return this.#lasting.length === 0;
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
