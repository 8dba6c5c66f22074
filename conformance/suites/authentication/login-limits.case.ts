import { defineCase } from '../../case.ts';
import { plainMessage } from '../../driver/sasl/plain.ts';
import { afterHandshake, nextFrameOutcome, sendAuthenticate } from '../../testkit/security/logins.ts';
import { encodeRequest } from '../../wire/request.ts';
import { loginLimits, loginSettings, settingsApis } from './login-settings.ts';

const { failureDelayMs, frameBytes } = loginLimits;
/** The size of the header of a request, without the text of the client id. */
const headerBytes = 10;

export default defineCase({
  id: 'authentication/login-limits',
  why: 'The operator limits the work that a client without a password can cause.',
  checks: ['AUN-010', 'AUN-062'],
  needs: ['sasl', 'config'],
  apis: settingsApis,
  config: loginSettings,
  since: '3.3',

  async run(context) {
    // The broker delays its response to a wrong password, and limits frames before the login, each by its
    // setting. A frame of exactly the limit is answered; one byte more closes the connection.
    const { client, security, expect } = context;
    const guessing = await afterHandshake(context, 'PLAIN');
    const before = await client.now();
    await sendAuthenticate(guessing, plainMessage('ann', 'wrong'));
    const tookMs = (await client.now()).monotonicMs - before.monotonicMs;
    // The margin of 50 ms allows for the rounding of timers.
    expect('AUN-062', tookMs, 'milliseconds until the response to a wrong password', 'duration').atLeast(
      failureDelayMs - 50,
    );

    const connection = await security.connect();
    const clientId = 'k'.repeat(frameBytes - headerBytes);
    await connection.sendFrame(encodeRequest('ApiVersions', 0, {}, { correlationId: 1, clientId }));
    expect('AUN-062', await nextFrameOutcome(connection), 'reply to a frame at the limit')
      .equals('frame')
      .orStop();
    const size = new Uint8Array(4);
    new DataView(size.buffer).setInt32(0, frameBytes + 1);
    await connection.sendBytes(size);
    expect(
      'AUN-010',
      await nextFrameOutcome(connection),
      'the connection after the size of a larger frame',
    ).equals('closed');
    await client.expectAlive();
  },
});
