import { OFFSET_OUT_OF_RANGE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { TieredTopic } from '../../testkit/tiered/tiered-topic.ts';

export default defineCase({
  id: 'tiered/read-while-moving',
  why: 'A consumer that gets OFFSET_OUT_OF_RANGE for an instant resets its position.',
  checks: ['TIR-022'],
  since: '3.9',
  needs: ['remote'],

  async run(context) {
    // Three times, write ten records, and keep fetching the first and last of ten offsets while they move to
    // the remote tier. No Fetch may get OFFSET_OUT_OF_RANGE.
    const { client, expect } = context;
    const topic = await TieredTopic.create(context);
    await topic.write(3);
    for (let moved = 10n; moved <= 30n; moved += 10n) {
      const refused: bigint[] = [];
      const fetchBoth = async (): Promise<void> => {
        for (const offset of [moved - 10n, moved - 1n]) {
          const { errorCode } = await client.fetch(topic.name, 0, offset, { maxWaitMs: 0 });
          if (errorCode === OFFSET_OUT_OF_RANGE) refused.push(offset);
        }
      };
      await topic.write(10);
      await topic.untilRemote(moved, fetchBoth);
      await fetchBoth();
      expect('TIR-022', refused, `offsets that were out of range while those below ${moved} moved`)
        .equals([])
        .orStop();
    }
  },
});
