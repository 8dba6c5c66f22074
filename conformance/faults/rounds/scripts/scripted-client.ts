/**
 * One client that goes through its *script* again and again (`script.ts`). It takes one *step* in each round
 * of faults, such as joining a group, and then asks *questions*: requests whose right answer it knows. Steps
 * and questions never overlap, because the right answers are unknown during a step.
 */
import { isDeepStrictEqual } from 'node:util';
import { UNKNOWN_SERVER_ERROR } from '../../../../spec/protocol/generated/error-codes.ts';
import { protocolRetriableErrors } from '../../../driver/client/retriable-errors.ts';
import type { RecentExchanges } from '../../../driver/client/transcript.ts';
import { firstErrorOf } from '../../../driver/responses/wrong-response.ts';
import { thresholds } from '../../../driver/thresholds.ts';
import type { Tree } from '../../../wire/tree.ts';
import type { RoundSession } from '../session.ts';
import type { Routes } from './routes.ts';
import type { Question, Script, ScriptStep } from './script.ts';

export interface Answer {
  readonly client: ScriptedClient;
  readonly question: Question;
  /** The node that has served the question, if any has. */
  readonly node?: number;
  readonly actual?: unknown;
  /**
   * Whether at most a brief lag can explain a wrong answer, because all serving nodes agree that this node is
   * the leader or coordinator.
   */
  readonly isFinal?: boolean;
  /** The question was repeated, and its node has not answered it again. */
  readonly isUnconfirmed?: boolean;
  /** The node has repeated this wrong answer after the usual lag. */
  readonly hasLasted?: boolean;
  readonly after?: RecentExchanges;
}

export const isRight = ({ actual, question }: Answer): boolean =>
  isDeepStrictEqual(actual, question.expected);

/** Whether no lag explains this answer, if it is wrong and its node has the role. */
export const isProvable = ({ isFinal, question }: Answer): boolean => isFinal === true && !question.mayLag;

export const isAcceptedFencedWrite = ({ question, actual }: Answer): boolean =>
  question.isFencedWrite === true && actual === 'accepted';

export class ScriptedClient {
  /** The number of steps of its script that it has taken, and the number that it should have. */
  taken = 0;
  due = 0;
  /** The rounds in a row after which no node has served one of its questions. */
  unservedRounds = 0;
  /** The name of its group, topic or transactional id. */
  name = '';
  readonly #session: RoundSession;
  readonly #nextScript: () => Script;
  #script: Script;
  #isBusy = false;
  /** When the cluster last heard from the client. The session of a group member expires from then on. */
  #heardMs = 0;

  constructor(session: RoundSession, newClient: (client: ScriptedClient) => () => Script) {
    this.#session = session;
    this.#nextScript = newClient(this);
    this.#script = this.#nextScript();
  }

  get steps(): ScriptStep[] {
    return this.#script.steps.filter(({ apis = {} }) => this.#session.offers(apis));
  }

  /** Makes one more step due, unless the client is behind or its state could not be compared. */
  scheduleStep(): void {
    if (this.#isBusy || this.taken < this.due || this.unservedRounds > 0) return;
    if (this.taken === this.steps.length) this.#beginScript();
    this.due = this.taken + 1;
  }

  /** Takes the steps that are due, and returns whether all have succeeded. */
  async catchUp(routes: Routes): Promise<boolean> {
    await this.#exclusively(async () => {
      while (this.taken < this.due) {
        const step = this.steps[this.taken]!;
        const { nodes } = await routes.holdersOf(step.at);
        if (nodes.length === 0) return;

        this.#heardMs = await this.#session.nowMs();
        if (!(await step.send(nodes[this.taken % nodes.length]!))) return this.#beginScript();
        this.taken++;
      }
    });
    return this.taken === this.due;
  }

  /** Asks its questions at each node that has their role. It has no answers while a step is under way. */
  async ask(routes: Routes, skipped: ReadonlySet<string>): Promise<Answer[]> {
    const answers: Answer[] = [];
    await this.#exclusively(async () => {
      const nowMs = await this.#session.nowMs();
      const mayHaveExpired = nowMs - this.#heardMs > (this.#script.expiresAfterMs ?? Infinity);
      if (this.taken > 0 && mayHaveExpired) this.#beginScript();

      const questions = this.#script
        .questions()
        .filter(({ what, requirement }) => !skipped.has(what) && this.#session.context.enforces(requirement));
      for (const question of questions) answers.push(...(await this.#answersTo(question, routes)));
      // A wrong DescribeGroups response is no sign of an expired session: the heartbeat beside it has still
      // extended that.
      const isHeard = (answer: Answer): boolean =>
        isRight(answer) || (answer.node !== undefined && answer.question.mayLag === 'briefly');
      if (answers.length > 0 && answers.every(isHeard)) this.#heardMs = nowMs;
    });
    return answers;
  }

  /**
   * Asks each node that is named as the leader or coordinator, and returns the answers without a retriable
   * error. If there is none, it returns one entry without a node.
   */
  async #answersTo(question: Question, routes: Routes): Promise<Answer[]> {
    const { at, request, mayLag } = question;
    const { nodes, isAgreed } = await routes.holdersOf(at);
    const askNode = async (node: number): Promise<Answer[]> => {
      const response = await this.#session.ask(node, request, thresholds.stallMs);
      const error = response && firstErrorOf(response as Tree);
      const mayPass =
        protocolRetriableErrors.has(error) || (error && this.#session.storage.excusesError(node));
      if (!response || (at !== 'broker' && mayPass)) return [];

      // A response with an error is not attached to the check. The runner would take the error for a
      // temporary one, and let a retry of the test clear the failure (`retry-rule.ts`).
      const after = error ? [] : this.#session.exchangeOf(node, request[0]);
      const actual = question.read(response);
      const isFinal = isAgreed && mayLag !== true && error !== UNKNOWN_SERVER_ERROR;
      return actual === undefined ? [] : [{ client: this, question, node, actual, isFinal, after }];
    };

    const answers = (await Promise.all(nodes.map(askNode))).flat();
    return answers.length > 0 ? answers : [{ client: this, question }];
  }

  #beginScript(): void {
    this.#script = this.#nextScript();
    this.taken = 0;
  }

  /** Runs the work, or skips it if other work of this client is under way. */
  async #exclusively(work: () => Promise<void>): Promise<void> {
    if (this.#isBusy) return;
    this.#isBusy = true;
    await work();
    this.#isBusy = false;
  }
}
