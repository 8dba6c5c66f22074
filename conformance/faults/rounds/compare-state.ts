/**
 * Compares the state of the scripted clients at each serving node after a round, before the next fault can
 * heal it.
 *
 * A scripted client takes one step of its script in each round, and then has *questions*: requests whose
 * right answer it knows (`scripts/script.ts`). A *kind* is all clients with the same script. A node's *role*
 * is to lead the partition or to coordinate the group in question.
 *
 * A wrong answer may only be late: its node may lag, or may have lost its role without knowing. Waiting for
 * that in each round would leave no time for faults. So a wrong answer counts at once only if its node proves
 * its role by acknowledging a write, and then repeats the answer. An accepted write of a fenced client also
 * counts at once.
 *
 * Any other wrong answer is postponed, and counts if it outlasts a wait after the last fault. If it outlasts
 * the usual lag and a later fault corrects it, it is undecided, and the next such answer is decided at once.
 */
import { show } from '../../driver/checks/values.ts';
import { thresholds } from '../../driver/thresholds.ts';
import { promised } from '../../driver/waits.ts';
import { correctedAnswers, lastingAnswers } from './lasting-answers.ts';
import { answersOf, type Postponed, PostponedAnswers } from './postponed-answers.ts';
import { provesRole } from './scripts/proving-writes.ts';
import { Routes } from './scripts/routes.ts';
import {
  type Answer,
  isAcceptedFencedWrite,
  isProvable,
  isRight,
  type ScriptedClient,
} from './scripts/scripted-client.ts';
import type { StaggeredClients } from './scripts/staggered-clients.ts';
import type { RoundSession } from './session.ts';
import type { Stalls } from './stalls.ts';

/** The part of `Progress` that this file uses. */
interface Recovery {
  readonly stalls: Stalls;
  readonly hasWrongData: boolean;
  readonly patienceMs: number;
  readonly onStall: ((requirement: string, text: string) => (() => void) | undefined) | undefined;
  leftMs(): number;
  repair(): Promise<void>;
}

/**
 * A partition or group may have no leader or coordinator while a node is away. After so many rounds without
 * an answer, the silence is treated as a wrong answer.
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
  /** The questions whose wrong answer has outlasted the usual lag, and was right after a later fault. */
  readonly #corrected = new Set<string>();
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
    await this.#follow(this.#postponed.all);

    const routes = new Routes(session, nodes);
    const answers = await this.#ask(routes);
    for (const answer of answers.filter(isRight)) this.#report(answer);
    const postponed = await this.#postpone(answers.filter((answer) => this.#isWrong(answer)));

    const stepping = this.#stepping;
    await this.#advance(stepping, routes, answers);

    // Most lags have ended while the other kinds took their steps.
    await this.#follow(postponed);
    const late = this.#stepping.filter((kind) => !stepping.includes(kind));
    if (late.length > 0) await this.#advance(late, routes, answers);

    const lasting = this.#postponed.all.filter((each) => each.lasting);
    const hasRecurred = answersOf(lasting).some(
      ({ question, isUnconfirmed }) => !isUnconfirmed && this.#corrected.has(question.what),
    );
    if (hasRecurred || (await this.#isLastChanceFor(lasting))) await this.decidePostponed(lasting);
  }

  /**
   * Ends all faults, and reports the postponed answers that stay wrong: for a few seconds where no lag
   * explains them, and otherwise until a stall is certain.
   */
  async decidePostponed(entries = this.#postponed.all): Promise<void> {
    if (entries.length === 0 || this.#recovery.hasWrongData) return;
    await this.#recovery.repair();
    this.#nodes = this.#session.context.cluster.nodes;

    const unsettled = await this.#unsettled(answersOf(entries));
    // The repair has restarted or resumed the nodes that were silent.
    const silent = this.#ofActiveKinds(answersOf(entries)).filter(({ isUnconfirmed }) => isUnconfirmed);
    for (const answer of correctedAnswers(silent, unsettled)) this.#noteCorrected(answer);
    this.#retire(unsettled.filter(({ isFinal }) => isFinal));
    const wrong = this.#ofActiveKinds(unsettled);
    if (wrong.length > 0) this.#retire(await this.#outlastingStall(wrong));
    this.#postponed.update(entries, []);
  }

  /** Lets the clients of these kinds take their next steps. A slow step goes on into the next fault. */
  async #advance(
    kinds: readonly StaggeredClients[],
    routes: Routes,
    answers: readonly Answer[],
  ): Promise<void> {
    const isDone = this.#session.spawn(() => Promise.all(kinds.map((kind) => kind.advance(routes, answers))));
    await this.#session.within(longestPauseMs, isDone);
  }

  /** Whether the time that is left suffices to decide these entries now, but not after another round. */
  async #isLastChanceFor(entries: readonly Postponed[]): Promise<boolean> {
    const { stalls, patienceMs } = this.#recovery;
    const leftMs = this.#recovery.leftMs();
    if (leftMs === Infinity || entries.length === 0) return false;

    const spareMs = leftMs - this.#settleMs - stalls.certainMs;
    return spareMs > 0 && spareMs < waitsInRound * patienceMs;
  }

  /** Reports the wrong answers that their nodes confirm, postpones the others, and returns their entries. */
  async #postpone(wrong: readonly Answer[]): Promise<Postponed[]> {
    await this.#retireConfirmed(this.#ofActiveKinds(wrong));
    const earlier = this.#postponed.all;
    const nowMs = await this.#session.nowMs();
    for (const kind of this.#stepping) this.#postponed.add(kind, wrong, nowMs);
    return this.#postponed.all.filter((each) => !earlier.includes(each));
  }

  /** Repeats the postponed questions once. A kind whose answers have become right takes part again. */
  async #follow(entries: readonly Postponed[]): Promise<void> {
    if (entries.length === 0) return;
    const before = answersOf(entries);
    const remaining = await this.#askAgain(before);
    await this.#retireConfirmed(remaining);

    for (const answer of correctedAnswers(this.#ofActiveKinds(before), remaining))
      this.#noteCorrected(answer);
    const emptied = this.#postponed.update(entries, this.#ofActiveKinds(remaining));

    const nowMs = await this.#session.nowMs();
    for (const entry of entries.filter((each) => !emptied.includes(each))) this.#measure(entry, nowMs);
  }

  /** Marks the confirmed answers of the entry once they have outlasted the usual lag. */
  #measure(entry: Postponed, nowMs: number): void {
    const isConfirmed = entry.answers.some(({ isUnconfirmed }) => !isUnconfirmed);
    entry.sinceMs = isConfirmed ? (entry.sinceMs ?? nowMs) : undefined;
    if (entry.sinceMs === undefined || nowMs - entry.sinceMs < this.#settleMs) return;

    entry.answers = entry.answers.map((each) => (each.isUnconfirmed ? each : { ...each, hasLasted: true }));
    if (!entry.lasting) this.#noteLasting(entry);
  }

  /** Leaves an answer undecided that has outlasted the usual lag, and is right after a later fault. */
  #noteCorrected({ question: { requirement, what, expected }, actual, node, hasLasted }: Answer): void {
    if (!hasLasted || node === undefined || this.#corrected.has(what)) return;
    this.#corrected.add(what);
    this.#session.leaveUndecided(
      requirement,
      `${what}, which a later fault may have corrected`,
      actual,
      expected,
    );
  }

  /** Tells the user that the run is waiting for the right answer. */
  #noteLasting(entry: Postponed): void {
    const first = entry.answers.find(({ isUnconfirmed }) => !isUnconfirmed)!;
    const text = `lacks the right answer about ${subjectOf(first)} (${differenceOf(first)}), and goes on with its faults`;
    // A role may have no holder for as long as the faults go on.
    const endNotice = isServed(first) ? this.#recovery.onStall?.(requirementOf(first), text) : undefined;
    entry.lasting = { endNotice };
  }

  /**
   * Reports the first wrong answer of each kind that no lag can explain, if its node acknowledges a write in
   * its role and then answers wrongly again.
   */
  async #retireConfirmed(wrong: readonly Answer[]): Promise<void> {
    const confirm = async (kind: StaggeredClients): Promise<Answer[]> => {
      const first = wrong.find((each) => kind.has(each.client) && isProvable(each));
      if (!first || !(await provesRole(this.#session, first.node!, first.question.at))) return [];
      return (await this.#askAgain([first])).filter((each) => isProvable(each) && each.node === first.node);
    };
    this.#retire((await Promise.all(this.#active.map(confirm))).flat());
  }

  /** Asks the questions of all clients or of the given ones, and reports the fenced writes that succeed. */
  async #ask(routes: Routes, clients?: readonly ScriptedClient[]): Promise<Answer[]> {
    const kinds = clients ? this.#active : this.#stepping;
    const answers = (await Promise.all(kinds.map((kind) => kind.ask(routes, clients)))).flat();
    this.#retire(answers.filter(isAcceptedFencedWrite));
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

  /** The longest usual lag. */
  get #settleMs(): number {
    return Math.max(thresholds.settleMs, this.#session.context.cluster.scaled(thresholds.settleMs));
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

    if (client.unservedRounds < mostUnservedRounds || typeof question.at === 'string') return false;

    const part = 'the verdict on a coordinator that has not answered for several rounds';
    return !('key' in question.at && this.#session.context.cluster.avoidsKnownBug('FAULT-30', part));
  }

  /** Reports the first of these answers for each kind of client, and takes that kind out of the rounds. */
  #retire(wrong: readonly Answer[]): void {
    for (const kind of this.#active) {
      // The first wrong answer of a kind may explain the others, and its later state is unknown.
      const first = wrong.find(({ client }) => kind.has(client));
      if (first) this.#report(first);
      kind.isActive = !first;
    }
  }

  /**
   * Repeats the wrongly answered questions for a few seconds, and returns the answers that stay wrong. It
   * returns none once acknowledged data is lost or changed, which would explain them.
   */
  async #unsettled(wrong: readonly Answer[]): Promise<readonly Answer[]> {
    const session = this.#session;
    let lasting = wrong;
    for (let pausedMs = 0; pausedMs < this.#settleMs && lasting.length > 0;) {
      const pauseMs = Math.min(2 * session.intervalMs + Math.floor(pausedMs / 2), longestPauseMs);
      await session.sleep(pauseMs);
      pausedMs += pauseMs;
      lasting = await this.#askAgain(lasting);
      if (this.#recovery.hasWrongData) return [];
    }
    return lasting;
  }

  /** Repeats the wrong questions until a stall is certain, and returns the answers that are still wrong. */
  async #outlastingStall(wrong: readonly Answer[]): Promise<readonly Answer[]> {
    const first = wrong[0]!;
    const awaited = promised(requirementOf(first), `the right answer about ${subjectOf(first)}`);
    const seen = (): string => differenceOf(first);
    let lasting = wrong;
    let isOver = false;

    const isSettled = this.#session.repeat(async () => {
      if (!isOver) lasting = await this.#askAgain(lasting);
      return isOver || lasting.length === 0;
    });
    const stall = await this.#recovery.stalls.wait(awaited, isSettled, { seen });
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

const isServed = ({ node }: Answer): boolean => node !== undefined;

/**
 * Returns the requirement that a wrong answer violates. A question that no node has served falls under
 * GUA-096.
 */
const requirementOf = ({ node, question }: Answer): Answer['question']['requirement'] =>
  node === undefined ? 'GUA-096' : question.requirement;

const subjectOf = ({ question, client }: Answer): string =>
  client.name === '' ? question.what : `${question.what} (${client.name})`;

const differenceOf = ({ actual, question }: Answer): string =>
  `${show(actual ?? 'no answer')}, not ${show(question.expected)}`;
