import { defineCase } from '../../case.ts';
import { logIn } from '../../driver/sasl/log-in.ts';
import { plain } from '../../driver/sasl/plain.ts';
import { brokersRequest, isServed, loginResultOf, saslApis } from '../../testkit/security/logins.ts';

const sessionMs = 3_000;

export default defineCase({
  id: 'authentication/later-sessions',
  why: 'A connection can span many sessions. Each needs the password, and each ends.',
  checks: ['AUN-025', 'AUN-026', 'AUN-027', 'AUN-051'],
  needs: ['sasl', 'config'],
  apis: saslApis,
  config: { 'connections.max.reauth.ms': String(sessionMs) },

  async run({ client, security, expect, untestable }) {
    // One connection logs in again twice, each time in the middle of its session, and is closed after the
    // third session. Another logs in again with a wrong password, and is no longer served.
    const ann = await security.user('PLAIN');
    const mechanism = await security.mechanism(ann, 'PLAIN');
    const [renewed, guessing] = [await security.connect(), await security.connect()];
    for (const connection of [renewed, guessing])
      if ((await logIn(connection, mechanism)).kind !== 'accepted')
        untestable('the subject refuses the login');

    for (const which of ['second', 'third']) {
      await client.sleep(sessionMs / 2);
      const outcome = await logIn(renewed, mechanism);
      expect('AUN-027', loginResultOf(outcome), `${which} login`).equals('accepted').orStop();
      expect(
        'AUN-025',
        outcome.kind === 'accepted' ? outcome.sessionLifetimeMs : 0,
        `lifetime of the ${which} session`,
      ).holds((ms: number) => ms > 0 && ms <= sessionMs, `from 1 to ${sessionMs}`);
    }

    await client.sleep(sessionMs + 100);
    expect(
      'AUN-026',
      await renewed.tryRequest(...brokersRequest),
      'a request after the third session',
    ).isClosed();
    const guess = await logIn(guessing, plain(ann.name, `${ann.password}x`));
    expect('AUN-051', loginResultOf(guess), 'second login with a wrong password').notEquals('accepted');
    expect('AUN-051', await isServed(guessing), 'Metadata is served afterwards').equals(false);
  },
});
