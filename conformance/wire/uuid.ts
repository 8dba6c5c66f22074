/**
 * Kafka's text form of a uuid: its 16 bytes in base64url without padding, 22 characters.
 *
 * Errors  a text that is not the form of exactly 16 bytes is `undefined`.
 * Source  kafka@1eb7644:clients/src/main/java/org/apache/kafka/common/Uuid.java
 */
import { Buffer } from 'node:buffer';

/** Converts 16 bytes to 22 characters. */
export const uuidText = (bytes: Uint8Array): string => Buffer.from(bytes).toString('base64url');

/** Converts 22 characters to 16 bytes. */
export const uuidBytes = (text: string): Uint8Array | undefined =>
  /^[\w-]{22}$/.test(text) ? new Uint8Array(Buffer.from(text, 'base64url')) : undefined;
