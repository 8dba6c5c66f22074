/** Checks the leader that a Produce or Fetch response names beside an error (KIP-951). */

import type { RequirementId } from '../../../spec/requirements/index.ts';
import type { CaseContext } from '../../case.ts';
import type { Client, Connection } from '../../driver/client/client.ts';
import { preparation } from '../../driver/waits.ts';
import type { Tree } from '../../wire/tree.ts';
import { brokersOf } from './metadata.ts';
import { type PartitionState, partitionState } from './replicas.ts';

/** Connects to a broker, and waits until its Metadata has this leader of partition 0. */
export async function brokerThatKnows(
  client: Client,
  node: number,
  topic: string,
  { leader, leaderEpoch }: PartitionState,
): Promise<Connection> {
  const connection = await client.connect(node);
  await client.waitFor(
    preparation(`leader epoch ${leaderEpoch} in the Metadata of broker ${node}`),
    async () => await partitionState(client, topic, { connection }),
    (state) => state.leader === leader && state.leaderEpoch === leaderEpoch,
  );
  return connection;
}

export interface LeaderHint {
  readonly response: Tree;
  readonly partition: Tree;
  /** The broker that gave the response, as messages name it. */
  readonly from: string;
}

/**
 * Checks the current leader that an error response names. `given` demands that there is a hint, `right` that
 * it agrees with Metadata. Counts the evidence `hints`.
 */
export async function expectLeaderHint(
  { client, expect, evidence }: CaseContext,
  { given, right }: { readonly given: RequirementId; readonly right: RequirementId },
  { response, partition, from }: LeaderHint,
  { leader, leaderEpoch }: PartitionState,
): Promise<void> {
  const named = partition.currentLeader as Tree;
  const endpoints = (response.nodeEndpoints ?? []) as readonly Tree[];
  const endpoint = endpoints.find(({ nodeId }) => nodeId === named.leaderId);
  expect(given, named.leaderId, `current_leader from ${from}`, 'cluster-state').notEquals(-1);
  expect(given, endpoint, `entry of the leader in node_endpoints from ${from}`, 'cluster-state').isPresent();
  if (named.leaderId !== -1) {
    expect(right, named.leaderId, `leader id from ${from}`, 'cluster-state').equals(leader);
    expect(right, named.leaderEpoch, `leader epoch from ${from}`, 'cluster-state').equals(leaderEpoch);
    evidence('hints');
  }
  const brokers = brokersOf(await client.call('Metadata', client.version('Metadata', 12), { topics: [] }));
  const addressOf = (broker: Tree | undefined): string => `${broker?.host}:${broker?.port}`;
  for (const one of endpoints) {
    const listed = brokers.find(({ nodeId }) => nodeId === one.nodeId);
    expect(right, addressOf(one), `address of broker ${one.nodeId} from ${from}`).equals(addressOf(listed));
  }
}
