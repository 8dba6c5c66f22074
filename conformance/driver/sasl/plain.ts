/** The client side of PLAIN (RFC 4616). */
import { type Mechanism, utf8 } from './mechanism.ts';

export const plainMessage = (user: string, password: string, authzid = ''): Uint8Array =>
  utf8([authzid, user, password].join('\0'));

export const plain = (user: string, password: string, authzid?: string): Mechanism => ({
  name: 'PLAIN',
  next: (received) =>
    received.length === 0
      ? { kind: 'send', message: plainMessage(user, password, authzid) }
      : { kind: 'done' },
});
