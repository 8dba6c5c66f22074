import { defineCase } from '../../case.ts';
import { logIn } from '../../driver/sasl/log-in.ts';
import type { Mechanism } from '../../driver/sasl/mechanism.ts';
import { oauthBearer, unsecuredToken } from '../../driver/sasl/oauth-bearer.ts';
import { plain } from '../../driver/sasl/plain.ts';
import { askForToken, tokenApis, tokenLogin } from '../../testkit/security/delegation-tokens.ts';
import { waitForLogin } from '../../testkit/security/logins.ts';
import { offeredScram } from '../../testkit/security/scram-credentials.ts';
import {
  loginLimits,
  loginSettings,
  passwords,
  requireSaslListener,
  settingsApis,
} from './login-settings.ts';

const bearerMs = 86_400_000;
/** A margin for the time that the case takes, and the difference between clocks. */
const marginMs = 120_000;

export default defineCase({
  id: 'authentication/session-settings',
  why: 'A session that is too short makes clients log in all the time, and one that is too long outlives its credential.',
  checks: ['AUN-060'],
  needs: ['sasl', 'config'],
  apis: { ...settingsApis, ...tokenApis },
  config: loginSettings,
  since: '3.9',

  async run(context) {
    // Log in with each mechanism, and compare the session lifetime in the response. SCRAM gets the general
    // connections.max.reauth.ms, PLAIN its own, and a token the time until it expires.
    const { client, security, expect } = context;
    await requireSaslListener(context);
    const lifetimeOf = async (mechanism: Mechanism): Promise<number | string> => {
      const outcome = await logIn(await security.connect(), mechanism);
      return outcome.kind === 'accepted' ? outcome.sessionLifetimeMs : outcome.kind;
    };
    const expectAbout = async (mechanism: Mechanism, wantedMs: number, what: string): Promise<void> => {
      expect('AUN-060', await lifetimeOf(mechanism), `lifetime with ${what}`).holds(
        (ms: number) => Math.abs(ms - wantedMs) < marginMs,
        `about ${wantedMs}`,
      );
    };
    const name = await offeredScram(context);
    const scram = await security.mechanism(await security.user(name), name);
    const ann = plain('ann', passwords.ann);
    expect('AUN-060', await lifetimeOf(scram), 'lifetime with SCRAM').equals(loginLimits.sessionMs);
    expect('AUN-060', await lifetimeOf(ann), 'lifetime with PLAIN')
      .equals(loginLimits.plainSessionMs)
      .orStop();

    const exp = Math.floor(((await client.now()).wallMs + bearerMs) / 1000);
    const bearer = oauthBearer(unsecuredToken({ name: 'ann', roles: ['read', 'write'], exp }));
    await expectAbout(bearer, bearerMs, 'a bearer token');

    const connection = await security.connect();
    await logIn(connection, ann);
    const delegated = tokenLogin(name, await askForToken(connection));
    await waitForLogin(context, 'AUN-034', delegated);
    await expectAbout(delegated, Number(loginLimits.tokenExpiryMs), 'a delegation token');
  },
});
