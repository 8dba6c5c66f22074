import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import {
  joinPieces,
  plainMessages,
  plantSegments,
  storedWrapper,
} from '../../testkit/files/legacy-segments.ts';
import { wallClock } from '../../testkit/records/appends.ts';

export default defineCase({
  id: 'legacy/old-times',
  why: 'Only format 1 has timestamps, and none may be invented for format 0.',
  checks: ['OLD-025'],
  needs: ['dataDir', 'restart'],
  axes: { how: ['clean', 'kill'] },
  destructive: true,
  sharesFaults: true,

  async run(context) {
    // Write segments of formats 0 and 1 into the files of a stopped broker. ListOffsets by time must find
    // only messages of format 1.
    const { client, expect, axis, topicName } = context;
    const [timed, without] = [topicName('timed'), topicName('without')];
    await client.createTopic(timed);
    await client.createTopic(without);
    const now = await wallClock(client);
    const at = (times: readonly bigint[]) =>
      times.map((each) => ({ key: 'k', value: `${each}`, timestamp: now + each }));
    // `plainMessages` and `storedWrapper` (compressed) take the format first and the base offset last. Times
    // are relative to now.
    const segments = new Map([
      [
        timed,
        joinPieces([
          plainMessages(0, at([0n, 0n]), 0n),
          plainMessages(1, at([10n, 30n, 20n]), 2n),
          storedWrapper(1, 'gzip', at([25n, 50n, 40n]), 5n),
          storedWrapper(0, 'gzip', at([0n, 0n]), 8n),
          storedWrapper(1, 'snappy', at([60n, 70n]), 10n),
        ]),
      ],
      [without, joinPieces([plainMessages(0, at([0n, 0n]), 0n), storedWrapper(0, 'gzip', at([0n, 0n]), 2n)])],
    ]);
    await plantSegments(context, axis.how === 'clean' ? 'clean' : 'kill', segments);
    // Each row has the time to look up, and the offset and time that must be found.
    const answers: readonly (readonly [bigint, bigint, bigint])[] = [
      [-1_000n, 2n, 10n],
      [10n, 2n, 10n],
      [11n, 3n, 30n],
      [31n, 6n, 50n],
      [50n, 6n, 50n],
      [51n, 10n, 60n],
      [61n, 11n, 70n],
    ];
    await context.eachExample(answers, async ([time, offset, found]) => {
      const answer = await client.listOffset(timed, 0, now + time);
      expect('OLD-025', [answer.offset, answer.timestamp - now], `offset and time for ${time}`).equals([
        offset,
        found,
      ]);
    });
    const tooLate = await client.listOffset(timed, 0, now + 71n);
    expect('OLD-025', [tooLate.errorCode, tooLate.offset], 'a time after all records', ['error']).equals([
      NONE,
      -1n,
    ]);
    const nothing = await client.listOffset(without, 0, 0n);
    expect(
      'OLD-025',
      { errorCode: nothing.errorCode, offset: nothing.offset, timestamp: nothing.timestamp },
      'result for a log without timestamps',
    ).equals({ errorCode: NONE, offset: -1n, timestamp: -1n });
  },
});
