/** Tests the partitions on three equal nodes. */
import { expect, test } from 'vitest';
import { openSimulated } from '../../adapters/reference/reference-adapter.ts';
import { withLimitations } from '../../conformance/mutants/messages/limited-subject.ts';
import links from '../../conformance/suites/situations/links.case.ts';
import { isrClaims } from '../support/equal-nodes.ts';
import { repeating, seed, simRun } from '../support/sim-run.ts';

const command = repeating('tests/guarantees/equal-majorities.long.test.ts');

const withLinks = async () => await openSimulated(isrClaims, '?brokers=3&combined', seed);

async function isolatedOn(subject) {
  const select = ['situations/links[state=plain,question=ends]'];
  return (await simRun(subject, [links], {}, { claims: isrClaims, select })).results;
}

test('a node is isolated by the command of a subject without proxies', async () => {
  const inner = await withLinks();
  const call = async (name, args) => {
    if (name !== 'node.isolate') return await inner.call(name, args);
    const { node, isCut } = args;
    for (const other of [1, 2, 3].filter((id) => id !== node)) {
      await inner.call('link.set', { from: node, to: other, isCut });
      await inner.call('link.set', { from: other, to: node, isCut });
    }
    return { ok: {} };
  };
  const capabilities = new Set(['wire', 'time', 'restart', 'nodes', 'kill', 'isolate']);
  expect(await isolatedOn({ ...inner, capabilities, call }), command).toMatchObject([
    { verdict: 'pass', axes: { situation: 'isolated' } },
  ]);
});

test('a leader that acknowledges too early is not taken for a cut without effect', async () => {
  const request = (sent) => ({ ...sent, body: { ...sent.body, acks: Math.abs(sent.body.acks) } });
  const [{ checks }] = await isolatedOn(withLimitations(await withLinks(), [{ apis: ['Produce'], request }]));
  expect(checks, command).toContainEqual(
    expect.objectContaining({ req: 'GUA-016', verdict: 'fail', consequence: 'lost' }),
  );
});
