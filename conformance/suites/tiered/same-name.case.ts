import { defineCase } from '../../case.ts';
import { offsetSpec } from '../../testkit/records/list-offsets.ts';
import { createMostlyRemote, TieredTopic } from '../../testkit/tiered/tiered-topic.ts';

export default defineCase({
  id: 'tiered/same-name',
  why: 'The remote objects of a deleted topic have the same topic name and offsets as those of its successor.',
  checks: ['TIR-016'],
  since: '3.9',
  needs: ['remote'],
  apis: { DeleteTopics: 0 },

  async run(context) {
    const { client, expect } = context;
    const first = await createMostlyRemote(context);
    await first.read(); // A broker may cache what it has read.
    await client.deleteTopic(first.name);

    const second = await TieredTopic.create(context);
    const ends = [await second.offset(offsetSpec.earliest), await second.offset(offsetSpec.latest)];
    expect('TIR-016', ends, 'log start and end offset of the new topic').equals([0n, 0n]).orStop();
    await second.write(13, { recordsEach: 2 });
    await second.untilRemote(20n);
    await second.expectRead('TIR-016', 'the records of the new topic');
    await second.expectRead('TIR-016', 'its records from offset 13 on', 13n);
  },
});
