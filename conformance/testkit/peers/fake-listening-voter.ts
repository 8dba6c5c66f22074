/**
 * A fake voter that the other voters can reach. It takes the place of a real one, whose
 * listener it replaces.
 *
 *     const voter = await FakeListeningVoter.open(context); // one real controller is left, and has restarted
 *     const vote = await voter.until('Vote');
 *
 * Shape   requests arrive only while `until` waits. It grants every vote.
 * Errors  the case is untestable if the voters cannot be changed.
 */
import { NONE, NOT_LEADER_OR_FOLLOWER } from '../../../spec/protocol/generated/error-codes.ts';
import type { CaseContext } from '../../case.ts';
import type { Client, Listener, NodeRequest } from '../../driver/client/client.ts';
import { asList } from '../../driver/client/destinations.ts';
import { preparation } from '../../driver/waits.ts';
import type { Tree } from '../../wire/tree.ts';
import { removeVoterRequest, VoterAdministrator, type VoterKey } from '../admin/voter-administrator.ts';
import { onlyPartition } from '../cluster/brokers.ts';
import { ControllerConnection, metadataTopic, untilQuorumLeader } from '../cluster/controllers.ts';
import { FakeVoter } from './fake-voter.ts';
import { whileServing } from './own-requests.ts';
import { followersOf } from './voters.ts';

const software = { clientSoftwareName: 'ktck', clientSoftwareVersion: '1' };

interface Parts {
  readonly client: Client;
  readonly key: VoterKey;
  /** The real controller. */
  readonly node: number;
  readonly listener: Listener;
  readonly sender: FakeVoter;
  readonly apiKeys: readonly Tree[];
}

export class FakeListeningVoter {
  readonly node: number;
  readonly #parts: Parts;
  /** The partition of each request so far. */
  readonly received: { readonly api: string; readonly partition: Tree }[] = [];
  /** The fields with which it answers a Fetch of the real controller. */
  fetched: Tree = { errorCode: NOT_LEADER_OR_FOLLOWER };

  private constructor(parts: Parts) {
    this.node = parts.node;
    this.#parts = parts;
  }

  /** Replaces one voter of the quorum by a fake one that listens for the requests of a real controller. */
  static async open(context: CaseContext): Promise<FakeListeningVoter> {
    const { client, cluster, untestable } = context;
    // Kill one follower, and update its address at the leader to that of the fake. Then kill the other
    // follower and restart the leader, which must now turn to the fake.
    const { leader: node, epoch } = await untilQuorumLeader(context);
    const [replaced, other] = followersOf(context, { leader: node });
    const administrator = await VoterAdministrator.open(context, node);
    const accepted = async (what: string, ask: () => Promise<unknown>): Promise<void> => {
      if ((await client.eventually(ask, (errorCode) => errorCode === NONE)) !== 0)
        untestable(`the leader refuses ${what}`);
    };
    await accepted('kraft.version 1', async () => await administrator.setVersion(1));
    const key = await administrator.voter(replaced);
    await cluster.stop(replaced, 'kill');

    const listener = await client.listen();
    const controller = await ControllerConnection.open(context, node);
    const { clusterId } = await client.call('Metadata', client.version('Metadata', 12), { topics: [] });
    const update = {
      ...removeVoterRequest(key),
      clusterId: clusterId!,
      currentLeaderEpoch: epoch,
      listeners: endpointsOf(listener),
      kRaftVersionFeature: { minSupportedVersion: 0, maxSupportedVersion: 1 },
    };
    await accepted(
      'another listener',
      async () => (await controller.call('UpdateRaftVoter', update)).errorCode,
    );
    const end = (await untilQuorumLeader(context, [node])).voters.get(node) ?? 0n;
    await client.waitFor(
      preparation('the commit of the new listener'),
      async () => await untilQuorumLeader(context, [node]),
      ({ highWatermark }) => highWatermark >= end,
    );
    const { apiKeys } = await (await client.connect(node)).call('ApiVersions', 3, software);

    await cluster.stop(other, 'kill');
    await cluster.restart(node, 'kill');
    const sender = await FakeVoter.open(context, { id: replaced, node });
    return new FakeListeningVoter({ client, key, node, listener, sender, apiKeys });
  }

  /**
   * Answers requests until one of this API has come, or `hasEnded`, and returns its partition for the check
   * that follows.
   */
  async until(api: string, hasEnded = async () => false): Promise<Tree | undefined> {
    const { client, listener } = this.#parts;
    const seen = this.received.length;
    const found = () => this.received.slice(seen).find((one) => one.api === api)?.partition;
    const serve = async (): Promise<void> => {
      for (const request of await listener.take()) await listener.answer(request, this.#answerTo(request));
    };
    const isOver = async () => found() !== undefined || (await hasEnded());
    return (await client.eventually(isOver, Boolean, whileServing(serve))) ? found() : undefined;
  }

  /** Fetches the metadata log from the real controller, and returns the partition of the response. */
  async fetch(currentLeaderEpoch: number, fetchOffset: bigint, lastFetchedEpoch: number): Promise<Tree> {
    const { sender, key } = this.#parts;
    return (
      await sender.fetch({
        currentLeaderEpoch,
        fetchOffset,
        lastFetchedEpoch,
        replicaDirectoryId: key.directoryId,
      })
    ).partition;
  }

  /**
   * Tells the real controller that this voter leads the epoch, and answers its Fetch requests with these
   * fields.
   */
  async lead(leaderEpoch: number, fetched: Tree): Promise<void> {
    const { sender, key, listener } = this.#parts;
    this.fetched = { ...fetched, currentLeader: { leaderId: key.id, leaderEpoch } };
    await sender.beginEpoch({ leaderEpoch }, { leaderEndpoints: endpointsOf(listener) });
  }

  /** Builds the fake voter's response to a request. It grants every vote. */
  #answerTo({ api, body }: NodeRequest): Tree {
    if (api === 'ApiVersions') return { errorCode: NONE, apiKeys: this.#parts.apiKeys };
    const partition = onlyPartition(body.topics) ?? {};
    if (api === 'Fetch') {
      // Brokers look for the leader here, too.
      const isOfVoter = (body.replicaState as Tree | undefined)?.replicaId === this.node;
      if (isOfVoter) this.received.push({ api, partition });
      const fields = isOfVoter ? this.fetched : { errorCode: NOT_LEADER_OR_FOLLOWER };
      const partitions = [{ partitionIndex: 0, highWatermark: -1n, records: new Uint8Array(0), ...fields }];
      return { responses: [{ topicId: asList(body.topics)[0]?.topicId ?? '', partitions }] };
    }
    this.received.push({ api, partition });
    if (body.topics === undefined) return { errorCode: NONE };
    const known = {
      leaderId: partition.leaderId ?? -1,
      leaderEpoch: partition.leaderEpoch ?? partition.replicaEpoch ?? 0,
    };
    const partitions = [
      { partitionIndex: 0, errorCode: NONE, ...known, ...(api === 'Vote' && { voteGranted: true }) },
    ];
    return { errorCode: NONE, topics: [{ topicName: metadataTopic, partitions }] };
  }
}

/** Builds the endpoints of a controller at this address. */
const endpointsOf = ({ host, port }: Listener): Tree[] => [{ name: 'CONTROLLER', host, port }];
