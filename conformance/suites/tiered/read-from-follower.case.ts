import { defineCase } from '../../case.ts';
import { steadyBrokers } from '../election/moving.ts';
import { afterTiering, mostlyRemote } from './tiered-topic.ts';

export default defineCase({
  id: 'tiered/read-from-follower',
  why: 'A consumer that reads from the replica in its rack must find the old records there too.',
  checks: ['TIR-053'],
  since: '3.9',
  needs: ['remote'],
  nodes: 3,
  optionalConfig: steadyBrokers,
  apis: { Fetch: 11 },

  async run(context) {
    const { client, cluster } = context;
    const [leader, follower] = cluster.nodes as [number, number];
    const topic = await mostlyRemote(context, { replicas: [leader, follower] });
    await afterTiering(context, { replicas: [follower] });
    await topic.expectRead('TIR-053', 'the records that the follower serves', 0n, {
      connection: await client.connect(follower),
    });
  },
});
