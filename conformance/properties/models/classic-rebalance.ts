/**
 * A group with the classic protocol as a state machine, which checks each answer of a rebalance.
 *
 * A member that sends JoinGroup or SyncGroup waits until the model knows that its answer is due.
 */
import type { RequirementId } from '../../../spec/requirements/index.ts';
import { asList } from '../../driver/client/destinations.ts';
import { decodeText } from '../../testkit/groups/classic-member.ts';
import { encodeText } from '../../testkit/groups/classic-requests.ts';
import type { Tree } from '../../wire/tree.ts';
import { answersTo, type Request, sendInOrder } from '../scenarios/concurrent-requests.ts';
import type { ScenarioContext } from '../scenarios/model.ts';
import type { ClassicMember } from './classic-member.ts';

export const rebalanceInProgress = 27;
const [unknownMember, memberIdRequired] = [25, 79];
const newestJoin = 9;
const newestSync = 5;
const mostJoins = 10;

/** The states of DescribeGroups. */
export type Phase = 'Empty' | 'PreparingRebalance' | 'CompletingRebalance' | 'Stable';

export class ClassicGroup {
  readonly id: string;
  /** The members, by their numbers in the steps. */
  readonly members = new Map<number, ClassicMember>();
  phase: Phase = 'Empty';
  leader: ClassicMember | undefined;
  protocol = '';
  readonly #context: ScenarioContext;

  constructor(context: ScenarioContext, id: string) {
    this.#context = context;
    this.id = id;
  }

  /** All members of the group. */
  get all(): ClassicMember[] {
    return [...this.members.values()];
  }

  /** Selects the protocols that all members support. */
  common(protocols: readonly string[]): string[] {
    return protocols.filter((name) => this.all.every((one) => one.protocols.includes(name)));
  }

  /** The protocols that may be chosen: those that most members list before the other common ones. */
  get favourites(): string[] {
    const votes = this.all.map((one) => this.common(one.protocols)[0]!);
    const count = (name: string): number => votes.filter((vote) => vote === name).length;
    return [...new Set(votes)].filter((name) => count(name) === Math.max(...votes.map(count)));
  }

  /** Gets a member id where one is needed, and joins. */
  async admit(at: number, one: ClassicMember, version: number): Promise<void> {
    // A coordinator may delete a group without members between the two requests. Clients then ask for another
    // id.
    for (let attempt = 1; ; attempt++) {
      await this.#takeId(one, version);
      this.members.set(at, one);
      await this.#send(one, one.joinRequest(version));
      if (this.members.size > 1) break;
      let answer = await this.#answer(one);
      if (await this.#joinAgainIfAsked(one, version, answer)) answer = await this.#answer(one);
      if (answer.errorCode !== unknownMember || attempt === mostJoins) return this.#joined([answer]);
      one.id = '';
    }
    // Requests on different connections have no order, so the next step must not begin before this one has
    // its effect.
    const count = async (): Promise<number> => {
      const { length } = asList((await this.describe()).members);
      if (length < this.members.size) await this.#pollFirstJoin(one, version);
      return length;
    };
    await this.#context.reaches('GRP-022.1', 'the number of members', count, this.members.size);
    await this.rebalanceBegins('GRP-006');
  }

  /** Sends the JoinGroup of a member, which starts a rebalance or takes part in it. */
  async rejoin(one: ClassicMember, version = newestJoin): Promise<void> {
    await this.#send(one, one.joinRequest(version));
    await this.rebalanceBegins('GRP-005');
  }

  /** Checks that the members learn of a rebalance, and completes it if all of them have joined. */
  async rebalanceBegins(requirement: RequirementId): Promise<void> {
    const { check, reaches } = this.#context;
    const isNew = this.phase !== 'PreparingRebalance';
    this.phase = this.members.size === 0 ? 'Empty' : 'PreparingRebalance';
    for (const one of this.all.filter(({ waiting }) => waiting?.[0]?.request[0] === 'SyncGroup'))
      check(
        'GRP-009',
        'the error code of a SyncGroup that waited',
        (await this.#answer(one)).errorCode,
        rebalanceInProgress,
        // The response may have been sent before the rebalance.
        { compares: 'error', isVacuous: true },
      );
    const idle = this.all.filter(({ waiting }) => waiting === undefined);
    for (const one of isNew ? idle : [])
      await reaches(
        requirement,
        'the error code of a Heartbeat',
        async () => await one.heartbeat(),
        rebalanceInProgress,
        'error',
      );
    if (idle.length > 0 || this.phase === 'Empty') return;
    const answers: Tree[] = [];
    for (const one of this.all) answers.push(await this.#answer(one));
    this.#joined(answers);
  }

  /**
   * Sends a member's SyncGroup, and checks the assignments once the leader has sent them. The leader gives
   * nothing to the member `leftOut`.
   */
  async sync(one: ClassicMember, version = newestSync, leftOut?: ClassicMember): Promise<void> {
    const assigns = one === this.leader && this.phase === 'CompletingRebalance';
    if (assigns)
      for (const each of this.all)
        each.assignment = each === leftOut ? '' : `${each.topic} in ${each.generation}`;
    const assignments = this.all
      .filter((each) => assigns && each !== leftOut)
      .map(({ id, assignment }) => ({ memberId: id, assignment: encodeText(assignment) }));
    await this.#send(one, one.syncRequest(version, assignments));
    if (assigns) this.phase = 'Stable';
    if (this.phase !== 'Stable') return;
    for (const each of this.all.filter(({ waiting }) => waiting !== undefined))
      this.expectAssignment('GRP-015', each, await this.#answer(each));
  }

  /** Checks that a SyncGroup response has the member's assignment. */
  expectAssignment(requirement: RequirementId, one: ClassicMember, { errorCode, assignment }: Tree): void {
    this.#context.check.success(
      requirement,
      'assignment of SyncGroup',
      [errorCode, decodeText(assignment ?? encodeText(''))],
      one.assignment,
    );
  }

  /** Lets all members do what is left to make the group stable. */
  async settle(): Promise<void> {
    for (const one of this.all)
      if (this.phase === 'PreparingRebalance' && !one.waiting) await this.rejoin(one);
    if (this.phase === 'CompletingRebalance') await this.sync(this.leader!);
  }

  /** Returns the group's row of DescribeGroups. */
  async describe(wanted = 5): Promise<Tree> {
    const { client, version } = this.#context;
    return (
      asList(
        (await client.call('DescribeGroups', version('DescribeGroups', wanted), { groups: [this.id] }))
          .groups,
      )[0] ?? {}
    );
  }

  /** Gets a member id by a first JoinGroup, where the version demands that. */
  async #takeId(one: ClassicMember, wanted: number): Promise<void> {
    const request = one.joinRequest(wanted);
    if (request[1] < 4 || one.instanceId !== undefined) return;
    const { errorCode, memberId } = await this.#context.client.request(...request);
    this.#context.check.errorCode('GRP-003.1', 'JoinGroup without member id', errorCode, memberIdRequired);
    one.id = memberId as string;
  }

  /**
   * Repeats the first JoinGroup of a static member with an id, if the answer asks for that (GRP-049). Returns
   * whether it has.
   */
  async #joinAgainIfAsked(one: ClassicMember, version: number, answer: Tree): Promise<boolean> {
    if (one.id !== '' || one.instanceId === undefined || answer.errorCode !== memberIdRequired) return false;
    one.id = answer.memberId as string;
    await this.#send(one, one.joinRequest(version));
    return true;
  }

  /** Looks without waiting whether the first JoinGroup of a static member has an answer, and acts on it. */
  async #pollFirstJoin(one: ClassicMember, version: number): Promise<void> {
    if (one.id !== '' || one.instanceId === undefined || one.earlyAnswer) return;
    const { connection } = one.waiting![0]!;
    const reply = await connection.receive(1);
    if (reply.kind !== 'answer') return;
    await connection.close();
    if (!(await this.#joinAgainIfAsked(one, version, reply.body))) one.earlyAnswer = reply.body;
  }

  /** Sends a request of a member to the coordinator, without waiting for the response. */
  async #send(one: ClassicMember, request: Request): Promise<void> {
    one.waiting = await sendInOrder(
      this.#context,
      await this.#context.client.coordinatorOf('group', this.id),
      [request],
    );
  }

  /** Awaits the response to a member's waiting request. */
  async #answer(one: ClassicMember): Promise<Tree> {
    const answer = one.earlyAnswer ?? (await answersTo(one.waiting!))[0]!;
    one.waiting = undefined;
    one.earlyAnswer = undefined;
    return answer;
  }

  /**
   * Checks the answers to JoinGroup, which are in the order of the members, and adopts the new generation.
   */
  #joined(answers: readonly Tree[]): void {
    const { check } = this.#context;
    const { all } = this;
    const { generationId, protocolName, leader } = answers[0]!;
    for (const [at, answer] of answers.entries()) {
      const found = [answer.errorCode, answer.generationId, answer.protocolName, answer.leader];
      check(
        'GRP-004.1',
        'error code, generation, protocol and leader',
        found,
        [0, generationId, protocolName, leader],
        ['error', 'cluster-state', 'other', 'cluster-state'],
      );
      Object.assign(all[at]!, { id: answer.memberId, generation: generationId, protocol: protocolName });
    }
    this.phase = 'CompletingRebalance';
    this.protocol = protocolName as string;
    this.leader = all.find(({ id }) => id === leader);
    check('GRP-004.1', 'whether the leader is a member', this.leader !== undefined, true, 'cluster-state');
    check.oneOf('GRP-008.1', 'the protocol', this.protocol, this.favourites);
    const expected = all.map((one) => `${one.id}: ${decodeText(one.metadataFor(this.protocol))}`).sort();
    for (const [at, answer] of answers.entries()) {
      const found = asList(answer.members).map(
        ({ memberId, metadata }) => `${memberId}: ${decodeText(metadata)}`,
      );
      check(
        'GRP-004.2',
        'the members and their metadata',
        found.sort(),
        all[at] === this.leader ? expected : [],
      );
    }
  }
}
