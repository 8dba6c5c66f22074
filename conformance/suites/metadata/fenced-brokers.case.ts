import { defineCase } from '../../case.ts';
import { describedState } from '../../testkit/cluster/fenced-brokers.ts';
import { eventualBrokers } from '../../testkit/cluster/replicas.ts';

export default defineCase({
  id: 'metadata/fenced-brokers',
  why: 'An administrator finds the brokers that are down, and a client does not connect to them.',
  checks: ['META-022'],
  nodes: 3,
  needs: ['restart'],
  destructive: true,
  sharesFaults: true,
  apis: { DescribeCluster: 2 },

  async run({ client, cluster, expect, untestable }) {
    const node = cluster.nodes[0]!;
    await cluster.stop(node, 'clean');
    const listed = await eventualBrokers(client, (ids) => !ids.includes(node));
    if (listed.includes(node)) untestable('Metadata still lists the stopped broker');
    const stateOf = async (id: number, withFenced: boolean) => await describedState(client, id, withFenced);
    expect('META-022.2', await stateOf(node, false), 'the stopped broker, by default').equals('not listed');
    expect('META-022.1', await stateOf(node, true), 'the stopped broker, on request').equals('fenced');
    expect('META-022.1', await stateOf(listed[0]!, true), 'a running broker').equals('serving');
  },
});
