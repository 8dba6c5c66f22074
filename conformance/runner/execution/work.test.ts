import { expect, test } from 'vitest';
import { countedIn, noWork } from './work.ts';

const nodes = [1, 2, 3].map((id) => ({ id, host: '127.0.0.1', port: id }));

async function workOf(facts, ...operations) {
  const work = noWork();
  const call = async () => ({ ok: { nodes, controllers: [9] } });
  const subject = countedIn(work, { capabilities: new Set(['restart']), call, ...facts });
  for (const operation of operations) await subject.call(operation, {});
  return work;
}

test('counts requests, connections, and the starts of brokers and controllers', async () => {
  const operations = ['cluster.start', 'wire.open', 'wire.send', 'wire.receive', 'wire.send', 'node.start'];
  expect(await workOf({}, ...operations)).toEqual({ requests: 2, connections: 1, nodeStarts: 5 });
});

test.each([
  ['a new cluster each time', {}, 12],
  ['a reused cluster once, until it is stopped', { reusesClusters: true }, 8],
  ['no cluster that somebody else runs', { capabilities: new Set() }, 0],
])('counts %s', async (_, facts, starts) => {
  const work = await workOf(facts, 'cluster.start', 'cluster.start', 'cluster.stop', 'cluster.start');
  expect(work.nodeStarts).toBe(starts);
});
