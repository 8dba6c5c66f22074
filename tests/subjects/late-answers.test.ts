/** A broker that has forwarded a request to a paused controller answers only after its own timeout, and is not failed for that. */
import { expect, test } from 'vitest';
import { openSimulated } from '../../adapters/reference/reference-adapter.ts';
import { defineCase } from '../../conformance/case.ts';
import { apiKeys } from '../../spec/protocol/api-keys.ts';
import { allProfiles, simRun } from '../support/sim-run.ts';

/** The response to DescribeCluster comes after the runner has waited twice for it. */
function withLateAnswer(inner) {
  const late = new Map();
  const call = async (name, args) => {
    if (name === 'wire.send' && Buffer.from(args.bytes, 'base64').readInt16BE(4) === apiKeys.DescribeCluster)
      late.set(args.connection, 2);
    if (name !== 'wire.receive' || !late.get(args.connection)) return await inner.call(name, args);
    late.set(args.connection, late.get(args.connection) - 1);
    return { ok: { timedOut: true } };
  };
  return { ...inner, call };
}

test.each([
  [true, 'pass'],
  [false, 'fail'],
])('a late answer, with a paused node: %s', async (pauses, verdict) => {
  const asking = defineCase({
    id: 'own/late-answer',
    why: 'It asks one broker.',
    checks: ['META-020'],
    nodes: 3,
    needs: ['pause'],
    destructive: true,
    async run({ client, cluster, expect: check }) {
      if (pauses) await cluster.pause(3);
      const connection = await client.connect(1);
      const answer = await connection.request('DescribeCluster', 0, {
        includeClusterAuthorizedOperations: false,
      });
      check('META-020', answer.errorCode, 'error code').equals(0);
    },
  });
  const { results } = await simRun(withLateAnswer(await openSimulated(allProfiles)), [asking]);
  expect(results.map((result) => result.verdict)).toEqual([verdict]);
});
