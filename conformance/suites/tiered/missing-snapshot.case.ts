import { defineCase } from '../../case.ts';
import { longSessionSettings } from '../../testkit/admin/move-leader.ts';
import { errorOfReassignment } from '../../testkit/admin/reassignments.ts';
import { eventualIsr, partitionState, sortedIds, untilInSync } from '../../testkit/cluster/replicas.ts';
import { createMostlyRemote, TieredTopic } from '../../testkit/tiered/tiered-topic.ts';
import { requireSegmentObjects } from './objects.ts';

/** A damage to the remote objects with this suffix, which a new replica needs to build its state. */
interface Harm {
  readonly id: 'TIR-054' | 'TIR-056';
  readonly suffix: string;
  readonly what: string;
  /** Without it the object is removed. */
  readonly change?: (text: string) => string;
}

const epochs = { id: 'TIR-056', suffix: 'leader_epoch_checkpoint' } as const;
const harms: readonly Harm[] = [
  { id: 'TIR-054', suffix: 'snapshot', what: 'the snapshot is missing' },
  { ...epochs, what: 'the leader epochs are missing' },
  { ...epochs, what: 'the leader epochs have version 1', change: (text) => text.replace(/^0/, '1') },
  {
    ...epochs,
    what: 'the leader epochs have too high a count',
    change: (text) => text.replace(/\n\d+/, '\n9'),
  },
  { ...epochs, what: 'a leader epoch has no offset', change: (text) => text.replace(/ \d+/, '') },
];

export default defineCase({
  id: 'tiered/missing-snapshot',
  why: 'A replica that joined without the state of the producers would, as leader, store retries twice.',
  checks: ['TIR-054', 'TIR-056'],
  since: '3.9',
  needs: ['remote', 'objects'],
  nodes: 3,
  // Without room for checksums in the metadata, a broker has only the format of an object to judge it by.
  optionalConfig: { ...longSessionSettings, 'remote.log.metadata.custom.metadata.max.bytes': '0' },
  apis: { AlterPartitionReassignments: 0 },
  destructive: true,

  async run(context) {
    // Damage the remote producer snapshots or leader epochs of each topic, and add a replica. It must stay
    // out of the ISR until the objects are restored, and then join.
    const { client, cluster, expect } = context;
    const [leader, added] = cluster.nodes as [number, number];
    const harmed: { harm: Harm; topic: TieredTopic; originals: Map<string, Uint8Array> }[] = [];
    for (const [at, harm] of harms.entries()) {
      const topic = await TieredTopic.create(context, { suffix: `${at}`, replicas: [leader] });
      await topic.write(13);
      harmed.push({ harm, topic, originals: new Map() });
    }
    for (const { harm, topic, originals } of harmed) {
      await topic.untilRemote(10n);
      for (const { key, suffix } of await requireSegmentObjects(context, topic)) {
        if (suffix !== harm.suffix) continue;
        const bytes = await cluster.remote.read(key);
        originals.set(key, bytes);
        if (harm.change)
          await cluster.remote.write(key, Buffer.from(harm.change(Buffer.from(bytes).toString())));
        else await cluster.remote.remove(key);
      }
      await errorOfReassignment(client, topic.name, [leader, added]);
    }
    // A replica of another topic joins in this time.
    const other = await createMostlyRemote(context, { suffix: 'other', replicas: [leader] });
    await errorOfReassignment(client, other.name, [leader, added]);
    await untilInSync(client, other.name, [leader, added]);
    await context.eachExample(harmed, async ({ harm, topic }) => {
      expect(
        harm.id,
        (await partitionState(client, topic.name)).isr,
        `ISR while ${harm.what}`,
        'cluster-state',
      ).equals([leader]);
    });
    for (const { originals } of harmed)
      for (const [key, bytes] of originals) await cluster.remote.write(key, bytes);
    await context.eachRequiredExample(harmed, async ({ harm, topic }) => {
      const { isr } = await eventualIsr(client, topic.name, [leader, added]);
      expect(harm.id, isr, `ISR when it is no longer true that ${harm.what}`, 'cluster-state').equals(
        sortedIds([leader, added]),
      );
    });
  },
});
