/**
 * Members of groups with the consumer protocol. Each does what the broker tells it, as a client would.
 *
 *     const [a, b] = await openConsumers(context, 2, { topics: [topic] });
 *     await a.beat();                                   // joins
 *     await settle(context, [a, b], 4);                 // until they have four partitions together
 *
 * Shape   partitions are texts such as `orders-0`. `beat` sends everything that a request can say, and takes
 *         over the answer.
 * Units   milliseconds.
 * Errors  a broker without this protocol ends the case as inapplicable.
 */

import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import type { CaseContext } from '../../case.ts';
import type { Client, Connection } from '../../driver/client/client.ts';
import { coordinatorErrors } from '../../driver/client/retriable-errors.ts';
import { endAfterTimeout, promised } from '../../driver/waits.ts';
import type { RequestOf, ResponseOf } from '../../wire/messages.ts';
import { mustSucceed } from '../cluster/retries.ts';
import { findGroup } from './classic-group.ts';

/**
 * The APIs that a group with the consumer protocol needs, for `apis` of a case. Its assignments name topics
 * by id, which Metadata has from v10 on.
 */
export const consumerApis = { Metadata: 10, FindCoordinator: 0, OffsetFetch: 1, ConsumerGroupHeartbeat: 0 };
/** The release that has this protocol without a special setting. */
export const consumerProtocolRelease = '4.0';

export interface ConsumerOptions {
  readonly topics?: readonly string[];
  readonly expression?: string;
  readonly instanceId?: string;
  readonly assignor?: string;
  readonly rebalanceTimeoutMs?: number;
}

interface Part {
  readonly topicId: string;
  readonly partitions: readonly number[];
}

type Heartbeat = ResponseOf<'ConsumerGroupHeartbeat'>;

/** A member of a group with the consumer protocol (KIP-848), which tracks its epoch and its partitions. */
export class Consumer {
  id: string;
  epoch = 0;
  options: ConsumerOptions;
  /** The partitions that the member owns now. */
  owned: readonly Part[] = [];
  /** Whether the member ignores new assignments, as a client that hangs but still sends heartbeats. */
  hangs = false;
  readonly groupId: string;
  connection: Connection;
  readonly #client: Client;
  readonly #names: Map<string, string>;
  #followsCoordinator = false;
  #hasSentExpression = false;

  constructor(
    client: Client,
    connection: Connection,
    groupId: string,
    names: Map<string, string>,
    id: string,
    options: ConsumerOptions,
  ) {
    this.#client = client;
    this.connection = connection;
    this.groupId = groupId;
    this.#names = names;
    this.id = id;
    this.options = options;
  }

  /**
   * Lets the client route and repeat the heartbeats from now on, for the steps after a restart, when the
   * coordinator can move at any time.
   */
  followCoordinator(): void {
    this.#followsCoordinator = true;
  }

  /**
   * Sends one heartbeat and returns its response. After a success the member adopts its epoch and assignment.
   */
  async beat(changes: RequestOf<'ConsumerGroupHeartbeat'> = {}): Promise<Heartbeat> {
    const version = this.#client.version('ConsumerGroupHeartbeat');
    const { topics = [], expression, instanceId, assignor, rebalanceTimeoutMs = 60_000 } = this.options;
    // An empty regex ends a subscription by regex. Clients send it even without one, which only the case of
    // CGP-038 imitates.
    const noExpression = this.#hasSentExpression ? '' : null;
    this.#hasSentExpression ||= Boolean(changes.subscribedTopicRegex ?? expression);
    const requester = this.#followsCoordinator ? this.#client : this.connection;
    const answer = await requester.call('ConsumerGroupHeartbeat', version, {
      groupId: this.groupId,
      memberId: this.id,
      memberEpoch: this.epoch,
      rebalanceTimeoutMs,
      instanceId: instanceId ?? null,
      rackId: null,
      serverAssignor: assignor ?? null,
      subscribedTopicNames: [...topics],
      ...(version >= 1 ? { subscribedTopicRegex: expression ?? noExpression } : {}),
      topicPartitions: this.owned,
      ...changes,
    });
    if (answer.errorCode === NONE) this.#take(answer);
    return answer;
  }

  /** Adopts the epoch of a response, and its assignment unless the member hangs. */
  #take({ memberEpoch, assignment }: Heartbeat): void {
    this.epoch = memberEpoch;
    if (assignment && !this.hangs) this.owned = assignment.topicPartitions;
  }

  /**
   * Sends the heartbeat that leaves the group with this epoch, resets the member, and returns the error code.
   */
  async leave(memberEpoch = -1): Promise<number> {
    const { errorCode } = await this.beat({ memberEpoch });
    this.begin();
    return errorCode;
  }

  /** Leaves as a preparation: after an error the case is inconclusive. */
  async mustLeave(memberEpoch?: number): Promise<void> {
    mustSucceed('ConsumerGroupHeartbeat', await this.leave(memberEpoch));
  }

  /** Resets the member to epoch 0 without partitions, so that its next heartbeat joins. It sends nothing. */
  begin(id = this.id): void {
    this.id = id;
    this.epoch = 0;
    this.owned = [];
  }

  /** The partitions that it owns, as sorted texts such as `orders-0`. */
  has(): string[] {
    return this.owned
      .flatMap(({ topicId, partitions }) =>
        partitions.map((each) => `${this.#names.get(topicId) ?? topicId}-${each}`),
      )
      .sort();
  }
}

/** Creates members of a new group that have not joined yet. Their topics must exist. */
export async function openConsumers(
  context: CaseContext,
  count: number,
  options: ConsumerOptions & { readonly named?: readonly string[]; readonly group?: string },
): Promise<Consumer[]> {
  const { client } = context;
  const { id: groupId } = await findGroup(context, options.group);
  const connection = await client.connect(await client.coordinatorOf('group', groupId));
  const names = new Map<string, string>();
  for (const name of options.named ?? options.topics ?? []) names.set(await client.topicId(name), name);
  const ids = Array.from({ length: count }, (_, i) => newMemberId(context, i));
  return ids.map((id) => new Consumer(client, connection, groupId, names, id, options));
}

/** Creates a topic, and members of a new group that subscribe to it and have not joined yet. */
export async function openConsumersOnTopic(
  context: CaseContext,
  count: number,
  partitions: number,
  options: ConsumerOptions = {},
): Promise<[topic: string, ...members: Consumer[]]> {
  const topic = context.topicName();
  await context.client.createTopic(topic, { partitions });
  return [topic, ...(await openConsumers(context, count, { topics: [topic], ...options }))];
}

/** Makes up a member id, as clients do: a UUID in Kafka's notation. */
export const newMemberId = ({ random }: Pick<CaseContext, 'random'>, index: number): string =>
  `${String.fromCharCode(97 + index)}${Array.from({ length: 21 }, () => random(36).toString(36)).join('')}`;

/** How often members send heartbeats here, and for how long a group may need to come to rest. */
const beatMs = 250;
const maxBeats = 160;
/** Longer than the broker waits between two assignments by default. */
const calmBeats = 6;

/**
 * Sends heartbeats until the members have this many partitions together and nothing changes any more. `watch`
 * sees each answer. Returns whether they came so far.
 */
export async function heartbeatUntilStable(
  { client }: Pick<CaseContext, 'client'>,
  members: readonly Consumer[],
  partitions: number,
  watch: (answer: Heartbeat) => void = () => undefined,
): Promise<boolean> {
  let calm = 0;
  for (let beat = 0; beat < maxBeats && calm < calmBeats; beat++) {
    const before = members.map((member) => `${member.epoch} ${member.has()}`).join();
    for (const member of members) watch(await member.beat());
    const isComplete = members.flatMap((member) => member.has()).length === partitions;
    const epochs = new Set(members.map(({ epoch }) => epoch));
    const isSame = before === members.map((member) => `${member.epoch} ${member.has()}`).join();
    calm = isComplete && isSame && epochs.size === 1 ? calm + 1 : 0;
    await client.sleep(beatMs);
  }
  return calm >= calmBeats;
}

/**
 * Sends heartbeats of the members until they own this many partitions together, and nothing changes any more.
 * If that does not happen, CGP-003 fails.
 */
export async function untilAssigned(
  context: Pick<CaseContext, 'client' | 'untestable'>,
  members: readonly Consumer[],
  partitions: number,
): Promise<void> {
  const codes: number[] = [];
  if (await heartbeatUntilStable(context, members, partitions, ({ errorCode }) => codes.push(errorCode)))
    return;
  // If the coordinator was unavailable, a retry of the case may succeed.
  mustSucceed('ConsumerGroupHeartbeat', codes.find((code) => coordinatorErrors.has(code)) ?? NONE);
  if (codes.every((code) => code === NONE)) endUnassigned(members, partitions);
  context.untestable('the broker refuses heartbeats of the members (CGP-001)');
}

/** Ends the case with a violation of CGP-003, because the members have not got their partitions. */
function endUnassigned(members: readonly Consumer[], partitions: number): never {
  const owned = members.flatMap((member) => member.has()).length;
  const epochs = members.map(({ epoch }) => epoch).join(', ');
  endAfterTimeout(
    promised('CGP-003', 'a settled assignment of all partitions'),
    `while the members have ${owned} of ${partitions} partitions and the epochs ${epochs}`,
  );
}

/** Sends heartbeats of one member until it has these partitions. Returns those that it has in the end. */
export async function heartbeatUntil(
  { client }: Pick<CaseContext, 'client'>,
  member: Consumer,
  wanted: readonly string[],
): Promise<string[]> {
  const beat = async (): Promise<string[]> => {
    await member.beat();
    return member.has();
  };
  const isDone = (owned: string[]): boolean => owned.join() === [...wanted].sort().join();
  return await client.within(maxBeats * beatMs, beat, isDone, { intervalMs: beatMs });
}

/** Sends heartbeats until the member has the partitions that the case needs, or ends the case. */
export async function untilOwned(
  context: Pick<CaseContext, 'client'>,
  member: Consumer,
  wanted: readonly string[],
): Promise<void> {
  if ((await heartbeatUntil(context, member, wanted)).join() === [...wanted].sort().join()) return;
  mustSucceed('ConsumerGroupHeartbeat', (await member.beat()).errorCode);
  endUnassigned([member], wanted.length);
}

/** The partitions that several members have at the same time. */
export function sharedPartitions(members: readonly Consumer[]): string[] {
  const all = members.flatMap((member) => member.has());
  return all.filter((partition, i) => all.indexOf(partition) !== i);
}

/** Names all partitions of a topic, as sorted texts such as `orders-0`. */
export const namesOfPartitions = (topic: string, count: number): string[] =>
  Array.from({ length: count }, (_, partition) => `${topic}-${partition}`).sort();
