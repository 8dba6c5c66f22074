import { defineCase } from '../../case.ts';
import { saslName } from '../../driver/sasl/mechanism.ts';
import {
  type Attempt,
  acceptedLogin,
  refusedLogin,
  saslApis,
  tryLogin,
} from '../../testkit/security/logins.ts';
import { offeredScram } from '../../testkit/security/scram-credentials.ts';
import { type ScramTexts, scramWith, usualTexts } from './scram-texts.ts';

/**
 * Changes to the messages of a valid SCRAM login (RFC 5802): `header` and `bare` are the two parts of the
 * first message, and `final` is the last one without its proof. `biws` is `n,,` in base64.
 */
type Rows = Readonly<Record<string, Partial<ScramTexts>>>;

const valid = (user: string): Rows => ({
  'the usual messages': {},
  'an unknown extension': { bare: `n=${user},r=ktck,One=a b` },
  'tokenauth=false': { bare: `n=${user},r=ktck,tokenauth=false` },
});

const invalid = (user: string): Rows => ({
  'channel binding': { header: 'p=tls-unique,,' },
  'an empty authorization id': { header: 'n,a=,' },
  'another letter for the authorization id': { header: `n,b=${user},` },
  'an invalid escape in the authorization id': { header: 'n,a==41,' },
  'another letter for the user': { bare: `u=${user},r=ktck` },
  'another letter for the nonce': { bare: `n=${user},s=ktck` },
  'a blank in the nonce': { bare: `n=${user},r=kt ck` },
  'an extension without a value': { bare: `n=${user},r=ktck,one=a,two` },
  'another letter for the binding': { final: (nonce) => `d=biws,r=${nonce}` },
  'a binding that is not valid base64': { final: (nonce) => `c=bi*s,r=${nonce}` },
  'a binding without its padding': { final: (nonce) => `c=biw,r=${nonce}` },
  'another letter for the final nonce': { final: (nonce) => `c=biws,s=${nonce}` },
  'only the nonce of the client': { final: () => 'c=biws,r=ktck' },
  'text after the final nonce': { final: (nonce) => `c=biws,r=${nonce}x` },
  'a final extension without a value': { final: (nonce) => `c=biws,r=${nonce},one=a,two` },
  'another letter for the proof': { proofField: ',q=' },
});

export default defineCase({
  id: 'authentication/scram-grammar',
  why: 'A malformed SCRAM message must be rejected even if its proof is correct.',
  checks: ['AUN-045', 'AUN-014'],
  needs: ['sasl'],
  apis: saslApis,
  since: '3.9',

  async run(context) {
    const { client, security, expect } = context;
    const name = await offeredScram(context);
    const ann = await security.user(name);
    const user = saslName(ann.name);
    const expectAll = async (rows: Rows, wanted: Attempt): Promise<void> => {
      await context.eachExample(Object.entries(rows), async ([what, changes]) => {
        const login = scramWith(name, ann.password!, { ...usualTexts(`n=${user},r=ktck`), ...changes });
        expect('AUN-045', await tryLogin(context, login), `login with ${what}`).equals(wanted);
      });
    };
    await expectAll(valid(user), acceptedLogin);
    await expectAll(invalid(user), refusedLogin);

    // Both logins end with the nonce of the first. Apache Kafka 2.8 does not compare it (CVE-2024-56128).
    let firstNonce: string | undefined;
    const final = (nonce: string): string => {
      firstNonce ??= nonce;
      return `c=biws,r=${firstNonce}`;
    };
    const login = scramWith(name, ann.password!, { ...usualTexts(`n=${user},r=ktck`), final });
    await tryLogin(context, login);
    expect(
      'AUN-014',
      (await tryLogin(context, login)).isServed,
      'Metadata is served after a correct proof with the nonce of another login',
    ).equals(false);
    await client.expectAlive();
  },
});
