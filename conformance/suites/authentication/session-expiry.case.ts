import { defineCase } from '../../case.ts';
import { logIn } from '../../driver/sasl/log-in.ts';
import { brokersRequest, isServed, loginResultOf, saslApis } from '../../testkit/security/logins.ts';

const sessionMs = 3_000;

export default defineCase({
  id: 'authentication/session-expiry',
  why: 'A connection must not outlive its session, unless the client logs in again.',
  checks: ['AUN-025', 'AUN-026', 'AUN-027'],
  needs: ['sasl', 'config'],
  apis: saslApis,
  config: { 'connections.max.reauth.ms': String(sessionMs) },
  minEvidence: { 'requests within the new session': 1 },

  async run({ client, security, expect, evidence, untestable }) {
    // Two connections log in, and outwait their session. The one that then sends a request is closed. The one
    // that first logs in again is served.
    const ann = await security.user('PLAIN');
    const mechanism = await security.mechanism(ann, 'PLAIN');
    const [idle, renewed] = [await security.connect(), await security.connect()];
    for (const connection of [idle, renewed]) {
      const outcome = await logIn(connection, mechanism);
      if (outcome.kind !== 'accepted') return untestable('the subject refuses the login');
      expect('AUN-025', outcome.sessionLifetimeMs, 'sessionLifetimeMs')
        .holds((ms: number) => ms > 0 && ms <= sessionMs, `from 1 to ${sessionMs}`)
        .orStop();
    }

    await client.sleep(sessionMs + 100);
    expect(
      'AUN-026',
      await idle.tryRequest(...brokersRequest),
      'a request after the end of the session',
    ).isClosed();

    const before = await client.now();
    const again = await logIn(renewed, mechanism);
    expect('AUN-027', loginResultOf(again), 'second login').equals('accepted').orStop();
    const wasServed = await isServed(renewed);
    const tookMs = (await client.now()).monotonicMs - before.monotonicMs;
    // On a busy machine the new session may have ended, too.
    if (again.kind !== 'accepted' || tookMs >= again.sessionLifetimeMs) return;
    evidence('requests within the new session');
    expect('AUN-027', wasServed, 'Metadata is served after the second login').equals(true);
  },
});
