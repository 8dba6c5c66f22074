import { defineCase } from '../../case.ts';
import { textOf, utf8 } from '../../driver/sasl/mechanism.ts';
import { parseServerFirst, scramFirst } from '../../driver/sasl/scram.ts';
import { afterHandshake, isServed, saslApis, sendAuthenticate } from '../../testkit/security/logins.ts';
import { offeredScram } from '../../testkit/security/scram-credentials.ts';

export default defineCase({
  id: 'authentication/scram-malformed',
  why: 'The SCRAM parser reads bytes from clients that have not logged in.',
  checks: ['AUN-015'],
  needs: ['sasl'],
  apis: saslApis,

  async run(context) {
    const { client, security, expect } = context;
    const name = await offeredScram(context);
    const ann = await security.user(name);
    const login = { name, user: ann.name, password: ann.password!, nonce: 'ktckNonce' };
    const first = textOf(scramFirst(login));
    const firsts = {
      'no bytes': '',
      'no header': first.slice('n,,'.length),
      'no user': 'n,,r=ktckNonce',
      'no nonce': first.replace(/,r=.*/, ''),
      'an empty nonce': first.replace(/,r=.*/, ',r='),
    };
    await context.eachExample(Object.entries(firsts), async ([what, message]) => {
      const reply = await sendAuthenticate(await afterHandshake(context, name), utf8(message));
      expect(
        'AUN-015',
        reply && parseServerFirst(reply),
        `challenge after a first message with ${what}`,
      ).isAbsent();
    });

    await context.eachExample(
      Object.entries({
        'no proof': '',
        'an empty proof': ',p=',
        'a proof that is not valid base64': ',p=*',
      }),
      async ([what, proof]) => {
        const connection = await afterHandshake(context, name);
        const server = parseServerFirst((await sendAuthenticate(connection, utf8(first))) ?? utf8(''));
        await sendAuthenticate(connection, utf8(`c=biws,r=${server?.nonce}${proof}`));
        expect(
          'AUN-015',
          await isServed(connection),
          `Metadata is served after a final message with ${what}`,
        ).equals(false);
      },
    );
    await client.expectAlive();
  },
});
