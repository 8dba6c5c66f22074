/** Adds and removes voters of the metadata quorum at its leader, as `kafka-metadata-quorum` does. */
import type { CaseContext } from '../../case.ts';
import type { Tree } from '../../wire/tree.ts';
import { ControllerConnection, metadataTopic } from '../cluster/controllers.ts';
import { uuidOf } from '../peers/fake-broker.ts';

export interface VoterKey {
  readonly id: number;
  readonly directoryId: string;
}

const feature = 'kraft.version';
const [upgrade, safeDowngrade] = [1, 2];

export class VoterAdministrator {
  readonly #client: CaseContext['client'];
  readonly #leader: ControllerConnection;
  /** A directory id that no voter has. */
  readonly anotherDirectory = uuidOf('another directory');

  private constructor(client: CaseContext['client'], leader: ControllerConnection) {
    this.#client = client;
    this.#leader = leader;
  }

  /** Connects to the leader of the quorum. */
  static async open({ client }: Pick<CaseContext, 'client'>, leader: number): Promise<VoterAdministrator> {
    return new VoterAdministrator(client, await ControllerConnection.open({ client }, leader));
  }

  /** The voters as the leader sees them. */
  async voters(): Promise<readonly VoterKey[]> {
    const topics = [{ topicName: metadataTopic, partitions: [{ partitionIndex: 0 }] }];
    const answer = await this.#leader.request('DescribeQuorum', { topics });
    const [topic] = answer.topics as readonly Tree[];
    const [partition] = topic!.partitions as readonly Tree[];
    return (partition!.currentVoters as readonly Tree[]).map(({ replicaId, replicaDirectoryId }) => ({
      id: replicaId as number,
      directoryId: replicaDirectoryId as string,
    }));
  }

  /** Returns the id and directory id of one voter, as the leader sees it. */
  async voter(id: number): Promise<VoterKey> {
    return (await this.voters()).find((voter) => voter.id === id)!;
  }

  /** Returns the error code. */
  async add({ id, directoryId }: VoterKey): Promise<number> {
    const listeners = [{ name: 'CONTROLLER', host: '127.0.0.1', port: 9 }];
    const body = { clusterId: null, timeoutMs: 5_000, voterId: id, voterDirectoryId: directoryId, listeners };
    return Number(
      (await this.#leader.request('AddRaftVoter', { ...body, ackWhenCommitted: true })).errorCode,
    );
  }

  /** Sends RemoveRaftVoter, and returns its error code. */
  async remove(voter: VoterKey): Promise<number> {
    return Number((await this.#leader.request('RemoveRaftVoter', removeVoterRequest(voter))).errorCode);
  }

  /** Changes kraft.version: with 1 the voters can change. Returns the error code. */
  async setVersion(level: 0 | 1): Promise<number> {
    const upgradeType = level === 1 ? upgrade : safeDowngrade;
    const featureUpdates = [{ feature, maxVersionLevel: level, upgradeType }];
    const body = { timeoutMs: 30_000, featureUpdates, validateOnly: false };
    const version = this.#client.version('UpdateFeatures', 2);
    return Number((await this.#client.call('UpdateFeatures', version, body)).errorCode);
  }
}

/** Builds the body of RemoveRaftVoter for this voter. */
export const removeVoterRequest = ({ id, directoryId }: VoterKey): Tree => ({
  clusterId: null,
  voterId: id,
  voterDirectoryId: directoryId,
});
