import { defineCase } from '../../case.ts';
import { expectRefused, wallClock } from '../../testkit/records/appends.ts';
import type { Codec } from '../../testkit/records/batches.ts';
import { damagedBatch, damages } from './damages.ts';

export default defineCase({
  id: 'records/record-length-compressed',
  why: 'A broker that does not read compressed records in full may store some that no consumer can read.',
  checks: ['BAT-011'],
  axes: { codec: ['gzip', 'zstd'], damage: Object.keys(damages) },
  minEvidence: { refused: 1 },

  async run(context) {
    const { client, axis, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const bytes = damagedBatch(String(axis.damage), axis.codec as Codec, await wallClock(client));
    await expectRefused(context, 'BAT-011', topic, bytes, { what: `a malformed record (${axis.damage})` });
    await client.expectAlive();
  },
});
