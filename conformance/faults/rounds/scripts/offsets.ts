/**
 * The script of a group that commits and deletes offsets. A new coordinator must have each commit, and must
 * not bring back a deleted offset.
 *
 * The group takes one step in each round of faults. After it come its *questions*: requests whose right
 * answer it knows (`script.ts`).
 */
import { commitRequest, offsetFetchRequest } from '../../../testkit/groups/commits.ts';
import type { RoundSession } from '../session.ts';
import { type Question, question, type Script, type ScriptKind, type ScriptStep } from './script.ts';

/**
 * The offsets of a group without members, for two partitions. Apache Kafka before 4.0 acknowledges a deletion
 * before it is replicated, so a commit for the other partition follows each one.
 */
class Offsets implements Script {
  readonly steps: readonly ScriptStep[];
  readonly #session: RoundSession;
  readonly #at: { readonly keyType: 'group'; readonly key: string };
  /** The expected offset of each partition; −1 after a deletion. */
  readonly #offsets = new Map<number, number>();
  #commits = 0;
  #deletedBy: Question['requirement'] = 'GOF-012';

  constructor(session: RoundSession, key: string) {
    const at = { keyType: 'group', key } as const;
    this.#session = session;
    this.#at = at;

    const { client } = session.context;
    const topics = [{ name: session.secondTopic, partitions: [{ partitionIndex: 0 }] }];
    const deleteOffset = (node: number): Promise<unknown> =>
      session.succeed(node, ['OffsetDelete', 0, { groupId: key, topics }]);
    const deleteGroup = (node: number): Promise<unknown> =>
      session.succeed(node, ['DeleteGroups', client.version('DeleteGroups', 2), { groupsNames: [key] }]);
    const deletion = (requirement: Question['requirement'], send: ScriptStep['send']): ScriptStep => ({
      at,
      growsOld: true,
      send: async (node) => {
        this.#offsets.set(0, -1);
        this.#deletedBy = requirement;
        return (await send(node)) && this.#commit(node, 1);
      },
    });

    const commit: ScriptStep = { at, send: (node) => this.#commit(node, 0) };
    this.steps = [
      { ...commit, growsOld: true },
      { ...deletion('GOF-012', deleteOffset), apis: { OffsetDelete: 0 } },
      commit,
      { ...deletion('GRP-021', deleteGroup), apis: { DeleteGroups: 2 } },
    ];
  }

  questions(): Question[] {
    const { context, secondTopic } = this.#session;
    return [...this.#offsets].flatMap(([partition, offset]) => {
      const asked = {
        at: this.#at,
        request: offsetFetchRequest(context, this.#at.key, secondTopic, [partition]),
      };
      const ofOffset = question({
        ...asked,
        requirement: offset < 0 ? this.#deletedBy : 'GUA-030',
        withoutFault: offset < 0 ? this.#deletedBy : 'GOF-004',
        what: offset < 0 ? 'a deleted offset' : 'the last committed offset',
        read: ({ topics }) => Number(topics?.[0]?.partitions[0]?.committedOffset ?? -1),
        expected: offset,
      });
      const ofDetails = question({
        ...asked,
        requirement: 'GOF-004',
        what: 'the metadata and the leader epoch of a commit',
        read: ({ topics }) => {
          const row = topics?.[0]?.partitions[0];
          return [row?.metadata, this.#hasEpochs ? row?.committedLeaderEpoch : offset];
        },
        expected: [`commit ${offset}`, offset],
      });
      return offset < 0 ? [ofOffset] : [ofOffset, ofDetails];
    });
  }

  get #hasEpochs(): boolean {
    const { client } = this.#session.context;
    return client.version('OffsetCommit', 8) >= 6 && client.version('OffsetFetch', 7) >= 5;
  }

  /**
   * Commits the next offset for the partition, and expects it from now on. Returns the response of a success.
   */
  #commit(node: number, partitionIndex: number): Promise<unknown> {
    const { context, secondTopic: name } = this.#session;
    const offset = ++this.#commits;
    const row = {
      partitionIndex,
      committedOffset: BigInt(offset),
      committedMetadata: `commit ${offset}`,
      ...(this.#hasEpochs && { committedLeaderEpoch: offset }),
    };
    this.#offsets.set(partitionIndex, offset);
    return this.#session.succeed(node, commitRequest(context, this.#at.key, [{ name, partitions: [row] }]));
  }
}

export const offsets: ScriptKind = {
  name: 'changes of committed offsets',
  needs: 'commits',
  newClient: (session, newName) => () => new Offsets(session, newName()),
};
