import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { invalidRequest } from '../../driver/endings.ts';
import { createWithOneLeader } from '../../testkit/cluster/one-leader.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batchWithTimestamps, listOffsetsOfPartitions } from '../../testkit/records/list-offsets.ts';

/** The first version that supports each special timestamp. Other negative timestamps are never valid. */
const since: readonly (readonly [bigint, number])[] = [
  [-3n, 7],
  [-4n, 8],
  [-5n, 9],
  [-7n, Number.POSITIVE_INFINITY],
  [-1_000n, Number.POSITIVE_INFINITY],
  [-9_223_372_036_854_775_808n, Number.POSITIVE_INFINITY],
];

/** The offsets that the special timestamps mean in a local log of two records with rising timestamps. */
const meant: ReadonlyMap<bigint, bigint> = new Map([
  [-3n, 1n],
  [-4n, 0n],
  [-5n, -1n],
]);

export default defineCase({
  id: 'offsets/names-by-version',
  why: `Treated as a time, an unsupported special timestamp would return a wrong offset without an error.`,
  checks: ['LOF-006', 'LOF-022'],
  axes: { version: { api: 'ListOffsets', from: 1 } },
  minEvidence: { refused: 3 },

  async run(context) {
    // Ask for a special timestamp, such as -3 for the largest one, beside an ordinary lookup of another
    // partition. A version that does not define it must refuse it, and still answer the other lookup.
    const { client, expect, axis, evidence, topicName } = context;
    const topic = topicName();
    const { others } = await createWithOneLeader(context, topic, 2);
    const version = Number(axis.version);
    const now = await wallClock(client);
    await client.store(topic, 0, batchWithTimestamps([now]));
    await client.store(topic, others[0]!, batchWithTimestamps([now - 1n, now]));
    await context.eachExample(since, async ([timestamp, first]) => {
      const wanted = [
        { topic, partition: 0, timestamp: -1n },
        { topic, partition: others[0]!, timestamp },
      ];
      const response = listOffsetsOfPartitions(client, version, wanted);
      const [good, named] = await (version < first
        ? invalidRequest('LOF-006', 'ListOffsets', response)
        : response);
      if (version < first) {
        expect('LOF-006', named?.errorCode, `error code of ${timestamp}`).isError('UNSUPPORTED_VERSION');
        expect('LOF-006', named?.offset, `offset returned with the error for ${timestamp}`, 'detail').equals(
          -1n,
        );
        evidence('refused');
        if (meant.has(timestamp)) {
          const isWrong = named?.errorCode === NONE && named.offset !== meant.get(timestamp);
          const wrongOffsets = isWrong ? [named.offset] : [];
          expect('LOF-022', wrongOffsets, `wrong offset for ${timestamp}, without an error`).equals([]);
        }
      } else {
        expect('LOF-006', named?.errorCode, `error code of ${timestamp}`).isError('NONE');
      }
      expect(
        'LOF-006',
        [good?.errorCode, good?.offset],
        `the other partition in the request with ${timestamp}`,
        ['error'],
      ).equals([NONE, 1n]);
    });
    const knowsAll = since.every(([timestamp, first]) => !meant.has(timestamp) || version >= first);
    if (knowsAll) expect('LOF-022', [], 'timestamps of later versions', { isVacuous: true }).equals([]);
    await client.expectAlive();
  },
});
