/**
 * The clients of one kind, each at another step of their script, so that every state meets every fault.
 *
 * A *script* is a list of requests, of which a client sends one in each round, such as join, rebalance and
 * leave. After each step the client asks *questions*, whose right answers it knows (`script.ts`). A *kind* is
 * all clients with the same script.
 *
 * As a warm-up, one client first goes through the whole script without a fault. An answer that is wrong even
 * then is reported, and its question is not asked after faults.
 */
import { endingOf } from '../../../driver/endings.ts';
import { thresholds } from '../../../driver/thresholds.ts';
import type { RoundSession } from '../session.ts';
import { Routes } from './routes.ts';
import type { ScriptKind, WarmUp, WarmUps } from './script.ts';
import {
  type Answer,
  isAcceptedFencedWrite,
  isProvable,
  isRight,
  ScriptedClient,
} from './scripted-client.ts';

/**
 * The number of clients under a simulated clock. It is small, because there the requests take the time, and
 * not the failovers.
 */
const simulatedClients = 2;

export class StaggeredClients {
  readonly kind: ScriptKind;
  /** Whether the clients take part in the rounds. */
  isActive = false;
  readonly #session: RoundSession;
  readonly #stepping: ScriptedClient[];
  readonly #all: ScriptedClient[];
  readonly #warmUp: WarmUp;

  constructor(session: RoundSession, kind: ScriptKind, warmUps: WarmUps) {
    this.kind = kind;
    // Only the first warm-up is kept. A later one may fail because the cluster is still recovering.
    this.#warmUp = structuredClone(warmUps.get(kind)) ?? { hasFailed: false, skipped: new Set() };
    if (!warmUps.has(kind)) warmUps.set(kind, this.#warmUp);
    this.#session = session;

    const first = this.#newClient(0);
    const { steps } = first;
    const count = kind.clients ?? (session.context.client.clock === 'real' ? steps.length : simulatedClients);
    const others = Array.from({ length: count - 1 }, (_, at) =>
      this.#newClient(Math.ceil(((at + 1) * steps.length) / count)),
    );
    // These clients stop at their step for good, so that their state gets older than any snapshot.
    const resting = steps.flatMap(({ growsOld }, at) => (growsOld ? this.#newClient(at + 1) : []));
    this.#stepping = [first, ...others];
    this.#all = [...this.#stepping, ...resting];
  }

  /** Whether a coordinator keeps their state. */
  get isCoordinated(): boolean {
    return this.kind.needs === 'commits' || this.kind.needs === 'transactions';
  }

  /**
   * Tries the whole script, and brings the other clients to their steps. It does not wait again for what has
   * failed in the first warm-up.
   */
  async begin(): Promise<void> {
    if (this.#warmUp.hasFailed) return;
    const [first, ...others] = this.#all;
    const tasks = [this.#tryScript(first!), ...others.map((client) => this.#reachDueStep(client))];
    const [works] = await Promise.all(tasks.map((task) => task.catch((error) => this.#asUnserved(error))));

    const { noteGap } = this.#session.context;
    this.isActive = works!;
    this.#warmUp.hasFailed = !works;
    if (!works)
      noteGap('not-offered', `${this.kind.name}, which the subject did not serve before the first fault`, []);
    for (const what of this.#warmUp.skipped)
      noteGap('not-occurred', `${what} after faults, which was not right before the first one`, []);
  }

  /** Asks the questions of its clients, or of those among the given ones. */
  async ask(routes: Routes, among: readonly ScriptedClient[] = this.#all): Promise<Answer[]> {
    const clients = this.#all.filter((client) => among.includes(client));
    return (await Promise.all(clients.map((client) => client.ask(routes, this.#warmUp.skipped)))).flat();
  }

  /**
   * Lets each client take its next step. One whose step has failed begins the script again, and returns to
   * its place.
   */
  async advance(routes: Routes, answers: readonly Answer[]): Promise<void> {
    for (const client of this.#all) {
      const isUnserved = answers.some((each) => each.client === client && each.node === undefined);
      client.unservedRounds = isUnserved ? client.unservedRounds + 1 : 0;
    }

    for (const client of this.#stepping) client.scheduleStep();
    await Promise.all(this.#all.map((client) => client.catchUp(routes)));
  }

  has(client: ScriptedClient): boolean {
    return this.#all.includes(client);
  }

  #newClient(due: number): ScriptedClient {
    const session = this.#session;
    const client = new ScriptedClient(session, (named) => {
      const newName = (): string => {
        named.name = session.newName();
        return named.name;
      };
      return this.kind.newClient(session, newName);
    });
    client.due = due;
    return client;
  }

  /**
   * Takes the client through its script once, and returns whether all steps succeed. Questions that get wrong
   * answers are skipped from then on.
   */
  async #tryScript(client: ScriptedClient): Promise<boolean> {
    const { cluster } = this.#session.context;
    const lagEndMs =
      (await this.#session.nowMs()) + cluster.scaled(cluster.waits.failoverMs ?? thresholds.failoverMs);

    while (client.taken < client.steps.length) {
      client.scheduleStep();
      if (!(await this.#reachDueStep(client))) return false;

      for (const answer of await this.#wrongAnswersOf(client, lagEndMs)) {
        if (!this.#warmUp.skipped.has(answer.question.what)) this.#report(answer);
        this.#warmUp.skipped.add(answer.question.what);
      }
    }
    return true;
  }

  /**
   * Asks the client's questions until no lag can explain the wrong answers, and returns these. Answers that
   * may lag for long are repeated until `lagEndMs`, and all others for a few seconds.
   */
  async #wrongAnswersOf(client: ScriptedClient, lagEndMs: number): Promise<Answer[]> {
    const accepted: Answer[] = [];
    let wrong: Answer[] = [];
    const ask = async (routes: Routes): Promise<boolean> => {
      const answers = await client.ask(routes, this.#warmUp.skipped);
      accepted.push(...answers.filter(isAcceptedFencedWrite));
      wrong = answers.filter((answer) => !isRight(answer));
      return wrong.every(isProvable);
    };

    do await this.#retry(ask);
    while (
      wrong.some(({ node, isFinal }) => node !== undefined && !isFinal) &&
      (await this.#session.nowMs()) < lagEndMs
    );
    return [...accepted, ...wrong];
  }

  /** Reports an answer of the warm-up. One that no node has served is no wrong answer. */
  #report(answer: Answer): void {
    const { question, node, actual, isFinal, after = [] } = answer;
    const { withoutFault = question.requirement, what, expected, request } = question;
    if (node === undefined) return;

    if (!isFinal && !isAcceptedFencedWrite(answer))
      this.#session.leaveUndecided(withoutFault, what, actual, expected);
    else {
      const meaning = { api: request[0], question: what, after, compares: 'other' } as const;
      this.#session.reportBeforeFaults(withoutFault, `${what} at node ${node}`, actual, expected, meaning);
    }
  }

  /** Lets the client take its due steps, with retries for a few seconds, and returns whether it has. */
  #reachDueStep(client: ScriptedClient): Promise<boolean> {
    return this.#retry((routes) => client.catchUp(routes));
  }

  /** Repeats the attempt at growing intervals, and returns whether it succeeds within a few seconds. */
  async #retry(attempt: (routes: Routes) => Promise<boolean>): Promise<boolean> {
    const session = this.#session;
    const endMs = (await session.nowMs()) + thresholds.settleMs;
    for (let pauseMs = 2 * session.intervalMs; ; pauseMs *= 2) {
      if (await attempt(new Routes(session, session.context.cluster.nodes))) return true;

      const leftMs = endMs - (await session.nowMs());
      if (leftMs <= 0) return false;
      await session.sleep(Math.ceil(Math.min(pauseMs, leftMs)));
    }
  }

  /** Reports an unreadable response, and takes it for a feature that does not work. */
  #asUnserved(error: unknown): false {
    const ending = endingOf(error);
    if (ending?.kind !== 'unexpected') throw error;
    this.#session.reportEnding(ending);
    return false;
  }
}
