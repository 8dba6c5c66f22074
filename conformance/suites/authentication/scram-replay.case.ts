import { defineCase } from '../../case.ts';
import { utf8 } from '../../driver/sasl/mechanism.ts';
import { parseServerFirst, scramFinal, scramFirst } from '../../driver/sasl/scram.ts';
import { afterHandshake, isServed, saslApis, sendAuthenticate } from '../../testkit/security/logins.ts';
import { offeredScram } from '../../testkit/security/scram-credentials.ts';

export default defineCase({
  id: 'authentication/scram-replay',
  why: 'An attacker who has recorded a login sends the same bytes again.',
  checks: ['AUN-014'],
  needs: ['sasl'],
  apis: saslApis,

  async run(context) {
    const { security, expect, untestable } = context;
    const name = await offeredScram(context);
    const ann = await security.user(name);
    const login = { name, user: ann.name, password: ann.password!, nonce: 'ktckNonce' };
    const begin = async () => {
      const connection = await afterHandshake(context, name);
      const server = parseServerFirst((await sendAuthenticate(connection, scramFirst(login))) ?? utf8(''));
      return {
        connection,
        server: server ?? untestable('the subject does not respond to the first SCRAM message'),
      };
    };
    const [recorded, replayed] = [await begin(), await begin()];
    const { message } = scramFinal(login, recorded.server);
    await sendAuthenticate(recorded.connection, message);

    expect('AUN-014', replayed.server.nonce, 'nonce of the second login').notEquals(recorded.server.nonce);
    await sendAuthenticate(replayed.connection, message);
    expect('AUN-014', await isServed(replayed.connection), 'Metadata is served after the replay').equals(
      false,
    );
  },
});
