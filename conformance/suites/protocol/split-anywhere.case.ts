import { defineCase } from '../../case.ts';
import { joinFrame, validPayload } from '../../testkit/cluster/raw-requests.ts';

export default defineCase({
  id: 'protocol/split-anywhere',
  why: 'TCP can split a request at any byte.',
  checks: ['WIRE-001'],
  minEvidence: { cuts: 17 },

  async run({ client, expect, evidence }) {
    const payload = validPayload('ApiVersions', 0);
    const whole = joinFrame([0, 0, 0, payload.length], payload);
    const connection = await client.connect();
    await connection.sendBytes(whole);
    const usual = await connection.receiveFrame();
    expect('WIRE-001.1', usual, 'response to the unsplit request').isAnswer().orStop();

    for (let cut = 1; cut < whole.length; cut++) {
      await connection.sendBytes(whole.subarray(0, cut));
      await client.sleep(1);
      await connection.sendBytes(whole.subarray(cut));
      expect('WIRE-001.2', await connection.receiveFrame(), `response when split after byte ${cut}`).equals(
        usual,
      );
      evidence('cuts');
    }
    for (const byte of whole) await connection.sendBytes(Uint8Array.of(byte));
    expect('WIRE-001.2', await connection.receiveFrame(), 'response when sent byte by byte').equals(usual);
    await client.expectAlive();
  },
});
