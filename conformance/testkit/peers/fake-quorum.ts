/**
 * A quorum of one real controller and two fake voters. They can follow it, vote, and lead it
 * and the real broker.
 *
 *     const quorum = await FakeQuorum.join(context);
 *     await quorum.lead(quorum.voters[0]);
 *     const fetch = await quorum.next(quorum.voters[0], 'Fetch');
 *
 * Shape   the fake voters work only while a method waits. Without other `answers` they refuse votes and
 *         accept everything else.
 * Errors  the case is untestable if the voters cannot be changed.
 */
import {
  FENCED_LEADER_EPOCH,
  NONE,
  NOT_LEADER_OR_FOLLOWER,
} from '../../../spec/protocol/generated/error-codes.ts';
import type { CaseContext } from '../../case.ts';
import type { Connection, Reply } from '../../driver/client/client.ts';
import { asList } from '../../driver/client/destinations.ts';
import type { Awaited, WaitLimits } from '../../driver/waits.ts';
import { preparation } from '../../driver/waits.ts';
import type { Tree } from '../../wire/tree.ts';
import { removeVoterRequest, VoterAdministrator } from '../admin/voter-administrator.ts';
import { onlyPartition } from '../cluster/brokers.ts';
import { ControllerConnection, metadataTopic, untilQuorumLeader } from '../cluster/controllers.ts';
import { sortedIds } from '../cluster/replicas.ts';
import { fakeBrokerConfig } from './fake-broker.ts';
import { FakeMetadataLog } from './fake-metadata-log.ts';
import { type Answer, electionAnswer, FakeQuorumMember, type Received } from './fake-quorum-member.ts';
import { FakeVoter } from './fake-voter.ts';
import { closeConnection, noAnswer } from './fake-zk-broker.ts';

export const fetchTimeoutMs = 10_000;

/** The fields that all cases with this quorum share. The log grows only when the case changes something. */
export const withFakeQuorum = {
  since: '4.1',
  controllers: 1,
  config: {
    ...fakeBrokerConfig,
    'controller.quorum.fetch.timeout.ms': String(fetchTimeoutMs),
    'controller.quorum.request.timeout.ms': String(fetchTimeoutMs),
    'metadata.max.idle.interval.ms': '0',
  },
  destructive: true,
} as const;

/** The node ids in rows of a response or record, sorted. */
export const nodeIdsOf = (rows: unknown, field: string): number[] =>
  sortedIds(asList(rows).map((row) => Number(row[field])));

/**
 * A wait takes about a minute: a round of work without requests takes 40 ms, and the later rounds have a
 * pause.
 */
const [quickRounds, maxRounds, pauseMs] = [400, 600, 200];
/** A Fetch without new records is held for this many rounds. */
const heldRounds = 5;
const snapshotPieceBytes = 1_000;

const software = { clientSoftwareName: 'ktck', clientSoftwareVersion: '1' };

export class FakeQuorum {
  /** The real controller. */
  readonly node: number;
  /** The first has the higher id. */
  readonly voters: readonly [FakeQuorumMember, FakeQuorumMember];
  readonly log = new FakeMetadataLog();
  controller: ControllerConnection;
  epoch: number;
  /** `undefined` while no fake voter leads. */
  leader: FakeQuorumMember | undefined;
  /** The high watermark that the fake leader reports. */
  highWatermark = -1n;
  readonly #context: CaseContext;
  #apiKeys: readonly Tree[] = [];
  #rounds = 0;

  private constructor(
    context: CaseContext,
    controller: ControllerConnection,
    voters: readonly [FakeQuorumMember, FakeQuorumMember],
    epoch: number,
  ) {
    this.#context = context;
    this.node = controller.node;
    this.controller = controller;
    this.voters = voters;
    this.epoch = epoch;
  }

  /** Prepares fake nodes beside the real controller, which can then be added to the voters. */
  static async open(context: CaseContext): Promise<FakeQuorum> {
    const { client, untestable } = context;
    const { leader: node, epoch } = await untilQuorumLeader(context);
    const administrator = await VoterAdministrator.open(context, node);
    const upgrade = async (): Promise<number> => await administrator.setVersion(1);
    if ((await client.eventually(upgrade, (errorCode) => errorCode === NONE)) !== 0)
      untestable('kraft.version does not become 1 (QUO-069)');
    const voters = [
      await FakeQuorumMember.open(context, 72, node),
      await FakeQuorumMember.open(context, 71, node),
    ] as const;
    const quorum = new FakeQuorum(context, await ControllerConnection.open(context, node), voters, epoch);
    quorum.#apiKeys = (await (await client.connect(node)).call('ApiVersions', 3, software)).apiKeys;
    return quorum;
  }

  /** Adds the fake nodes to the voters, and waits until they have the whole log. */
  static async join(context: CaseContext): Promise<FakeQuorum> {
    const quorum = await FakeQuorum.open(context);
    for (const voter of quorum.voters) {
      voter.follows = true;
      await quorum.untilCopied();
      if ((await quorum.add(voter)) !== 0) context.untestable('no voter can be added (QUO-077)');
    }
    await quorum.untilCopied();
    return quorum;
  }

  /**
   * Lets the fake voters work until `isDone` accepts a value, and returns the last one for the check that
   * follows.
   */
  async eventually<Value>(
    read: () => Value | Promise<Value>,
    isDone: (value: Value) => boolean = Boolean,
  ): Promise<Value> {
    return await this.#context.client.eventually(async () => await read(), isDone, this.#whileWorking());
  }

  /** Lets the fake voters answer and fetch until `isDone` holds. */
  async waitFor(awaited: Awaited, isDone: () => boolean | Promise<boolean>): Promise<void> {
    await this.#context.client.waitFor(awaited, async () => await isDone(), Boolean, this.#whileWorking());
  }

  /** Returns the limits of a wait in whose pauses the fake voters work. */
  #whileWorking(): WaitLimits {
    let rounds = 0;
    const pause = async (): Promise<void> => {
      if (rounds++ > quickRounds) await this.#context.client.sleep(pauseMs);
      await this.#work();
    };
    return { pause, intervalMs: 100, timeoutMs: 100 * maxRounds };
  }

  /**
   * Waits for the next request of the API that arrives at the voter. Of Fetch and FetchSnapshot only those of
   * the real controller count.
   */
  async next(
    voter: FakeQuorumMember,
    api: string,
    isWanted = (_: Received) => true,
  ): Promise<Received | undefined> {
    const from = voter.received.length;
    const counts = (one: Received): boolean => one.api === api && (one.replicaId ?? this.node) === this.node;
    return await this.eventually(() =>
      voter.received.slice(from).find((one) => counts(one) && isWanted(one)),
    );
  }

  /**
   * Waits for the reply to a request that was sent on the connection, and lets the fake voters work
   * meanwhile.
   */
  async replyOn(connection: Connection): Promise<Reply> {
    return await this.eventually(
      async () => await connection.receive(1),
      ({ kind }) => kind !== 'timeout',
    );
  }

  /** The partition in the response of the real controller to DescribeQuorum. */
  async describe(): Promise<Tree> {
    const topics = [{ topicName: metadataTopic, partitions: [{ partitionIndex: 0 }] }];
    return onlyPartition((await this.controller.call('DescribeQuorum', { topics })).topics) ?? {};
  }

  /** Waits until the voters that follow have told the real leader that they have all of its log. */
  async untilCopied(): Promise<void> {
    await this.waitFor(preparation('the end offsets of the fake voters in DescribeQuorum'), async () => {
      const { currentVoters, observers } = await this.describe();
      const rows = [...asList(currentVoters), ...asList(observers)];
      const endOf = (id: number): unknown => rows.find(({ replicaId }) => replicaId === id)?.logEndOffset;
      return this.voters.every(({ id, follows }) => !follows || endOf(id) === endOf(this.node));
    });
  }

  /** Returns the error code of AddRaftVoter. */
  async add(voter: FakeQuorumMember): Promise<unknown> {
    const connection = await this.#context.client.connect(this.node);
    const body = { ...removeVoterRequest(voter), timeoutMs: 30_000, listeners: voter.endpoints };
    await connection.send('AddRaftVoter', 0, body);
    const reply = await this.replyOn(connection);
    return reply.kind === 'answer' ? reply.body.errorCode : reply.kind;
  }

  /**
   * Sends a Fetch in which the voter says that it has the log below the offset. Returns the partition of the
   * response.
   */
  async fetch(voter: FakeQuorumMember, fetchOffset: bigint, fields: Tree = {}): Promise<Tree> {
    const { partition } = await voter.sender.fetch({
      currentLeaderEpoch: this.epoch,
      fetchOffset,
      lastFetchedEpoch: this.log.epochBefore(fetchOffset),
      replicaDirectoryId: voter.directoryId,
      ...fields,
    });
    if (partition.records instanceof Uint8Array) this.log.copy(partition.records);
    return partition;
  }

  /** Makes the voter the leader of a later epoch, and tells the real controller. */
  async lead(voter: FakeQuorumMember, epoch = this.epoch + 1): Promise<void> {
    for (const each of this.voters) each.follows = false;
    this.leader = voter;
    this.epoch = epoch;
    await voter.sender.beginEpoch({ leaderEpoch: epoch }, { leaderEndpoints: voter.endpoints });
  }

  /** Kills the real controller, and starts it with further settings. */
  async restart(config: Readonly<Record<string, string>>): Promise<void> {
    const { node } = this;
    await this.#context.cluster.stop(node, 'kill');
    for (const voter of this.voters)
      voter.waiting = voter.waiting.filter(({ replicaId }) => replicaId !== node);
    await this.#context.cluster.start(node, { ...withFakeQuorum.config, ...config });
    this.controller = await ControllerConnection.open(this.#context, node);
    for (const voter of this.voters)
      voter.sender = await FakeVoter.open(this.#context, { id: voter.id, node });
  }

  /** The response to ApiVersions of a controller that supports these features. */
  versions(supportedFeatures: readonly Tree[]): Tree {
    return { apiKeys: this.#apiKeys, supportedFeatures };
  }

  /** A response to Fetch that names the fake leader; `fields` are those of the partition. */
  fetchAnswer({ body, partition }: Received, fields: Tree): Tree {
    const { leader } = this;
    const leaderEpoch = leader === undefined ? (partition.currentLeaderEpoch ?? 0) : this.epoch;
    const currentLeader = { leaderId: leader?.id ?? -1, leaderEpoch };
    const partitions = [
      { partitionIndex: 0, highWatermark: -1n, records: new Uint8Array(0), currentLeader, ...fields },
    ];
    const nodeEndpoints = leader
      ? [{ nodeId: leader.id, host: leader.listener.host, port: leader.listener.port }]
      : [];
    return { responses: [{ topicId: asList(body.topics)[0]?.topicId ?? '', partitions }], nodeEndpoints };
  }

  /** A response to FetchSnapshot; `fields` are those of the partition. */
  snapshotAnswer({ partition }: Received, fields: Tree): Tree {
    const currentLeader = { leaderId: this.leader?.id ?? -1, leaderEpoch: this.epoch };
    const own = {
      index: 0,
      snapshotId: partition.snapshotId ?? {},
      currentLeader,
      unalignedRecords: new Uint8Array(0),
    };
    return { topics: [{ name: metadataTopic, partitions: [{ ...own, ...fields }] }] };
  }

  /** Lets each fake voter answer its waiting requests, and fetch once if it follows. */
  async #work(): Promise<void> {
    this.#rounds++;
    for (const voter of this.voters) {
      await voter.receive();
      for (const request of voter.waiting) {
        const answer = voter.answers[request.api]?.(request) ?? this.#usualAnswer(voter, request);
        if (answer === noAnswer) continue;
        voter.waiting = voter.waiting.filter((other) => other !== request);
        await (answer === closeConnection
          ? voter.listener.hangUp(request)
          : voter.listener.answer(request, answer));
      }
      if (!voter.follows) continue;
      await this.fetch(voter, voter.endOffset);
      voter.endOffset = this.log.end.endOffset;
    }
  }

  /** Returns the response of a healthy voter, for requests whose response the case has not set. */
  #usualAnswer(voter: FakeQuorumMember, request: Received): Answer {
    switch (request.api) {
      case 'ApiVersions':
        return this.versions([{ name: 'kraft.version', minVersion: 0, maxVersion: 1 }]);
      case 'Fetch':
        return this.#fetched(voter, request);
      case 'FetchSnapshot': {
        const bytes = this.log.snapshot?.bytes ?? new Uint8Array(0);
        const { position = 0n } = request.partition;
        const unalignedRecords = bytes.subarray(Number(position), Number(position) + snapshotPieceBytes);
        return this.snapshotAnswer(request, { size: BigInt(bytes.length), position, unalignedRecords });
      }
      case 'Vote':
      case 'BeginQuorumEpoch':
      case 'EndQuorumEpoch':
        return electionAnswer(request);
      case 'BrokerHeartbeat':
        return { isCaughtUp: true, isFenced: false };
      default:
        return {};
    }
  }

  /** Answers a Fetch as the voter's role and the fake log demand. */
  #fetched(voter: FakeQuorumMember, request: Received): Answer {
    const { log, highWatermark } = this;
    const { currentLeaderEpoch, lastFetchedEpoch } = request.partition;
    const fetchOffset = request.partition.fetchOffset as bigint;
    if (voter.follows) {
      const currentLeader = { leaderId: this.node, leaderEpoch: this.epoch };
      return this.fetchAnswer(request, {
        errorCode: currentLeaderEpoch === this.epoch ? NOT_LEADER_OR_FOLLOWER : FENCED_LEADER_EPOCH,
        currentLeader,
      });
    }
    if (voter !== this.leader) return this.fetchAnswer(request, { errorCode: NOT_LEADER_OR_FOLLOWER });
    if (currentLeaderEpoch !== this.epoch)
      return this.fetchAnswer(request, { errorCode: FENCED_LEADER_EPOCH });
    if (log.snapshot && fetchOffset < log.snapshot.id.endOffset)
      return this.fetchAnswer(request, { snapshotId: log.snapshot.id });
    const divergingEpoch = log.endOfEpoch(Number(lastFetchedEpoch));
    if (divergingEpoch.epoch !== lastFetchedEpoch || divergingEpoch.endOffset < fetchOffset)
      return this.fetchAnswer(request, { divergingEpoch });
    const records = log.bytesFrom(fetchOffset);
    if (records.length === 0 && this.#rounds % heldRounds !== 0) return noAnswer;
    return this.fetchAnswer(request, { highWatermark, records });
  }
}
