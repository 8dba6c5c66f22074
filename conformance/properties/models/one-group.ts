/**
 * The model `one-group`, of consumers with the classic protocol. In its random steps, each consumer does what
 * a client would do next, and now and then one leaves, crashes or hangs.
 *
 * Timeouts decide who is in a generation, so the model predicts no answer. It checks that the consumers never
 * contradict each other.
 */

import { errorName } from '../../../spec/protocol/errors.ts';
import { UNKNOWN_SERVER_ERROR, UNSUPPORTED_VERSION } from '../../../spec/protocol/generated/error-codes.ts';
import { unexpected } from '../../driver/endings.ts';
import { findGroup, type Group, groupApis } from '../../testkit/groups/classic-group.ts';
import { decodeText, type Member } from '../../testkit/groups/classic-member.ts';
import { encodeText } from '../../testkit/groups/classic-requests.ts';
import { fetchOffset } from '../../testkit/groups/committed-offsets.ts';
import type { Tree } from '../../wire/tree.ts';
import { between, listOf, oneOf } from '../scenarios/fields.ts';
import { type Model, type ScenarioContext, stepKind } from '../scenarios/model.ts';

const size = 4;
const consumerField = between(0, size - 1);
const times = { sessionTimeoutMs: 30_000, rebalanceTimeoutMs: 2_000 };
/** How long one move waits for the response to JoinGroup or SyncGroup. */
const patienceMs = 20;
/** Most rounds only look whether a response has come. */
const mostRounds = 1_500;

/** The time for which a consumer hangs, which is longer than the others wait for it. */
const hangsMs = 5_000;

interface Consumer {
  member: Member;
  /** It does nothing before this time. */
  hangsUntil: number;
  phase: 'new' | 'joining' | 'joined' | 'syncing' | 'stable';
}

/** What the members of one generation were told. */
interface Generation {
  readonly common: string;
  readonly members: Set<string>;
  assigned?: readonly string[];
}

class GroupHistory {
  readonly #context: ScenarioContext;
  readonly #group: Group;
  readonly #topic: string;
  readonly #consumers: Consumer[] = [];
  readonly #generations = new Map<number, Generation>();
  #committed = 0n;

  private constructor(context: ScenarioContext, group: Group, topic: string) {
    this.#context = context;
    this.#group = group;
    this.#topic = topic;
  }

  /** Creates a topic and a group of consumers that have not joined yet. */
  static async begin(context: ScenarioContext): Promise<GroupHistory> {
    const topic = context.topicName();
    await context.client.createTopic(topic);
    const group = await findGroup(context);
    const history = new GroupHistory(context, group, topic);
    for (let i = 0; i < size; i++)
      history.#consumers.push({ member: await group.member(times), phase: 'new', hangsUntil: 0 });
    await history.#requireQuickRounds();
    return history;
  }

  /**
   * Makes the case untestable if a round of the consumers is too slow. If one round outlasts the rebalance
   * timeout, the consumers remove each other without end.
   */
  async #requireQuickRounds(): Promise<void> {
    const { client, untestable } = this.#context;
    const mostMs = times.rebalanceTimeoutMs / 2;
    let roundMs = Number.POSITIVE_INFINITY;
    // A single slow round may be a pause of the machine.
    for (let count = 0; count < 5 && roundMs > mostMs; count++) {
      const before = await client.now();
      await this.#consumers[0]!.member.poll(patienceMs);
      roundMs = Math.round(size * ((await client.now()).monotonicMs - before.monotonicMs));
    }
    if (roundMs > mostMs)
      untestable(
        `a round of the consumers takes ${roundMs} ms with the round trips and --timeout-scale of this run, too long for their timeouts`,
      );
  }

  /** Moves all consumers in turn, until they are stable in the newest generation. */
  async settle(): Promise<void> {
    const isSettled = (): boolean => {
      const newest = Math.max(...this.#generations.keys());
      return this.#consumers.every(({ member, phase }) => phase === 'stable' && member.generation === newest);
    };
    for (let round = 0; round < mostRounds && !isSettled(); round++)
      for (const at of this.#consumers.keys()) await this.move(at);
    this.#context.check(
      'GRP-004.1',
      'whether all consumers come to be in one generation',
      isSettled(),
      true,
      'cluster-state',
    );
  }

  /** Lets one consumer take its next step: send a request, wait for its response, or work. */
  async move(at: number): Promise<void> {
    const { client } = this.#context;
    const consumer = this.#consumers[at]!;
    const { member, phase } = consumer;
    if (consumer.hangsUntil > (await client.now()).monotonicMs) await client.sleep(patienceMs);
    else if (phase === 'new' || phase === 'joined') await this.#ask(consumer);
    else if (phase === 'stable') await this.#work(consumer);
    else {
      const answer = await member.poll(patienceMs);
      if (answer !== undefined) this.#answered(consumer, answer);
    }
  }

  /**
   * Lets a stable consumer leave, crash or hang. After a consumer has left or crashed, another one takes its
   * place.
   */
  async end(at: number, how: 'leave' | 'crash' | 'hang'): Promise<void> {
    const consumer = this.#consumers[at]!;
    if (consumer.phase !== 'stable') return;
    if (how === 'hang') {
      consumer.hangsUntil = (await this.#context.client.now()).monotonicMs + hangsMs;
      return;
    }
    if (how === 'leave') await consumer.member.leave();
    await consumer.member.connection.close();
    consumer.member = await this.#group.member(times);
    consumer.phase = 'new';
  }

  /** Sends the consumer's JoinGroup, or after joining its SyncGroup. */
  async #ask(consumer: Consumer): Promise<void> {
    const { member } = consumer;
    if (consumer.phase === 'new') {
      await member.sendJoin();
      consumer.phase = 'joining';
      return;
    }
    const ids = ((member.joined.members ?? []) as readonly Tree[]).map(({ memberId }) => memberId as string);
    const share = (id: string): Uint8Array => encodeText(`${member.generation} ${id}`);
    await member.sendSync(Object.fromEntries(ids.map((id) => [id, share(id)])));
    consumer.phase = 'syncing';
  }

  /** Checks the response to JoinGroup or SyncGroup, and advances the consumer's phase. */
  #answered(consumer: Consumer, answer: Tree): void {
    const { member, phase } = consumer;
    if (answer.errorCode === UNKNOWN_SERVER_ERROR || answer.errorCode === UNSUPPORTED_VERSION)
      unexpected(
        'error-answer',
        `${phase === 'joining' ? 'JoinGroup' : 'SyncGroup'} returned ${errorName(answer.errorCode)}`,
        'error',
      );
    if (answer.errorCode !== 0) this.#again(consumer, answer.errorCode);
    else if (phase === 'joining') {
      member.took(answer);
      this.#compare(member);
      consumer.phase = 'joined';
    } else {
      const wanted = `${member.generation} ${member.id}`;
      this.#context.check('GRP-015', 'the assignment of a member', decodeText(answer.assignment), wanted);
      consumer.phase = 'stable';
    }
  }

  /** Checks that all members of a generation agree, and that its leader knows them all. */
  #compare({ id, generation, joined }: Member): void {
    const common = `protocol ${joined.protocolName}, leader ${joined.leader}`;
    const known = this.#generations.get(generation) ?? { common, members: new Set<string>() };
    this.#generations.set(generation, known);
    known.members.add(id);
    this.#context.check(
      'GRP-004.1',
      `protocol and leader of generation ${generation}`,
      common,
      known.common,
      'cluster-state',
    );
    if (joined.leader === id)
      known.assigned = (joined.members as readonly Tree[]).map(({ memberId }) => memberId as string);
    const missing =
      known.assigned === undefined
        ? []
        : [...known.members].filter((each) => !known.assigned!.includes(each));
    this.#context.check(
      'GRP-004.2',
      `the members that the leader of generation ${generation} does not know`,
      missing,
      [],
      'cluster-state',
    );
  }

  /** Lets a stable consumer send a heartbeat and a commit, and checks the results. */
  async #work(consumer: Consumer): Promise<void> {
    const { client, check } = this.#context;
    const { member } = consumer;
    const newest = Math.max(...this.#generations.keys());
    const code = await member.heartbeat();
    if (code === 0)
      check(
        'GRP-006.2',
        'the generation of an accepted Heartbeat',
        member.generation,
        newest,
        'cluster-state',
      );
    const offset = this.#committed + 1n;
    const isCommitted = (await member.commit(this.#topic, offset)) === 0;
    if (isCommitted) this.#committed = offset;
    // During a rebalance (REBALANCE_IN_PROGRESS, 27), a member may still commit what it has read.
    if (code !== 0 && code !== 27)
      check(
        'GOF-005.1',
        `whether a commit is accepted after a Heartbeat with error ${code}`,
        isCommitted,
        false,
      );
    if (code !== 0) {
      this.#again(consumer, code);
      return;
    }
    const { committedOffset } = await fetchOffset(client, this.#group.id, this.#topic);
    check(
      'GOF-004.1',
      'the committed offset',
      committedOffset,
      this.#committed === 0n ? -1n : this.#committed,
    );
  }

  /**
   * Makes a consumer join again after an error: with its id if only the generation has ended, and as a new
   * member otherwise.
   */
  #again(consumer: Consumer, code: unknown): void {
    if (code !== 27) consumer.member.id = '';
    consumer.phase = 'new';
  }
}

/** Lets the consumers go on until the group is stable. */
const settle = async (history: GroupHistory): Promise<void> => await history.settle();

const move = stepKind(
  20,
  { consumers: listOf(consumerField, 1, 12) },
  async (history: GroupHistory, step) => {
    for (const at of step.consumers) await history.move(at);
  },
);

const end = stepKind(
  10,
  { consumer: consumerField, how: oneOf('leave', 'crash', 'hang') },
  async (history: GroupHistory, step) => await history.end(step.consumer, step.how),
);

export const oneGroup: Model<GroupHistory> = {
  name: 'one-group',
  why: 'Consumers join, leave, hang and crash in every order, and must never disagree about their group.',
  checks: ['GRP-004', 'GRP-006', 'GRP-015', 'GOF-004', 'GOF-005'],
  apis: { ...groupApis, OffsetCommit: 2 },
  steps: { move, end, settle: stepKind(3, {}, settle) },

  async begin(context) {
    const history = await GroupHistory.begin(context);
    await history.settle();
    return history;
  },

  end: settle,
};
