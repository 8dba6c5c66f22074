/**
 * A fake voter of the controller quorum. It sends one controller what other voters send, right
 * or wrong.
 *
 *     const voter = await FakeVoter.open(context, { id: 4, node: 3 });
 *     const { errorCode, partition } = await voter.vote({ replicaEpoch: 9 });
 *
 * Shape   each request is as a voter without records would send it, except for the fields that the case
 *         replaces: first those of the partition, then those of the request. It has no listener: nobody can
 *         follow it.
 * Units   offsets and epochs are those of the metadata log.
 */
import type { CaseContext } from '../../case.ts';
import type { Tree } from '../../wire/tree.ts';
import { ControllerConnection, metadataFetch, metadataTopic } from '../cluster/controllers.ts';

/** The directory id of a voter that is known by its node id alone. */
const noDirectory = 'AAAAAAAAAAAAAAAAAAAAAA';

export interface VoterAnswer {
  /** The error code of the response, or else that of the partition. */
  readonly errorCode: number;
  readonly partition: Tree;
}

export class FakeVoter {
  readonly id: number;
  readonly #controller: ControllerConnection;
  readonly #clusterId: string;

  private constructor(id: number, controller: ControllerConnection, clusterId: string) {
    this.id = id;
    this.#controller = controller;
    this.#clusterId = clusterId;
  }

  /** Connects to the controller `node`. */
  static async open(
    { client }: Pick<CaseContext, 'client'>,
    { id, node }: { readonly id: number; readonly node: number },
  ): Promise<FakeVoter> {
    const { clusterId } = await client.call('Metadata', client.version('Metadata', 12), { topics: [] });
    return new FakeVoter(id, await ControllerConnection.open({ client }, node), clusterId!);
  }

  /** Whether the controller knows pre-votes (KIP-996). */
  get canAskForPreVotes(): boolean {
    return this.#controller.version('Vote') >= 2;
  }

  /** Asks for the vote of the controller, or with `preVote: true` whether it would vote. */
  async vote(partition: Tree, request: Tree = {}): Promise<VoterAnswer> {
    const own = {
      replicaId: this.id,
      replicaDirectoryId: noDirectory,
      voterDirectoryId: noDirectory,
      lastOffsetEpoch: 0,
      lastOffset: 0n,
      preVote: false,
    };
    return await this.#ask('Vote', { ...own, ...partition }, { voterId: this.#controller.node, ...request });
  }

  /** Says that `leaderId`, by default this voter, leads the quorum. */
  async beginEpoch(partition: Tree, request: Tree = {}): Promise<VoterAnswer> {
    const own = { voterDirectoryId: noDirectory, leaderId: this.id };
    const about = { voterId: this.#controller.node, leaderEndpoints: [], ...request };
    return await this.#ask('BeginQuorumEpoch', { ...own, ...partition }, about);
  }

  /** Says that `leaderId`, by default this voter, gives up its epoch. */
  async endEpoch(partition: Tree, request: Tree = {}): Promise<VoterAnswer> {
    const own = { leaderId: this.id, preferredCandidates: [] };
    return await this.#ask('EndQuorumEpoch', { ...own, ...partition }, { leaderEndpoints: [], ...request });
  }

  /** Sends a Fetch of the metadata log as this voter. */
  async fetch(partition: Tree, request: Parameters<typeof metadataFetch>[2] = {}): Promise<VoterAnswer> {
    const body = metadataFetch(this.id, partition, { clusterId: this.#clusterId, ...request });
    const answer = await this.#controller.call('Fetch', body);
    return verdictOf(answer, answer.responses);
  }

  /** Fetches the bytes of a snapshot from `position` on. */
  async fetchSnapshot(partition: Tree, request: Tree = {}): Promise<VoterAnswer> {
    const { topicName: name = metadataTopic, ...changed } = request;
    const own = { partition: 0, currentLeaderEpoch: 0, position: 0n };
    const answer = await this.#controller.request('FetchSnapshot', {
      replicaId: this.id,
      maxBytes: 1_048_576,
      topics: [{ name, partitions: [{ ...own, ...partition }] }],
      clusterId: this.#clusterId,
      ...changed,
    });
    return verdictOf(answer, answer.topics);
  }

  /** Sends a request of the quorum about the metadata partition. */
  async #ask(api: string, partition: Tree, request: Tree): Promise<VoterAnswer> {
    const { topicName = metadataTopic, ...changed } = request;
    const partitions = [{ partitionIndex: 0, ...partition }];
    const body = { clusterId: this.#clusterId, topics: [{ topicName, partitions }], ...changed };
    const answer = await this.#controller.request(api, body);
    return verdictOf(answer, answer.topics);
  }
}

/** Extracts the partition and the first error code from a response of the quorum. */
function verdictOf({ errorCode }: Tree, topics: unknown): VoterAnswer {
  const [topic] = (topics ?? []) as readonly Tree[];
  const [partition = {}] = (topic?.partitions ?? []) as readonly Tree[];
  return { errorCode: Number(errorCode || partition.errorCode), partition };
}
