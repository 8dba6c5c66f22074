/** Requests that change the voters of a fake quorum. */

import type { CaseContext } from '../../case.ts';
import { removeVoterRequest } from '../../testkit/admin/voter-administrator.ts';
import { expectNoEffect, type Refusal } from '../../testkit/cluster/no-effect.ts';
import { type FakeQuorum, fetchTimeoutMs, nodeIdsOf } from '../../testkit/peers/fake-quorum.ts';
import type { FakeQuorumMember } from '../../testkit/peers/fake-quorum-member.ts';
import type { Tree } from '../../wire/tree.ts';
import { awaitErrorCodes, sendAll } from './uncommitted-changes.ts';

export const addVoterRequest = (voter: FakeQuorumMember): Tree => ({
  ...removeVoterRequest(voter),
  timeoutMs: fetchTimeoutMs,
  listeners: voter.endpoints,
});

export async function voterIds(quorum: FakeQuorum): Promise<number[]> {
  return nodeIdsOf((await quorum.describe()).currentVoters, 'replicaId');
}

/** The leader must refuse to add the second fake voter, and to remove or update the first. */
export async function expectNoChanges(context: CaseContext, quorum: FakeQuorum, when: string): Promise<void> {
  const [first, second] = quorum.voters;
  const bodies = {
    UpdateRaftVoter: {
      ...removeVoterRequest(first),
      currentLeaderEpoch: quorum.epoch,
      listeners: first.endpoints,
      kRaftVersionFeature: { minSupportedVersion: 0, maxSupportedVersion: 1 },
    },
    RemoveRaftVoter: removeVoterRequest(first),
    AddRaftVoter: addVoterRequest(second),
  };
  const refusals = Object.entries(bodies).map(
    ([api, body]): Refusal => ({
      id: 'QUO-010',
      what: `${api} ${when}`,
      error: 'REQUEST_TIMED_OUT',
      send: async () => (await awaitErrorCodes(quorum, await sendAll(context, quorum, [[api, 0, body]])))[0],
    }),
  );
  await expectNoEffect(context, async () => await voterIds(quorum), refusals);
}
