/**
 * An emulated client as a member of a classic group, whose id is by default the name of its topic.
 *
 * It throws `Broken` where the real library would fail. `failsOn` says whether this library is known to fail
 * on such a response.
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import { asList } from '../../driver/client/destinations.ts';
import { joinBytes } from '../../wire/bytes.ts';
import { decodeMessage, encodeMessage } from '../../wire/codec.ts';
import { sameValue, type Tree, type Value } from '../../wire/tree.ts';
import { WireError } from '../../wire/wire-error.ts';
import { timeToArriveMs } from '../cluster/waiting-requests.ts';
import type { Consumer } from './consumer.ts';
import { Broken, type Emulator, refusedError } from './emulator.ts';
import { findTopic, requestMetadata, requireEntry, type Topic, versionLimit } from './topics.ts';

const protocolType = 'consumer';
const newestMessage = 3;
const rejoinErrors = ['REBALANCE_IN_PROGRESS', 'ILLEGAL_GENERATION', 'UNKNOWN_MEMBER_ID'];

/** A message of the consumer protocol, behind its version number. */
const consumerMessage = (name: string, { version, ...body }: Tree): Uint8Array =>
  joinBytes([
    Uint8Array.of(0, Number(version)),
    encodeMessage(`ConsumerProtocol${name}`, Number(version), body),
  ]);

/** Decodes a message of the consumer protocol, and returns no fields if it cannot be read. */
function readConsumerMessage(name: string, bytes: Value | undefined): Tree {
  if (!(bytes instanceof Uint8Array) || bytes.length < 2) return {};
  const version = Math.min(Buffer.from(bytes).readInt16BE(), newestMessage);
  try {
    return decodeMessage(`ConsumerProtocol${name}`, version, bytes, { start: 2 }).value;
  } catch (error) {
    if (error instanceof WireError) return {};
    throw error;
  }
}

const addressOf = ({ host, port }: Tree): string =>
  `${['localhost', '0.0.0.0'].includes(String(host)) ? '127.0.0.1' : host}:${port}`;

/** Asks for the coordinator of a group (0) or of a transactional id (1), and returns its id. */
export async function findCoordinator(emulator: Emulator, keyType: 0 | 1, key: string): Promise<number> {
  const turnedOff = emulator.whyTurnedOff('coordinators');
  if (turnedOff) throw turnedOff;
  if (keyType === 1 && emulator.failsOn('transactions without FindCoordinator v1'))
    emulator.requireVersion('FindCoordinator', 1);
  const brokers = asList((await requestMetadata(emulator, 'brokers')).brokers);
  const field = ['host', 'port'].find((name) =>
    brokers.some((each) => each[name] === '' || Number(each[name]) <= 0),
  );
  if (field) throw new Broken(`Metadata lists a broker without a ${field}`, 'META-017', { field });
  const response = await emulator.ask('FindCoordinator', { key, keyType, coordinatorKeys: [key] });
  const found = asList(response.coordinators)[0] ?? response;
  if (
    emulator.failsOn('an unknown coordinator address') &&
    !brokers.map(addressOf).includes(addressOf(found))
  )
    throw new Broken('FindCoordinator names an address that Metadata does not list', 'TOP-026.1', {
      field: 'port',
    });
  const needsId = emulator.failsOn('an unknown coordinator id') || Number(found.nodeId) < 0;
  if (needsId && !brokers.some(({ nodeId }) => nodeId === found.nodeId))
    throw new Broken('FindCoordinator names a broker id that Metadata does not list', 'TOP-026.1', {
      field: 'nodeId',
    });
  if (emulator.failsOn('another coordinator key') && (found.key ?? key) !== key)
    throw new Broken('FindCoordinator has no result for the requested key', 'RSP-001', { field: 'key' });
  const isListed = brokers.some(({ nodeId }) => nodeId === found.nodeId);
  return Number(
    (isListed ? found : (brokers.find((each) => addressOf(each) === addressOf(found)) ?? found)).nodeId,
  );
}

export class Member {
  readonly #emulator: Emulator;
  readonly #topic: Topic;
  identity: { readonly groupId: string; readonly memberId: string; readonly generationId: number };
  /** The last response to its JoinGroup. */
  joined: Tree = {};
  #joinedMs = 0;
  #coordinator = -1;
  /** Whether its first JoinGroup got only a member id. Other brokers admit a new member at once. */
  #hasAskedForId = false;

  constructor(emulator: Emulator, topic: Topic, groupId = topic.name) {
    this.#emulator = emulator;
    this.#topic = topic;
    this.identity = { groupId, memberId: '', generationId: -1 };
  }

  /** Joins an empty group, and assigns the partition to itself. */
  async join(): Promise<void> {
    await this.enter();
    await findTopic(this.#emulator, 'assign', this.#topic.name);
    await this.sync([this]);
  }

  /** Joins an empty group, without SyncGroup. */
  async enter(): Promise<void> {
    this.#coordinator = await findCoordinator(this.#emulator, 0, this.identity.groupId);
    await this.#emulator.until(async () => await this.#joinOnce());
    this.#requireLeadership(this.joined);
  }

  /**
   * The other member joins the group of this one, which has to join again. Returns both, the leader first.
   * Neither has sent SyncGroup.
   */
  async admit(other: Member): Promise<readonly [leader: Member, follower: Member]> {
    const emulator = this.#emulator;
    other.#coordinator = this.#coordinator;
    const connection = await emulator.client.connect(this.#coordinator);
    const version = emulator.version('JoinGroup')!;
    await emulator.until(async () => {
      const response = await emulator.begin(connection, 'JoinGroup', version, other.#joinRequest());
      // A first JoinGroup that only gets a member id starts no rebalance, so its response is read first.
      const mayGetId = this.#hasAskedForId && other.identity.memberId === '';
      if (!mayGetId) await this.#rejoinWhenTold();
      const again = other.#noteJoined(await response());
      if (again) return again;
      if (mayGetId) await this.#rejoinWhenTold();
      const isSame = other.identity.generationId === this.identity.generationId;
      return isSame || new Broken('two members that join together do not get the same generation');
    });
    return this.joined.leader === this.identity.memberId ? [this, other] : [other, this];
  }

  /** Admits the other member, and lets both sync. `first` sends its SyncGroup before the other one. */
  async rebalanceWith(other: Member, first: 'leader' | 'follower'): Promise<void> {
    const members = await this.admit(other);
    const listed = asList(members[0].joined.members).map(({ memberId }) => memberId);
    if (!members.every(({ identity }) => listed.includes(identity.memberId)))
      throw new Broken('JoinGroup does not list both members for the leader', 'GRP-004');
    const [leader, follower] = members;
    const early = first === 'follower' ? await follower.#beginSync(members) : undefined;
    await leader.sync(members);
    const response = await early?.();
    // Clients try again after an error, and sooner or later the leader is first.
    if (!response || response.errorCode) await follower.sync(members);
    else follower.#requireAssignment(response, members, "a SyncGroup that arrives before the leader's");
  }

  /** Sends SyncGroup, and gives it time to arrive. The returned function waits for its response. */
  async #beginSync(members: readonly Member[]): Promise<() => Promise<Tree>> {
    const emulator = this.#emulator;
    const { client } = emulator;
    const connection = await client.connect(this.#coordinator);
    const request = this.#syncRequest(members);
    const response = await emulator.begin(connection, 'SyncGroup', emulator.version('SyncGroup')!, request);
    // Meanwhile a leader asks for the partitions that it will assign.
    await client.sleep(await timeToArriveMs(client, () => findTopic(emulator, 'assign', this.#topic.name)));
    return response;
  }

  /** Sends SyncGroup. The leader is the first of `members`, and assigns partition N to member N. */
  async sync(members: readonly Member[]): Promise<void> {
    const response = await this.#emulator.ask('SyncGroup', this.#syncRequest(members));
    this.#requireAssignment(response, members, 'SyncGroup');
  }

  #syncRequest(members: readonly Member[]): Tree {
    const { name } = this.#topic;
    const assignments = members.map(({ identity: { memberId } }, partition) => {
      const assignedPartitions = [{ topic: name, partitions: [partition] }];
      return {
        memberId,
        assignment: consumerMessage('Assignment', { ...this.#emulator.sends.assignment, assignedPartitions }),
      };
    });
    return {
      ...this.identity,
      protocolType,
      protocolName: String(this.joined.protocolName),
      assignments: members[0] === this ? assignments : [],
    };
  }

  #requireAssignment(synced: Tree, members: readonly Member[], request: string): void {
    const { name } = this.#topic;
    this.#requireProtocol('SyncGroup', synced, String(this.joined.protocolName));
    const assigned = asList(readConsumerMessage('Assignment', synced.assignment).assignedPartitions);
    if (
      !assigned.some(
        ({ topic, partitions }) => topic === name && (partitions as number[]).includes(members.indexOf(this)),
      )
    )
      throw new Broken(`${request} does not return the partition that the leader has assigned`, 'GRP-015', {
        field: 'assignment',
      });
  }

  /**
   * Sends a heartbeat, and joins again if the session has expired on a slow broker. That is no failure,
   * because a real client also sends heartbeats while it reads.
   */
  async heartbeat(): Promise<void> {
    const { client, sends } = this.#emulator;
    const isLate = (await client.now()).monotonicMs - this.#joinedMs > sends.join.sessionTimeoutMs / 2;
    const handles = isLate ? ['UNKNOWN_MEMBER_ID'] : [];
    if (!(await this.#emulator.ask('Heartbeat', this.identity, { handles })).errorCode) return;
    this.identity = { ...this.identity, memberId: '' };
    await this.join();
  }

  /** The field `topics` of a commit. */
  offsetsAt(position: bigint, leaderEpoch: number): Tree[] {
    const { name, topicId } = this.#topic;
    const { leaderEpochIn, namesMember, committedMetadata } = this.#emulator.sends;
    const partition = {
      partitionIndex: 0,
      committedOffset: position,
      committedLeaderEpoch: leaderEpochIn.includes('OffsetCommit') ? leaderEpoch : -1,
      committedMetadata: namesMember ? this.identity.memberId : committedMetadata,
    };
    return [{ name, topicId, partitions: [partition] }];
  }

  async commit({ position, leaderEpoch }: Consumer): Promise<void> {
    const topics = this.offsetsAt(position, leaderEpoch);
    const body = { ...this.identity, generationIdOrMemberEpoch: this.identity.generationId, topics };
    const response = await this.#emulator.ask('OffsetCommit', body, {
      atMost: versionLimit(this.#topic, 'offsets'),
    });
    requireEntry(this.#emulator, 'OffsetCommit', response.topics, this.#topic);
  }

  async committed(partition = 0): Promise<bigint> {
    const { name, topicId } = this.#topic;
    const { groupId, memberId, generationId: memberEpoch } = this.identity;
    const { requireStable, namesMember } = this.#emulator.sends;
    const group = { groupId, topics: [{ name, topicId, partitionIndexes: [partition] }] };
    const body = {
      ...group,
      groups: [{ ...group, ...(namesMember && { memberId, memberEpoch }) }],
      requireStable,
    };
    const response = await this.#emulator.ask('OffsetFetch', body, {
      atMost: versionLimit(this.#topic, 'offsets'),
    });
    const { topics } = asList(response.groups).find((each) => each.groupId === groupId) ?? response;
    requireEntry(this.#emulator, 'OffsetFetch', topics, this.#topic, partition);
    return (asList(asList(topics)[0]?.partitions)[0]?.committedOffset ?? -1n) as bigint;
  }

  /** Sends LeaveGroup. Clients only log its failure, so that is ignored. */
  async leave(): Promise<void> {
    const version = this.#emulator.version('LeaveGroup');
    if (version === undefined) return;
    const body = { ...this.identity, members: [this.identity] };
    await this.#emulator.send('LeaveGroup', version, body).catch(() => undefined);
  }

  #requireLeadership({ leader, members, protocolName }: Tree): void {
    const { memberId } = this.identity;
    const own = asList(members).find((member) => member.memberId === memberId);
    if (leader !== memberId || !own)
      throw new Broken('JoinGroup does not make the only member the leader and list it', 'GRP-004');
    if (!Object.hasOwn(this.#emulator.sends.assignors, String(protocolName)))
      throw new Broken('JoinGroup selects a protocol that the member does not have', 'GRP-008.1', {
        field: 'protocolName',
      });
    const { topics = [] } = readConsumerMessage('Subscription', own.metadata);
    if (this.#emulator.failsOn('members without subscriptions') && !sameValue(topics, [this.#topic.name]))
      throw new Broken('JoinGroup does not give the leader the subscription of the member', 'GRP-004.2');
  }

  #requireProtocol(api: string, response: Tree, name: string): void {
    const isSame =
      (response.protocolType ?? protocolType) === protocolType && (response.protocolName ?? name) === name;
    if (!isSame && this.#emulator.failsOn('another protocol type or name'))
      throw new Broken(`${api} returns another protocol type or name than that of the member`, 'RSP-003.2');
  }

  async #rejoinWhenTold(): Promise<void> {
    const emulator = this.#emulator;
    await emulator.until(async () => {
      const { errorCode } = await emulator.ask('Heartbeat', this.identity, { handles: rejoinErrors });
      return (
        errorCode !== errorCodes.NONE ||
        new Broken('Heartbeat does not tell a member that another one joins', 'GRP-006.1')
      );
    });
    await emulator.until(async () => await this.#joinOnce());
  }

  #joinRequest(): Tree {
    const { assignors, subscription, join } = this.#emulator.sends;
    const protocols = Object.entries(assignors).map(([name, hex]) => {
      const userData = hex === null ? null : Buffer.from(hex, 'hex');
      return {
        name,
        metadata: consumerMessage('Subscription', { ...subscription, topics: [this.#topic.name], userData }),
      };
    });
    return { ...this.identity, ...join, protocolType, protocols };
  }

  /**
   * Tries to join. Like real clients, it uses a new member id without a backoff, during which the coordinator
   * could delete the empty group.
   */
  async #joinOnce(): Promise<Broken | undefined> {
    const hadId = this.identity.memberId !== '';
    const refusal = await this.#sendJoin();
    return refusal && !hadId && this.identity.memberId !== '' ? await this.#sendJoin() : refusal;
  }

  async #sendJoin(): Promise<Broken | undefined> {
    const handles = ['MEMBER_ID_REQUIRED', 'UNKNOWN_MEMBER_ID'];
    const response = await this.#emulator.ask('JoinGroup', this.#joinRequest(), { handles });
    this.#joinedMs = (await this.#emulator.client.now()).monotonicMs;
    return this.#noteJoined(response);
  }

  /** Returns the reason why the member has to join again, if there is one. */
  #noteJoined(response: Tree): Broken | undefined {
    const { errorCode, memberId, generationId } = response as {
      errorCode: number;
      memberId: string;
      generationId: number;
    };
    const version = this.#emulator.version('JoinGroup')!;
    if (errorCode === errorCodes.MEMBER_ID_REQUIRED && version >= 4) {
      this.identity = { ...this.identity, memberId };
      this.#hasAskedForId = true;
      return new Broken(
        `JoinGroup v${version} is answered with MEMBER_ID_REQUIRED again and again`,
        'GRP-003.1',
      );
    }
    // A coordinator may delete the empty group between the two requests. Clients then request a new member
    // id.
    if (errorCode === errorCodes.UNKNOWN_MEMBER_ID) this.identity = { ...this.identity, memberId: '' };
    if (errorCode !== errorCodes.NONE) return refusedError(`JoinGroup v${version}`, errorCode);
    this.identity = { ...this.identity, memberId, generationId };
    this.joined = response;
    this.#requireProtocol('JoinGroup', response, String(response.protocolName));
    return undefined;
  }
}

/** Joins a group that has no offset yet. */
export async function joinGroup(emulator: Emulator, topic: Topic): Promise<Member> {
  const member = new Member(emulator, topic);
  await member.join();
  const first = await member.committed();
  if (first >= 0n)
    throw new Broken(`OffsetFetch answers ${first} before the first commit`, 'GOF-002.1', {
      field: 'committedOffset',
      consequence: 'offset',
    });
  return member;
}
