/**
 * Fetches as a fake follower. The leader takes the fetch offset for the log end offset of the
 * follower.
 */
import type { CaseContext } from '../../case.ts';
import type { FetchResult } from '../../driver/client/client.ts';
import { fetchBody, readFetch } from '../../driver/client/data-requests.ts';

export interface FollowerFetch {
  readonly node: number;
  readonly topic: string;
  readonly offset?: bigint;
  /** The leader epoch of the record before `offset`. */
  readonly lastFetchedEpoch?: number;
  /** Where the log of the follower begins. */
  readonly logStartOffset?: bigint;
}

const firstWithReplicaState = 15;

/** Fetches partition 0 of the topic from the node. The follower is a `FakeBroker` or a `FakeZkBroker`. */
export async function fetchAsFollower(
  { client }: Pick<CaseContext, 'client'>,
  { id: replicaId, epoch: replicaEpoch }: { readonly id: number; readonly epoch: bigint },
  { node, offset = 0n, ...asked }: FollowerFetch,
): Promise<FetchResult> {
  const version = client.version('Fetch', 17);
  const id = await client.topicId(asked.topic);
  const body = fetchBody(version, { ...asked, id, partition: 0, offset, maxWaitMs: 0 });
  const connection = await client.connect(node);
  const answer = await connection.call('Fetch', version, {
    ...body,
    ...(version < firstWithReplicaState ? { replicaId } : { replicaState: { replicaId, replicaEpoch } }),
  });
  await connection.close();
  return readFetch(answer);
}
