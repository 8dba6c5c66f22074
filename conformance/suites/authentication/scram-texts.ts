/**
 * SCRAM logins with messages that a case writes itself. The client proof (RFC 5802) is computed over these
 * messages, so a malformed one still comes with a correct proof.
 */
import { createHash, createHmac } from 'node:crypto';
import { type Mechanism, utf8 } from '../../driver/sasl/mechanism.ts';
import { parseServerFirst, type ScramName, saltedPassword } from '../../driver/sasl/scram.ts';

export interface ScramTexts {
  /** The GS2 header, such as `n,,`, with which the first message begins. */
  readonly header: string;
  /** The rest of the first message, with the user and the nonce of the client. */
  readonly bare: string;
  /** The final message without its proof. */
  readonly final: (nonce: string) => string;
  /** The text between the final message and the proof. */
  readonly proofField: string;
}

export const usualTexts = (bare: string): ScramTexts => ({
  header: 'n,,',
  bare,
  final: (nonce) => `c=biws,r=${nonce}`,
  proofField: ',p=',
});

export const scramWith = (name: ScramName, password: string, texts: ScramTexts): Mechanism => ({
  name,
  next: ([challenge, signature]) => {
    if (challenge === undefined) return { kind: 'send', message: utf8(texts.header + texts.bare) };
    if (signature !== undefined) return { kind: 'done' };
    const server = parseServerFirst(challenge);
    if (server === undefined) return { kind: 'invalid', reason: 'the SCRAM challenge is malformed' };
    const hash = name === 'SCRAM-SHA-256' ? 'sha256' : 'sha512';
    const hmac = (key: Uint8Array, text: string): Buffer => createHmac(hash, key).update(text).digest();
    const final = texts.final(server.nonce);
    const clientKey = hmac(saltedPassword(name, password, server.salt, server.iterations), 'Client Key');
    const signed = hmac(createHash(hash).update(clientKey).digest(), [texts.bare, server.text, final].join());
    const proof = Buffer.from(clientKey.map((byte, at) => byte ^ signed[at]!));
    return { kind: 'send', message: utf8(final + texts.proofField + proof.toString('base64')) };
  },
});
