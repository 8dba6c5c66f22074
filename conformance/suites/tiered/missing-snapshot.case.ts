import { defineCase } from '../../case.ts';
import { steadyBrokers } from '../election/moving.ts';
import { errorOfReassignment } from '../reassignment/reassigning.ts';
import { partitionState, sorted, untilInSync } from '../support/replicas.ts';
import { namedObjects } from './objects.ts';
import { mostlyRemote } from './tiered-topic.ts';

export default defineCase({
  id: 'tiered/missing-snapshot',
  why: 'A replica that joined without the state of the producers would, as leader, store retries twice.',
  checks: ['TIR-054'],
  since: '3.9',
  needs: ['remote', 'objects'],
  nodes: 3,
  optionalConfig: steadyBrokers,
  apis: { AlterPartitionReassignments: 0 },
  destructive: true,

  async run(context) {
    const { client, cluster, expect } = context;
    const [leader, added] = cluster.nodes as [number, number];
    const topic = await mostlyRemote(context, { replicas: [leader] });
    const snapshots = new Map<string, Uint8Array>();
    for (const { key } of (await namedObjects(context, topic)).filter(
      ({ suffix }) => suffix === 'snapshot',
    )) {
      snapshots.set(key, await cluster.remote.read(key));
      await cluster.remote.remove(key);
    }

    await errorOfReassignment(client, topic.name, [leader, added]);
    // A replica of another topic joins in this time.
    const other = await mostlyRemote(context, { suffix: 'other', replicas: [leader] });
    await errorOfReassignment(client, other.name, [leader, added]);
    await untilInSync(client, other.name, [leader, added]);
    expect(
      'TIR-054',
      (await partitionState(client, topic.name)).isr,
      'ISR while the snapshot is missing',
    ).equals([leader]);

    for (const [key, bytes] of snapshots) await cluster.remote.write(key, bytes);
    const { isr } = await untilInSync(client, topic.name, [leader, added]);
    expect('TIR-054', isr, 'ISR when it is back').equals(sorted([leader, added]));
  },
});
