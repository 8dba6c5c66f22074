import { defineCase } from '../../case.ts';
import { joinFrame, validPayload } from '../../testkit/cluster/raw-requests.ts';
import { traceRequest } from '../../wire/trace.ts';

/** By API, its first array, and the last version in which the length of an array has a sign. */
const arrays = [
  ['Produce', 'topicData', 8],
  ['Fetch', 'topics', 11],
  ['ListOffsets', 'topics', 5],
  ['Metadata', 'topics', 8],
  ['OffsetCommit', 'topics', 7],
  ['OffsetFetch', 'topics', 5],
  ['JoinGroup', 'protocols', 5],
  ['SyncGroup', 'assignments', 3],
  ['CreateTopics', 'topics', 4],
  ['DescribeConfigs', 'resources', 3],
] as const;
/** The invalid array length of each round. */
const lengths = [-2, -(2 ** 31), 1_000];

function withLength(api: string, version: number, array: string, length: number): Uint8Array {
  const payload = Uint8Array.from(validPayload(api, version));
  const { offset } = traceRequest(api, version, payload).nodes.find(({ path }) => path === array)!;
  new DataView(payload.buffer).setInt32(offset, length);
  return payload;
}

export default defineCase({
  id: 'protocol/bad-neighbours',
  why: 'Malformed requests on one connection must not affect the others.',
  checks: ['WIRE-013'],
  axes: { round: [1, 2, 3] },
  minEvidence: { connections: 20 },

  async run({ client, expect, evidence, random, axis, eachExample }) {
    // Other connections send random bytes, unfinished frames and impossible array lengths. After each, a
    // healthy connection must still get a response.
    const healthy = await client.connect();
    for (let i = 0; i < 20; i++) {
      const bad = await client.connect();
      const noise = Uint8Array.from({ length: 1 + random(200) }, () => random(256));
      // Random bytes after a valid length, so that they reach the parser; every third time the length is
      // random too.
      await bad.sendBytes(i % 3 === 0 ? noise : joinFrame([0, 0, 0, noise.length], noise));
      if (i % 4 === 0) await bad.sendBytes(joinFrame([0, 0, 1, 0], validPayload('Metadata', 0)));
      if (i % 2 === 0) await bad.close();
      const reply = await healthy.tryRequest('ApiVersions', 0, {});
      expect('WIRE-013', reply, `response while ${i + 1} other connections sent invalid bytes`)
        .isAnswer()
        .orStop();
      evidence('connections');
    }
    const length = lengths[Number(axis.round) - 1]!;
    await eachExample(arrays, async ([api, array, last]) => {
      const range = client.versions(api);
      if (range === undefined || range.min > last) return;
      const bad = await client.connect();
      await bad.sendFrame(withLength(api, Math.min(range.max, last), array, length));
      await bad.receiveFrame(500);
      const reply = await healthy.tryRequest('ApiVersions', 0, {});
      expect('WIRE-013', reply, `response after a ${api} whose array has the length ${length}`)
        .isAnswer()
        .orStop();
    });
    await client.expectAlive();
  },
});
