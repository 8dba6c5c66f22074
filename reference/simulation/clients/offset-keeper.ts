/**
 * Takes one group after the other through a few drawn steps, and asks for its offset again later, when other
 * brokers coordinate it.
 *
 * Shape   offsets are committed with and without transactions, transactions end or time out, a member of
 *         either protocol joins and leaves, and the offset or the group is deleted. A group is given up at
 *         the first request whose result is not certain.
 * Units   virtual milliseconds.
 * Errors  `Violation` if an offset is lost, or if a deleted or aborted one comes back.
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import { Violation } from '../violation.ts';
import { LASTING_TOPIC } from './client.ts';
import { OffsetProducer } from './offset-producer.ts';
import { type Script, ScriptedClient } from './scripted-client.ts';

const STEPS = [
  'commit',
  'commit in transaction',
  'end',
  'join or leave',
  'delete offset',
  'delete group',
] as const;
const NO_OFFSET = -1;
const MOST_STEPS = 6;
/** One in so many transactions ends by its timeout. */
const TIMES_OUT_ONE_IN = 25;
const MOST_PAUSE_MS = 200;
const RETRY_MS = 100;
/** So many groups are remembered. */
const KEPT = 200;
/** A former coordinator answers from its memory, until it learns that another one has taken over. */
const FORMER_COORDINATOR_MS = 20_000;
/** These answers change nothing. */
const REFUSALS: ReadonlySet<number | undefined> = new Set([
  errorCodes.UNKNOWN_MEMBER_ID,
  errorCodes.GROUP_ID_NOT_FOUND,
  errorCodes.NON_EMPTY_GROUP,
  errorCodes.GROUP_SUBSCRIBED_TO_TOPIC,
]);

interface Group {
  readonly id: string;
  readonly coordinator: number;
  readonly steps: string[];
  offset: number;
  /** While a transaction is open: the offset that the group has if it is committed. */
  offsetAfterCommit: number | undefined;
  member: { readonly id: string; readonly isClassic: boolean } | undefined;
}

export class OffsetKeeper extends ScriptedClient {
  readonly #groups: Group[] = [];
  #producer: OffsetProducer | undefined;
  /** Makes names and offsets that were not used before. */
  #serial = 0;
  #hasCheckedAll = false;

  override get unfinished(): string | undefined {
    return this.#hasCheckedAll ? undefined : `${this.name} cannot read the offsets of all its groups`;
  }

  protected *run(): Script {
    const steps = [...this.someOf('steps', STEPS), 'commit in transaction', 'join or leave'] as const;
    while (!this.isFinishing) {
      if (!(yield* this.#useGroup(steps))) this.#producer = undefined;
      if (this.#groups.length > 0) yield* this.#check(this.pick('group', this.#groups)!);
      yield* this.pause(this.draw('pause', MOST_PAUSE_MS));
    }
    for (const group of this.#groups) yield* this.#check(group);
    this.#hasCheckedAll = true;
  }

  *#useGroup(steps: readonly (typeof STEPS)[number][]): Script<boolean> {
    const id = `${this.name}-${++this.#serial}`;
    const coordinator = yield* this.coordinatorOf('group', id);
    const group: Group = {
      id,
      coordinator,
      steps: [],
      offset: NO_OFFSET,
      offsetAfterCommit: undefined,
      member: undefined,
    };
    for (let left = 1 + this.draw('length', MOST_STEPS); left > 0; left--)
      if (!(yield* this.#take(this.pick('step', steps)!, group))) return false;
    if (!(yield* this.#end(group))) return false;
    if (this.#groups.push(group) > KEPT) this.#groups.shift();
    yield* this.#check(group);
    return true;
  }

  /** False if the result is not certain. */
  *#take(step: (typeof STEPS)[number], group: Group): Script<boolean> {
    if (step === 'end') return yield* this.#end(group);
    if (step === 'join or leave')
      return yield* group.member === undefined ? this.#join(group) : this.#leave(group);
    const offset = step.startsWith('commit') ? ++this.#serial : NO_OFFSET;
    if (step === 'commit in transaction') return yield* this.#commitInTransaction(group, offset);
    const code = yield* this.#write(step, group, offset);
    if (code !== errorCodes.NONE) return REFUSALS.has(code);
    group.steps.push(offset === NO_OFFSET ? step : `commit ${offset}`);
    group.offset = offset;
    // The later record counts, also if the transaction is committed after it.
    if (group.offsetAfterCommit !== undefined) group.offsetAfterCommit = offset;
    return true;
  }

  *#write(
    step: string,
    { id: groupId, coordinator }: Group,
    committedOffset: number,
  ): Script<number | undefined> {
    if (step === 'delete group')
      return (yield* this.call(coordinator, 'DeleteGroups', 2, { groupsNames: [groupId] }))?.results[0]
        ?.errorCode;
    if (step === 'delete offset') {
      const topics = [{ name: LASTING_TOPIC, partitions: [{ partitionIndex: 0 }] }];
      const answer = yield* this.call(coordinator, 'OffsetDelete', 0, { groupId, topics });
      return answer?.errorCode || answer?.topics[0]?.partitions[0]?.errorCode;
    }
    const topics = [{ name: LASTING_TOPIC, partitions: [{ partitionIndex: 0, committedOffset }] }];
    const body = { groupId, generationIdOrMemberEpoch: -1, memberId: '', topics };
    return (yield* this.call(coordinator, 'OffsetCommit', 8, body))?.topics[0]?.partitions[0]?.errorCode;
  }

  *#commitInTransaction(group: Group, offset: number): Script<boolean> {
    if (this.#producer === undefined) {
      const raisesEpoch = !this.context.isZk && this.draw('transaction version', 3) > 0;
      this.#producer = new OffsetProducer(this, `${this.name}-${++this.#serial}`, raisesEpoch);
      if (!(yield* this.#producer.init())) return false;
    }
    group.steps.push(`commit ${offset} in a transaction`);
    group.offsetAfterCommit = offset;
    return yield* this.#producer.commitOffset(group.coordinator, group.id, offset);
  }

  *#end(group: Group): Script<boolean> {
    const { offsetAfterCommit } = group;
    if (offsetAfterCommit === undefined) return true;
    group.offsetAfterCommit = undefined;
    const commits = this.draw('result', 4) > 0;
    if (this.draw('timeout', TIMES_OUT_ONE_IN) === 0) {
      group.steps.push('the transaction times out');
      const goesOn = yield* this.#producer!.timeOut(commits);
      if (goesOn) this.context.counts.timeouts++;
      return goesOn;
    }
    group.steps.push(commits ? 'the transaction is committed' : 'the transaction is aborted');
    if (commits) group.offset = offsetAfterCommit;
    return yield* this.#producer!.end(commits);
  }

  *#join(group: Group): Script<boolean> {
    const { id: groupId, coordinator } = group;
    const isClassic = this.context.isZk || this.draw('protocol', 3) === 0;
    const joining = { groupId, rebalanceTimeoutMs: 1_000 };
    const protocols = [{ name: 'none', metadata: new Uint8Array(0) }];
    const answer = isClassic
      ? yield* this.call(coordinator, 'JoinGroup', 3, {
          ...joining,
          sessionTimeoutMs: 6_000,
          protocolType: 'workers',
          protocols,
        })
      : yield* this.call(coordinator, 'ConsumerGroupHeartbeat', 1, {
          ...joining,
          memberId: 'only',
          subscribedTopicNames: [],
          topicPartitions: [],
        });
    group.steps.push(isClassic ? 'a classic member joins' : 'a consumer joins');
    group.member = { id: answer?.memberId ?? '', isClassic };
    return answer?.errorCode === errorCodes.NONE;
  }

  *#leave(group: Group): Script<boolean> {
    const { id: groupId, coordinator } = group;
    const { id: memberId, isClassic } = group.member!;
    const answer = isClassic
      ? yield* this.call(coordinator, 'LeaveGroup', 3, { groupId, members: [{ memberId }] })
      : yield* this.call(coordinator, 'ConsumerGroupHeartbeat', 1, { groupId, memberId, memberEpoch: -1 });
    group.steps.push('it leaves');
    group.member = undefined;
    return answer?.errorCode === errorCodes.NONE;
  }

  *#check({ id: groupId, offset, steps }: Group): Script {
    const body = { groupId, topics: [{ name: LASTING_TOPIC, partitionIndexes: [0] }], requireStable: true };
    for (let wrongSinceMs: number | undefined; ; yield* this.pause(RETRY_MS)) {
      const answer = yield* this.call(yield* this.coordinatorOf('group', groupId), 'OffsetFetch', 7, body);
      const { errorCode, committedOffset } = answer?.topics[0]?.partitions[0] ?? {};
      if (answer?.errorCode !== errorCodes.NONE || errorCode !== errorCodes.NONE) continue;
      if (Number(committedOffset) === offset) break;
      wrongSinceMs ??= this.nowMs;
      if (this.nowMs - wrongSinceMs < FORMER_COORDINATOR_MS) continue;
      const what =
        Number(committedOffset) === NO_OFFSET
          ? 'has lost its offset'
          : 'has an offset that is not its latest';
      throw new Violation(
        `the group ${groupId} ${what} (${committedOffset}, not ${offset}, after: ${steps.join('; ')})`,
      );
    }
    this.context.counts.groupsChecked++;
  }
}
