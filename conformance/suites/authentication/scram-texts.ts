/** SCRAM logins with messages that the case writes. The proof is right for whatever they say. */
import { createHash, createHmac } from 'node:crypto';
import { type Mechanism, utf8 } from '../../driver/sasl/mechanism.ts';
import { parseServerFirst, type ScramName, saltedPassword } from '../../driver/sasl/scram.ts';

export interface ScramTexts {
  /** The first message has these two parts. */
  readonly header: string;
  readonly bare: string;
  /** The final message without its proof. */
  readonly final: (nonce: string) => string;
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
