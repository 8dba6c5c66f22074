/**
 * The contents of an Envelope that both sides must agree on: the principal and the address of the client.
 *
 * Units   an address has 4 or 16 bytes.
 * Source  kafka@1eb7644:clients/src/main/java/org/apache/kafka/common/security/authenticator/DefaultKafkaPrincipalBuilder.java,
 *         core/src/main/scala/kafka/server/ForwardingManager.scala#buildEnvelopeRequest; KIP-590
 */
import type { Principal } from '../../core/base/principal.ts';
import { codec, MalformedMessage } from '../../core/protocol/codec.ts';
import { Reader } from '../../core/protocol/reader.ts';

/** The version of `DefaultPrincipalData`, in two bytes before it. */
const PRINCIPAL_VERSION = 0;

export const principalBytes = (principal: Principal): Uint8Array =>
  new Uint8Array([
    0,
    PRINCIPAL_VERSION,
    ...codec('DefaultPrincipalData', PRINCIPAL_VERSION).encode(principal),
  ]);

/** `undefined` if the bytes are no principal. */
export function principalIn(bytes: Uint8Array | null): Principal | undefined {
  if (bytes === null) return undefined;
  try {
    const reader = new Reader(bytes);
    if (reader.int16() !== PRINCIPAL_VERSION) return undefined;
    const { value } = codec('DefaultPrincipalData', PRINCIPAL_VERSION).decode(bytes, reader.at);
    return { type: value.type, name: value.name, tokenAuthenticated: value.tokenAuthenticated };
  } catch (error) {
    if (error instanceof MalformedMessage) return undefined;
    throw error;
  }
}

export const isPrincipal = (bytes: Uint8Array | null): boolean => principalIn(bytes) !== undefined;

/** `127.0.0.1` → 4 bytes, `::1` → 16 bytes. */
export function addressBytes(address: string): Uint8Array {
  if (!address.includes(':')) return new Uint8Array(address.split('.').map(Number));
  const [before = [], after = []] = address.split('::').map((half) => half.split(':').filter(Boolean));
  const zeros = Array.from({ length: 8 - before.length - after.length }, () => '0');
  const groups = [...before, ...zeros, ...after].map((group) => Number.parseInt(group, 16));
  return new Uint8Array(groups.flatMap((group) => [group >>> 8, group & 0xff]));
}

/** 4 or 16 bytes as Java writes them: `127.0.0.1`, `0:0:0:0:0:0:0:1`. */
export function addressIn(bytes: Uint8Array): string {
  if (bytes.length === 4) return bytes.join('.');
  return Array.from({ length: 8 }, (_, at) => ((bytes[2 * at]! << 8) | bytes[2 * at + 1]!).toString(16)).join(
    ':',
  );
}
