/**
 * The consumers of the page: members of one group with the classic protocol. The leader of the group assigns
 * ranges of partitions.
 *
 * Units   virtual milliseconds.
 */
import { readAssignment } from '../../../reference/coordinators/groups/consumer-protocol.ts';
import { versioned } from '../../../reference/coordinators/log/record-keys.ts';
import { codec, type Messages } from '../../../reference/core/protocol/codec.ts';
import { errorCodes, errorName } from '../../../spec/protocol/errors.ts';
import { RETRY_MS, type Requests, type Script } from './requests.ts';
import { SESSION_MS, TOPIC } from './setup.ts';
import type { MemberView, Note } from './view.ts';

const GROUP = 'billing';
const HEARTBEAT_MS = 1_000;
const REBALANCE_MS = 10_000;

export class Group {
  readonly #requests: Requests;
  readonly #partitions: readonly number[];
  readonly #note: Note;
  readonly #members = new Map<number, MemberView>();
  readonly #scripts = new Map<number, Script>();

  constructor(requests: Requests, partitions: number, note: Note) {
    this.#requests = requests;
    this.#partitions = Array.from({ length: partitions }, (_, at) => at);
    this.#note = note;
  }

  get view(): MemberView[] {
    return [...this.#members.values()];
  }

  poll(): void {
    for (const script of this.#scripts.values()) script.next();
  }

  start(broker: number, number: number): void {
    if (this.#scripts.has(number)) return;
    this.#members.set(number, { number, state: 'joining', generation: undefined, partitions: [] });
    this.#scripts.set(number, this.#consume(broker, number));
  }

  /** The consumer stops without LeaveGroup. */
  crash(number: number): void {
    if (!this.#scripts.delete(number)) return;
    this.#change(number, { state: 'crashed', partitions: [] });
    this.#note(`Consumer ${number} crashes.`, 'GRP-007');
  }

  *#consume(broker: number, number: number): Script {
    const coordinator = yield* this.#requests.findCoordinator(broker, GROUP, 0);
    const metadata = versioned(0, codec('ConsumerProtocolSubscription', 0).encode({ topics: [TOPIC] }));
    let memberId = '';
    for (;;) {
      this.#change(number, { state: 'joining', partitions: [] });
      const joined = yield* this.#requests.send(coordinator, 'JoinGroup', {
        groupId: GROUP,
        memberId,
        sessionTimeoutMs: SESSION_MS,
        rebalanceTimeoutMs: REBALANCE_MS,
        protocolType: 'consumer',
        protocols: [{ name: 'range', metadata }],
      });
      memberId = joined?.errorCode === errorCodes.UNKNOWN_MEMBER_ID ? '' : (joined?.memberId ?? memberId);
      if (joined?.errorCode === errorCodes.NONE) yield* this.#stayInGeneration(coordinator, number, joined);
      else if (joined?.errorCode !== errorCodes.MEMBER_ID_REQUIRED) yield* this.#requests.sleep(RETRY_MS);
    }
  }

  /** Gets its assignment, and sends heartbeats until one fails. */
  *#stayInGeneration(coordinator: number, number: number, joined: Messages['JoinGroupResponse']): Script {
    const { memberId, generationId, protocolType, protocolName } = joined;
    const member = { groupId: GROUP, generationId, memberId };
    const sync = { ...member, protocolType, protocolName, assignments: this.#assign(joined) };
    const synced = yield* this.#requests.send(coordinator, 'SyncGroup', sync);
    if (synced?.errorCode !== errorCodes.NONE) return;
    const partitions = readAssignment(synced.assignment)?.assignedPartitions[0]?.partitions ?? [];
    this.#change(number, { state: 'stable', generation: generationId, partitions });
    this.#note(
      `Consumer ${number} gets partitions [${partitions.join(', ')}] in generation ${generationId}.`,
      'GRP-015',
    );
    for (;;) {
      yield* this.#requests.sleep(HEARTBEAT_MS);
      const answer = yield* this.#requests.send(coordinator, 'Heartbeat', member);
      if (answer?.errorCode === errorCodes.NONE) continue;
      const reason = answer ? errorName(answer.errorCode) : 'no response';
      return this.#note(`Consumer ${number} gets ${reason}, revokes its partitions and rejoins.`, 'GRP-006');
    }
  }

  /** Only the leader gets the list of members. */
  #assign({ members }: Messages['JoinGroupResponse']): { memberId: string; assignment: Uint8Array }[] {
    return members.map(({ memberId }, at) => {
      const partitions = this.#partitions.filter(
        (partition, _, all) => Math.floor((partition * members.length) / all.length) === at,
      );
      const assigned = { assignedPartitions: [{ topic: TOPIC, partitions }] };
      return { memberId, assignment: versioned(0, codec('ConsumerProtocolAssignment', 0).encode(assigned)) };
    });
  }

  #change(number: number, change: Partial<MemberView>): void {
    this.#members.set(number, { ...this.#members.get(number)!, ...change });
  }
}
