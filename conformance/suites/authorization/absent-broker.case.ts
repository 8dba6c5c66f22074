import { defineCase } from '../../case.ts';
import { runWithOneQuestion } from '../../faults/situation-cases.ts';
import { partitionApis } from '../../testkit/cluster/partition-requests.ts';
import { aclApis } from '../../testkit/security/acls.ts';

export default defineCase({
  id: 'authorization/absent-broker',
  why: 'A broker that misses the deletion of an ACL while it is away keeps granting that permission.',
  checks: ['ACL-020', 'ACL-023', 'AUN-020'],
  nodes: 3,
  needs: ['acls', 'kill', 'pause'],
  apis: { ...partitionApis, ...aclApis },
  isDrawn: true,
  destructive: true,
  trigger: 'node-loss',

  // The clusters of `situations/*` usually have no authorizer, so one of their tests is repeated here.
  run: async (context) => await runWithOneQuestion(context, 'paused', 'topic-changes'),
});
