import { defineCase } from '../../case.ts';
import { bytesOf, plainPayload } from '../../testkit/cluster/raw-requests.ts';

export default defineCase({
  id: 'protocol/bad-neighbours',
  why: 'Malformed requests on one connection must not affect the others.',
  checks: ['WIRE-013'],
  axes: { round: [1, 2, 3] },
  minEvidence: { connections: 20 },

  async run({ client, expect, evidence, random }) {
    const healthy = await client.connect();
    for (let i = 0; i < 20; i++) {
      const bad = await client.connect();
      const noise = Uint8Array.from({ length: 1 + random(200) }, () => random(256));
      // Random bytes after a valid length, so that they reach the parser; every third time the length is random too.
      await bad.sendBytes(i % 3 === 0 ? noise : bytesOf([0, 0, 0, noise.length], noise));
      if (i % 4 === 0) await bad.sendBytes(bytesOf([0, 0, 1, 0], plainPayload('Metadata', 0)));
      if (i % 2 === 0) await bad.close();
      const reply = await healthy.tryRequest('ApiVersions', 0, {});
      expect('WIRE-013', reply, `response while ${i + 1} other connections sent invalid bytes`)
        .isAnswer()
        .orStop();
      evidence('connections');
    }
    await client.expectAlive();
  },
});
