import { defineCase } from '../../case.ts';
import { createPartitions, partitionCountOf } from '../../testkit/admin/create-partitions.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';

export default defineCase({
  id: 'controller/partitions-rehearsed',
  why: 'Partitions cannot be removed again, so validate_only and an expired request add none.',
  checks: ['TOP-033', 'TOP-035'],
  axes: { version: { api: 'CreatePartitions' } },
  minEvidence: { verdicts: 5 },

  async run(context) {
    const { client, expect, evidence, axis, topicName, eachExample } = context;
    const version = Number(axis.version);

    const validate = async (): Promise<void> => {
      const [sound, same, none] = [topicName('sound'), topicName('same'), topicName('none')];
      await client.createTopic(sound);
      await client.createTopic(same);
      const increases = [
        [sound, 2],
        [same, 1],
        [none, 2],
      ] as const;
      const codes = await createPartitions(client, increases, { version, validateOnly: true });
      expect('TOP-033', codes.get(sound), 'a valid increase').isError('NONE');
      evidence('verdicts', codes.size);
      await client.sleep(300);
      expect('TOP-033', await partitionCountOf(client, sound), 'partitions after validate_only').equals(1);
      const real = await createPartitions(client, increases, { version });
      expect('TOP-033', Object.fromEntries(codes), 'error codes with validate_only', 'error').equals(
        Object.fromEntries(real),
      );
    };
    const expire = async (): Promise<void> => {
      const expiredTopics: string[] = [];
      await eachExample([0, -1], async (timeoutMs) => {
        const late = topicName(`late${timeoutMs}`);
        await client.createTopic(late);
        const expired = await createPartitions(client, [[late, 2]], { version, timeoutMs });
        expect('TOP-035', expired.get(late), `timeout ${timeoutMs}`).isError('REQUEST_TIMED_OUT');
        evidence('verdicts');
        expiredTopics.push(late);
      });
      await client.sleep(300);
      for (const late of expiredTopics)
        expect('TOP-035', await partitionCountOf(client, late), 'partitions after the timeout').equals(1);
    };
    await independently(context, validate, expire);
    await client.expectAlive();
  },
});
