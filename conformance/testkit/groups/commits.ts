/**
 * Commits ever higher offsets for a group without members, and remembers which of them a coordinator may
 * return.
 *
 * Shape   a partition has one commit at a time. A commit that got an error or no answer may take effect at
 *         any later time.
 */

import { NONE, UNSTABLE_OFFSET_COMMIT } from '../../../spec/protocol/generated/error-codes.ts';
import type { WithClause } from '../../../spec/requirements/clauses.ts';
import type { RequirementId } from '../../../spec/requirements/index.ts';
import type { CaseExpect, Expect } from '../../driver/checks/expect.ts';
import type { Connection } from '../../driver/client/client.ts';
import { groupIdFor } from '../../driver/client/ids.ts';
import { errorCodeOf } from '../../driver/client/response-errors.ts';
import type { Request, RequestOf, ResponseOf } from '../../wire/messages.ts';
import type { Tree } from '../../wire/tree.ts';
import type { Brokers } from '../cluster/brokers.ts';
import { Coordinator } from '../cluster/coordinator.ts';
import { topicApis } from '../cluster/durable-topics.ts';
import type { Partition } from '../cluster/partition-requests.ts';

export const commitApis = { ...topicApis, FindCoordinator: 0, OffsetCommit: 2, OffsetFetch: 2 };

const noOffset = -1n;
const firstWithRequireStable = 7;

/**
 * Returns the field RequireStable, where the version has it. Without it a new coordinator may answer from a
 * high watermark that lags (AMB-GOF-2).
 */
export const requireStableIn = (version: number): { requireStable?: true } =>
  version < firstWithRequireStable ? {} : { requireStable: true };

interface Commit {
  readonly partition: number;
  readonly offset: bigint;
}

export class Commits {
  /** How many commits were acknowledged. */
  acknowledged = 0;
  readonly #coordinator: Coordinator;
  readonly #brokers: Brokers;
  readonly #topic: string;
  readonly #partitions: readonly number[];
  readonly #last = new Map<number, bigint>();
  readonly #unknown = new Set<Commit>();
  #unanswered: { readonly connection: Connection; readonly commit: Commit }[] = [];
  #offset = 0n;

  constructor(coordinator: Coordinator, topic: string, partitions: number) {
    this.#coordinator = coordinator;
    this.#brokers = coordinator.brokers;
    this.#topic = topic;
    this.#partitions = Array.from({ length: partitions }, (_, partition) => partition);
  }

  /** Commits the next offset at this broker, and returns the error code. */
  async commitAt(node: number, partition = 0): Promise<number | undefined> {
    const commit = this.#next(partition);
    return this.#note(commit, await this.#brokers.ask(node, ...this.#request(commit)));
  }

  /** Commits the next offset at the coordinator, if there is one. Returns that broker if it acknowledges. */
  async tryCommit(partition = 0): Promise<number | undefined> {
    const node = await this.#coordinator.find();
    return node !== undefined && (await this.commitAt(node, partition)) === NONE ? node : undefined;
  }

  /** Commits until an offset of each partition is acknowledged, and returns the coordinator. */
  async commitAll(): Promise<number> {
    let node = -1;
    for (const partition of this.#partitions)
      node = await this.#brokers.waitFor(
        this.#coordinator.awaited('an acknowledged commit'),
        async () => await this.tryCommit(partition),
      );
    return node;
  }

  /** Sends a commit of another partition on each connection, and leaves the answers to `collect`. */
  async send(connections: readonly Connection[]): Promise<void> {
    for (const [partition, connection] of connections.entries()) {
      const commit = this.#next(partition);
      await connection.send(...this.#request(commit));
      this.#unanswered.push({ connection, commit });
    }
  }

  /** Takes the answers to `send`, and closes its connections. */
  async collect(timeoutMs?: number): Promise<void> {
    for (const { connection, commit } of this.#unanswered.splice(0)) {
      this.#note(commit, await this.#brokers.answerOn(connection, timeoutMs));
      await connection.close();
    }
  }

  /** The OffsetFetch request for the partitions, with RequireStable, as consumers send it. */
  get fetchRequest(): Request<'OffsetFetch'> {
    return offsetFetchRequest(this.#brokers, this.#coordinator.key, this.#topic, this.#partitions);
  }

  /**
   * The OffsetFetch request without RequireStable, which is also answered while a transaction has offsets
   * pending.
   */
  get unstableFetchRequest(): Request<'OffsetFetch'> {
    return offsetFetchRequest(this.#brokers, this.#coordinator.key, this.#topic, this.#partitions, {
      isStable: false,
    });
  }

  /**
   * Checks each partition in a response to `fetchRequest`. Returns whether all agree with the acknowledged
   * commits.
   */
  expectIn(
    answer: ResponseOf<'OffsetFetch'>,
    expect: Expect,
    id: WithClause<RequirementId>,
    where: string,
  ): boolean {
    const outcomes = this.#partitions.map((partition) => {
      const found = fetchedOffset(answer, partition);
      const what = `committed offset of partition ${partition} ${where}`;
      return expect(id, found, what, 'offset').equals(this.#expected(partition, found));
    });
    return outcomes.every(({ passed }) => passed);
  }

  /**
   * Whether the commits can be read without any fault. Otherwise that is reported, and they show nothing
   * after one.
   */
  async areReadable({ undeclared }: CaseExpect): Promise<boolean> {
    return this.expectIn(await this.fetch(), undeclared, 'GOF-004', 'after its commit');
  }

  /** The offsets at the coordinator that contradict the acknowledged commits. */
  async wrongAtCoordinator(): Promise<string[]> {
    const answer = await this.fetch();
    return this.#partitions.flatMap((partition) => {
      const found = fetchedOffset(answer, partition);
      const last = this.#expected(partition, found);
      return found === last ? [] : [`${found} for partition ${partition}, after a commit of ${last}`];
    });
  }

  /** Repeats OffsetFetch until the coordinator answers it. */
  async fetch(): Promise<ResponseOf<'OffsetFetch'>> {
    const awaited = this.#coordinator.awaited('a coordinator that answers OffsetFetch');
    return await this.#brokers.waitFor(awaited, async () => await this.tryFetch());
  }

  /**
   * Sends one OffsetFetch to the coordinator. Returns `undefined` also while a commit waits for its replicas:
   * a consumer asks again then.
   */
  async tryFetch(): Promise<ResponseOf<'OffsetFetch'> | undefined> {
    const answer = await this.#coordinator.tryAsk(this.fetchRequest);
    return answer && errorCodeOf('OffsetFetch', answer) !== UNSTABLE_OFFSET_COMMIT ? answer : undefined;
  }

  /** The last acknowledged offset, unless `found` is of a commit that may have taken effect. */
  #expected(partition: number, found: bigint): bigint {
    const isPossible = [...this.#unknown].some((one) => one.partition === partition && one.offset === found);
    return isPossible ? found : (this.#last.get(partition) ?? noOffset);
  }

  /** Chooses the next offset to commit, and notes that its outcome is unknown. */
  #next(partition: number): Commit {
    const commit = { partition, offset: ++this.#offset };
    this.#unknown.add(commit);
    return commit;
  }

  /** Builds the OffsetCommit request for a commit. */
  #request({ partition, offset }: Commit): Request<'OffsetCommit'> {
    return commitRequest(
      this.#brokers,
      this.#coordinator.key,
      topicsToCommit(this.#topic, partition, offset),
    );
  }

  /** Records a commit as acknowledged if the response says so, and returns the error code. */
  #note(commit: Commit, answer: Tree | undefined): number | undefined {
    const errorCode = answer && errorCodeOf('OffsetCommit', answer);
    if (errorCode !== NONE) return errorCode;
    this.#unknown.delete(commit);
    this.#last.set(commit.partition, commit.offset);
    this.acknowledged += 1;
    return errorCode;
  }
}

/** Tries one commit, and returns a `Commits` for further ones if the cluster acknowledges and returns it. */
export async function workingCommits({ brokers, topic }: Partition): Promise<Commits | undefined> {
  if (!Object.keys(commitApis).every((api) => brokers.client.versions(api))) return undefined;
  const commits = new Commits(new Coordinator(brokers, 'group', groupIdFor(topic)), topic, 1);
  return await brokers.firstUse(async () => {
    const response = (await commits.tryCommit()) !== undefined && (await commits.tryFetch());
    return response && (await commits.wrongAtCoordinator()).length === 0 ? commits : undefined;
  });
}

export type CommittedTopics = NonNullable<RequestOf<'OffsetCommit'>['topics']>;

/** The topics of OffsetCommit and TxnOffsetCommit for one offset. */
export const topicsToCommit = (
  name: string,
  partitionIndex: number,
  committedOffset: bigint,
): CommittedTopics => [{ name, partitions: [{ partitionIndex, committedOffset, committedMetadata: '' }] }];

export function commitRequest(
  { client }: Pick<Brokers, 'client'>,
  groupId: string,
  topics: CommittedTopics,
  { memberId = '', generation = -1 } = {},
): Request<'OffsetCommit'> {
  const body = { groupId, memberId, generationIdOrMemberEpoch: generation, topics };
  return ['OffsetCommit', client.version('OffsetCommit', 8), body];
}

export function offsetFetchRequest(
  { client }: Pick<Brokers, 'client'>,
  groupId: string,
  name: string,
  partitionIndexes: readonly number[],
  { isStable = true } = {},
): Request<'OffsetFetch'> {
  const version = client.version('OffsetFetch', 7);
  const topics = [{ name, partitionIndexes }];
  return ['OffsetFetch', version, { groupId, topics, ...(isStable && requireStableIn(version)) }];
}

/** The offset of a partition in a response to OffsetFetch for one topic. */
export const fetchedOffset = ({ topics }: ResponseOf<'OffsetFetch'>, partition: number): bigint =>
  topics?.[0]?.partitions.find(({ partitionIndex }) => partitionIndex === partition)?.committedOffset ??
  noOffset;
