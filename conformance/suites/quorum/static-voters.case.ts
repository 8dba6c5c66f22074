import { defineCase } from '../../case.ts';
import { VoterAdministrator } from '../../testkit/admin/voter-administrator.ts';
import { untilQuorumLeader } from '../../testkit/cluster/controllers.ts';
import { longQuorumTimeouts } from '../../testkit/peers/voters.ts';

export default defineCase({
  id: 'quorum/static-voters',
  why: 'A voter set that each node reads from its own configuration cannot be changed on one node.',
  checks: ['QUO-013'],
  controllers: 3,
  config: longQuorumTimeouts,
  minEvidence: { refused: 2 },

  async run(context) {
    const { cluster, expect, evidence } = context;
    const { leader } = await untilQuorumLeader(context);
    const administrator = await VoterAdministrator.open(context, leader);
    const [other] = cluster.controllers.filter((id) => id !== leader);
    const added = await administrator.add({ id: 70, directoryId: administrator.anotherDirectory });
    expect('QUO-013', added, 'error code of AddRaftVoter').isError('UNSUPPORTED_VERSION');
    const removed = await administrator.remove({ id: other!, directoryId: administrator.anotherDirectory });
    expect('QUO-013', removed, 'error code of RemoveRaftVoter').isError('UNSUPPORTED_VERSION');
    evidence('refused', 2);
  },
});
