/**
 * A played client as the only member of a classic group, whose id is the name of its topic.
 *
 * Errors  `Broken`; see player.ts.
 */
import { errorCodes } from '../../spec/protocol/errors.ts';
import { rowsOf } from '../driver/destinations.ts';
import { joinBytes } from '../wire/bytes.ts';
import { encodeMessage } from '../wire/codec.ts';
import { sameValue, type Tree } from '../wire/tree.ts';
import { Broken, type Player, unserved } from './player.ts';
import { type Topic, versionLimit } from './records.ts';

/** Version 0 of a message of the consumer protocol, behind its version number. */
const consumerMessage = (name: string, body: Tree): Uint8Array =>
  joinBytes([new Uint8Array(2), encodeMessage(`ConsumerProtocol${name}`, 0, body)]);

/** Asks for the coordinator of a group (0) or of a transactional id (1). */
export async function findCoordinator(player: Player, keyType: 0 | 1, key: string): Promise<void> {
  const undetected = player.undetected('coordinators');
  if (undetected) throw undetected;
  const response = await player.ask('FindCoordinator', { key, keyType, coordinatorKeys: [key] });
  const { nodeId, host, port } = rowsOf(response.coordinators)[0] ?? response;
  if (!(Number(nodeId) >= 0 && Number(port) > 0 && host !== ''))
    throw new Broken('FindCoordinator without an error names no broker', 'TOP-026.1');
}

export class Member {
  readonly #player: Player;
  readonly #topic: Topic;
  #identity: { readonly groupId: string; readonly memberId: string; readonly generationId: number };

  constructor(player: Player, topic: Topic) {
    this.#player = player;
    this.#topic = topic;
    this.#identity = { groupId: topic.name, memberId: '', generationId: -1 };
  }

  /** Joins, and assigns the partition to itself. */
  async join(): Promise<void> {
    await findCoordinator(this.#player, 0, this.#topic.name);
    const { leader, members } = await this.#player.until(async () => await this.#joinOnce());
    const { memberId } = this.#identity;
    if (leader !== memberId || !rowsOf(members).some((member) => member.memberId === memberId))
      throw new Broken('JoinGroup does not make the only member the leader and list it', 'GRP-004');
    const assignedPartitions = [{ topic: this.#topic.name, partitions: [0] }];
    const assignment = consumerMessage('Assignment', { assignedPartitions });
    const assignments = [{ memberId, assignment }];
    const body = { ...this.#identity, protocolType: 'consumer', protocolName: 'range', assignments };
    if (!sameValue((await this.#player.ask('SyncGroup', body)).assignment!, assignment))
      throw new Broken('SyncGroup does not return the assignment of the leader', 'GRP-015');
  }

  async heartbeat(): Promise<void> {
    await this.#player.ask('Heartbeat', this.#identity);
  }

  async commit(committedOffset: bigint): Promise<void> {
    const { name, topicId } = this.#topic;
    const topics = [{ name, topicId, partitions: [{ partitionIndex: 0, committedOffset }] }];
    const body = { ...this.#identity, generationIdOrMemberEpoch: this.#identity.generationId, topics };
    await this.#player.ask('OffsetCommit', body, { atMost: versionLimit(this.#topic, 'offsets') });
  }

  async committed(): Promise<bigint> {
    const { name: groupId, topicId } = this.#topic;
    const topics = [{ name: groupId, topicId, partitionIndexes: [0] }];
    const body = { groupId, topics, groups: [{ groupId, topics }] };
    const response = await this.#player.ask('OffsetFetch', body, {
      atMost: versionLimit(this.#topic, 'offsets'),
    });
    const [topic] = rowsOf((rowsOf(response.groups)[0] ?? response).topics);
    return (rowsOf(topic?.partitions)[0]?.committedOffset ?? -1n) as bigint;
  }

  /** Clients only log a failure of this request. */
  async leave(): Promise<void> {
    const version = this.#player.version('LeaveGroup');
    if (version === undefined) return;
    const body = { ...this.#identity, members: [this.#identity] };
    await this.#player.send('LeaveGroup', version, body).catch(() => undefined);
  }

  async #joinOnce(): Promise<Tree | Broken> {
    const metadata = consumerMessage('Subscription', { topics: [this.#topic.name] });
    const timeouts = { sessionTimeoutMs: 30_000, rebalanceTimeoutMs: 60_000 };
    const protocols = [{ name: 'range', metadata }];
    const body = { ...this.#identity, ...timeouts, protocolType: 'consumer', protocols };
    const version = this.#player.version('JoinGroup')!;
    const handles = version >= 4 ? ['MEMBER_ID_REQUIRED', 'UNKNOWN_MEMBER_ID'] : [];
    const response = await this.#player.ask('JoinGroup', body, { handles });
    if (response.errorCode === errorCodes.UNKNOWN_MEMBER_ID) {
      // A coordinator may delete the empty group between the two requests. Clients then request a new member id.
      this.#identity = { ...this.#identity, memberId: '' };
      return unserved('refused', `JoinGroup v${version} is answered with UNKNOWN_MEMBER_ID`);
    }
    const { memberId, generationId } = response as { memberId: string; generationId: number };
    this.#identity = { ...this.#identity, memberId, generationId };
    if (response.errorCode !== errorCodes.MEMBER_ID_REQUIRED) return response;
    return new Broken(
      `JoinGroup v${version} is answered with MEMBER_ID_REQUIRED again and again`,
      'GRP-003.1',
    );
  }
}
