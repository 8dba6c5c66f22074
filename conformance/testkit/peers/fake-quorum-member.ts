/** One voter of a `FakeQuorum`: its identity, its listener, and the requests that it has received. */
import type { CaseContext } from '../../case.ts';
import type { Listener, NodeRequest } from '../../driver/client/client.ts';
import type { Tree } from '../../wire/tree.ts';
import { onlyPartition } from '../cluster/brokers.ts';
import { metadataTopic } from '../cluster/controllers.ts';
import { uuidOf } from './fake-broker.ts';
import { FakeVoter } from './fake-voter.ts';
import type { closeConnection, noAnswer } from './fake-zk-broker.ts';

export interface Received extends NodeRequest {
  /** The only partition of a request about the metadata log. */
  readonly partition: Tree;
  /** The node that sends a Fetch or a FetchSnapshot. */
  readonly replicaId: unknown;
}

/**
 * A response, or `closeConnection` to close the connection. A request that gets `noAnswer` comes up again
 * later.
 */
export type Answer = Tree | typeof noAnswer | typeof closeConnection;

/**
 * The response to Vote, BeginQuorumEpoch or EndQuorumEpoch of a voter that accepts the epoch; `fields` are
 * those of the partition.
 */
export function electionAnswer({ partition }: Received, fields: Tree = {}): Tree {
  const known = {
    leaderId: partition.leaderId ?? -1,
    leaderEpoch: partition.leaderEpoch ?? partition.replicaEpoch ?? 0,
  };
  return { topics: [{ topicName: metadataTopic, partitions: [{ partitionIndex: 0, ...known, ...fields }] }] };
}

export class FakeQuorumMember {
  readonly id: number;
  readonly directoryId: string;
  readonly listener: Listener;
  /** Sends this voter's requests to the real controller. */
  sender: FakeVoter;
  readonly received: Received[] = [];
  /** The requests that have no response yet. */
  waiting: readonly Received[] = [];
  /** The responses that replace the usual ones, by API. For `undefined` the usual one is sent. */
  answers: Readonly<Record<string, (request: Received) => Answer | undefined>> = {};
  /** Whether it copies the log of the real controller. */
  follows = false;
  /** The log end offset of this voter. */
  endOffset = 0n;

  private constructor(listener: Listener, sender: FakeVoter) {
    this.id = sender.id;
    this.directoryId = uuidOf(`directory of voter ${sender.id}`);
    this.listener = listener;
    this.sender = sender;
  }

  /** Makes a fake member with a listener of its own and a connection to the controller `node`. */
  static async open(context: CaseContext, id: number, node: number): Promise<FakeQuorumMember> {
    return new FakeQuorumMember(await context.client.listen(), await FakeVoter.open(context, { id, node }));
  }

  get endpoints(): readonly Tree[] {
    return [{ name: 'CONTROLLER', host: this.listener.host, port: this.listener.port }];
  }

  /** Takes the new requests from the listener, and adds them to `received` and `waiting`. */
  async receive(): Promise<void> {
    for (const request of await this.listener.take()) {
      const { body } = request;
      const replicaId = (body.replicaState as Tree | undefined)?.replicaId ?? body.replicaId;
      const received = { ...request, partition: onlyPartition(body.topics) ?? {}, replicaId };
      this.received.push(received);
      this.waiting = [...this.waiting, received];
    }
  }
}
