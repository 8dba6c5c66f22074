/**
 * The two SCRAM mechanisms and their keys. A broker stores `storedKey` and `serverKey`, from which neither
 * the password nor a proof can be made.
 *
 * Source  RFC 5802 §3, RFC 7677; KIP-84. Kafka takes the password as UTF-8, without SASLprep.
 */
import type { Cryptography, HashName } from '../../../core/ports/cryptography.ts';
import { bytesOf } from '../encodings.ts';

export interface ScramKind {
  readonly name: string;
  /** In requests and records. */
  readonly type: number;
  readonly hash: HashName;
}

export const SCRAM_KINDS: readonly ScramKind[] = [
  { name: 'SCRAM-SHA-256', type: 1, hash: 'sha256' },
  { name: 'SCRAM-SHA-512', type: 2, hash: 'sha512' },
];

export const FEWEST_ITERATIONS = 4096;
export const MOST_ITERATIONS = 16_384; // AUN-048

export interface ScramKeys {
  readonly clientKey: Uint8Array;
  readonly storedKey: Uint8Array;
  readonly serverKey: Uint8Array;
}

export function scramKeys(saltedPassword: Uint8Array, { hash }: ScramKind, tools: Cryptography): ScramKeys {
  const clientKey = tools.hmac(hash, saltedPassword, bytesOf('Client Key'));
  return {
    clientKey,
    storedKey: tools.hash(hash, clientKey),
    serverKey: tools.hmac(hash, saltedPassword, bytesOf('Server Key')),
  };
}

/** The proof is the client key XOR the client's signature, so the same step gives the key back. */
export const xor = (one: Uint8Array, other: Uint8Array): Uint8Array =>
  one.map((byte, at) => byte ^ (other[at] ?? 0));
