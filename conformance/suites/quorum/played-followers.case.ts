import { defineCase } from '../../case.ts';
import { FakeQuorum, withFakeQuorum } from '../../testkit/peers/fake-quorum.ts';
import {
  loseChanges,
  loseElections,
  restartLeader,
  voteWithoutLeader,
  winElection,
} from './real-candidate.ts';
import { addVoters, countReplicas, decideBeforeCommit, holdFetches, loseMajority } from './real-leader.ts';
import { expectQuorumStateFile } from './stored-election.ts';

export default defineCase({
  id: 'quorum/played-followers',
  why: 'Real followers replicate immediately and grant every vote, so they never show how a leader behaves without them.',
  checks: [
    'QUO-001',
    'QUO-007',
    'QUO-010',
    'QUO-011',
    'QUO-053',
    'QUO-055',
    'QUO-058',
    'QUO-072',
    'QUO-077',
    'QUO-080',
    'QUO-081',
    'QUO-082',
    'QUO-083',
    'QUO-084',
    'QUO-085',
    'QUO-089',
    'QUO-091',
  ],
  ...withFakeQuorum,
  needs: ['listen', 'dataDir', 'kill'],

  async run(context) {
    // One real controller shares a quorum with two fake voters, whose fetches and votes the case controls.
    // The steps take it through leading, losing its majority, elections and a restart. Each step builds on
    // the last.
    const quorum = await FakeQuorum.open(context);
    await expectQuorumStateFile(context, 'of the only voter', {
      epoch: quorum.epoch,
      field: 'leaderId',
      id: quorum.node,
    });
    await addVoters(context, quorum);
    await holdFetches(context, quorum);
    await decideBeforeCommit(context, quorum);
    await countReplicas(context, quorum);
    await loseMajority(context, quorum);
    await loseElections(context, quorum);
    await winElection(context, quorum);
    await loseChanges(context, quorum);
    await restartLeader(context, quorum);
    await voteWithoutLeader(context, quorum);
  },
});
