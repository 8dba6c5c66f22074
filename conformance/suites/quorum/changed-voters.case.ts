import { NONE, UNSUPPORTED_VERSION } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { removeVoterRequest, VoterAdministrator } from '../../testkit/admin/voter-administrator.ts';
import { ControllerConnection, untilQuorumLeader } from '../../testkit/cluster/controllers.ts';
import { followersOf } from '../../testkit/peers/voters.ts';
import type { Tree } from '../../wire/tree.ts';

/** The leader must not give up while the case holds its followers. */
const veryPatient = {
  'controller.quorum.fetch.timeout.ms': '60000',
  'controller.quorum.request.timeout.ms': '60000',
};

export default defineCase({
  id: 'quorum/changed-voters',
  why: 'Controllers are replaced one at a time while the cluster is running.',
  checks: ['QUO-010', 'QUO-011', 'QUO-012', 'QUO-013', 'QUO-069'],
  since: '4.1',
  controllers: 3,
  config: veryPatient,
  needs: ['pause'],
  destructive: true,
  minEvidence: { refused: 4, removed: 2 },

  async run(context) {
    // Make the voter set dynamic (kraft.version 1). While both followers are paused, the removal of one
    // cannot commit, and the leader must refuse further changes. Afterwards the leader removes itself, and
    // the last voter takes over.
    const { client, cluster, expect, evidence } = context;
    const before = await untilQuorumLeader(context);
    const [first, second] = followersOf(context, before);
    const administrator = await VoterAdministrator.open(context, before.leader);
    const upgraded = await client.eventually(
      async () => await administrator.setVersion(1),
      (errorCode) => errorCode === NONE,
    );
    expect('QUO-069', upgraded, 'error code when kraft.version becomes 1').isError('NONE').orStop();
    const controller = await ControllerConnection.open(context, before.leader);
    const software = { clientSoftwareName: 'ktck', clientSoftwareVersion: '1' };
    const finalizedLevel = async (): Promise<number | undefined> => {
      const { finalizedFeatures } = await controller.call('ApiVersions', software);
      return finalizedFeatures?.find(({ name }) => name === 'kraft.version')?.maxVersionLevel;
    };
    const level = await client.eventually(finalizedLevel, (found) => found === 1);
    expect('QUO-069', level, 'finalized kraft.version in ApiVersions of the leader').equals(1);

    const lowered = await administrator.setVersion(0);
    expect('QUO-069', lowered, 'error code for kraft.version 0').isError('INVALID_UPDATE_VERSION');
    const keys = await administrator.voters();
    const [leaderKey, firstKey, secondKey] = [before.leader, first, second].map(
      (wanted) => keys.find(({ id }) => id === wanted)!,
    );

    const twice = await administrator.add({ id: first, directoryId: administrator.anotherDirectory });
    expect('QUO-069', twice, 'error code of AddRaftVoter with kraft.version 1', 'error').notEquals(
      UNSUPPORTED_VERSION,
    );
    expect('QUO-013', twice, 'error code of AddRaftVoter with the id of a voter').isError('DUPLICATE_VOTER');
    const other = await administrator.remove({ id: first, directoryId: administrator.anotherDirectory });
    expect('QUO-013', other, 'error code of RemoveRaftVoter with another directory').isError(
      'VOTER_NOT_FOUND',
    );
    evidence('refused', 2);

    for (const follower of [first, second]) await cluster.pause(follower);
    const waiting = await client.connect(before.leader);
    await waiting.send('RemoveRaftVoter', 0, removeVoterRequest(firstKey!));
    const uncommitted = await client.eventually(
      async () => await administrator.voters(),
      (voters) => voters.length === 2,
    );
    expect('QUO-011', uncommitted.length, 'voters while the removal is not committed').equals(2).orStop();
    const removed = await administrator.remove(secondKey!);
    expect('QUO-010', removed, 'error code of RemoveRaftVoter during a change').isError('REQUEST_TIMED_OUT');
    const added = await administrator.add({ id: 70, directoryId: administrator.anotherDirectory });
    expect('QUO-010', added, 'error code of AddRaftVoter during a change').isError('REQUEST_TIMED_OUT');
    evidence('refused', 2);
    for (const follower of [first, second]) await cluster.resume(follower);
    const reply = await waiting.receive(60_000);
    expect('QUO-010', reply, 'reply to the change that was made').isAnswer().orStop();
    expect('QUO-010', (reply as { body: Tree }).body.errorCode, 'its error code')
      .isError('NONE')
      .orStop();
    const left = (await administrator.voters()).map(({ id }) => id).sort((a, b) => a - b);
    expect('QUO-010', left, 'voters after one change').equals([before.leader, second].sort((a, b) => a - b));
    evidence('removed');

    const own = await administrator.remove(leaderKey!);
    expect('QUO-012', own, 'error code when the leader is removed').isError('NONE').orStop();
    const after = await client.eventually(
      async () => await untilQuorumLeader(context),
      ({ leader }) => leader === second,
    );
    expect('QUO-012', after.leader, 'leader afterwards', 'cluster-state').equals(second);
    expect('QUO-012', after.epoch, 'epoch afterwards', 'cluster-state').atLeast(before.epoch + 1);
    evidence('removed');
  },
});
