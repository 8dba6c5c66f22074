/**
 * A broker is not failed for what its controller delays: the answer to a forwarded request, or the metadata
 * of a deletion.
 */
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

test('a single broker is asked whether it still has a deleted topic, before that is created again', async () => {
  const inner = await openSimulated(allProfiles);
  const sent = [];
  const call = async (name, args) => {
    if (name === 'wire.send') sent.push(Buffer.from(args.bytes, 'base64').readInt16BE(4));
    return await inner.call(name, args);
  };
  const recreating = defineCase({
    id: 'own/recreated',
    why: 'It creates a topic twice.',
    checks: ['STM-016'],
    async run({ client, expect: check, topicName }) {
      const first = await client.createTopic(topicName());
      await client.deleteTopic(topicName());
      const second = await client.createTopic(topicName());
      check('STM-016', second.topicId, 'topic id').notEquals(first.topicId);
    },
  });
  const { results } = await simRun({ ...inner, call }, [recreating]);
  expect(results.map((result) => result.verdict)).toEqual(['pass']);
  const afterDeletion = sent.slice(sent.indexOf(apiKeys.DeleteTopics));
  expect(afterDeletion.slice(0, afterDeletion.indexOf(apiKeys.CreateTopics))).toContain(apiKeys.Metadata);
});
