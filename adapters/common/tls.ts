/**
 * Performs the TLS handshake of a connection to a broker, and explains a failure by the client setting that
 * would help.
 *
 * Errors  `TLS_REFUSED` or `TLS_CLOSED`, with the setting that helps; `CONNECTION_SLOW` if the server does
 *         not answer.
 */
import { isIP, type Socket } from 'node:net';
import { connect, createSecureContext, type SecureContext } from 'node:tls';
import type { Endpoint } from './endpoint.ts';
import { Refused } from './subject.ts';

const contexts = new WeakMap<object, SecureContext>();

const untrusted =
  'its certificate is not signed by a trusted authority: name the authority in ssl.truststore.location';
const reasons: readonly (readonly [RegExp, string])[] = [
  [/SELF_SIGNED|UNABLE_TO_(VERIFY|GET_ISSUER)|CERT_SIGNATURE_FAILURE/, untrusted],
  [
    /ALTNAME_INVALID/,
    'its certificate is for another host: use that name, or set ssl.endpoint.identification.algorithm to an empty string',
  ],
  [/CERT_HAS_EXPIRED/, 'its certificate has expired'],
  [
    /ALERT_.*CERTIFICATE|ALERT_UNKNOWN_CA/,
    'it requires a different certificate of the client: check ssl.keystore.location',
  ],
  [/ECONNRESET|WRONG_VERSION_NUMBER|PACKET_LENGTH/, 'the listener may not use TLS: check security.protocol'],
];

export async function withTls(
  socket: Socket,
  { host, port, tls = {} }: Endpoint,
  handshakeTimeoutMs: number,
): Promise<Socket> {
  // Reading the certificates costs more than a handshake.
  const secureContext = contexts.get(tls) ?? createSecureContext(tls);
  contexts.set(tls, secureContext);
  return await new Promise((resolve, reject) => {
    const secured = connect({
      ...(isIP(host) === 0 && { servername: host }),
      ...tls,
      secureContext,
      host,
      socket,
    });
    const fail = (code: string, why: string): void => {
      clearTimeout(timer);
      secured.destroy();
      reject(new Refused(code, `${host}:${port} failed the TLS handshake: ${why}`));
    };
    const timer = setTimeout(
      () => fail('CONNECTION_SLOW', `nothing happened for ${handshakeTimeoutMs / 1000} s`),
      handshakeTimeoutMs,
    );
    const failed = ({ code = 'an unknown error' }: Partial<NodeJS.ErrnoException>): void => {
      const reason = reasons.find(([form]) => form.test(code))?.[1];
      fail(code === 'ECONNRESET' ? 'TLS_CLOSED' : 'TLS_REFUSED', reason ? `${reason} (${code})` : code);
    };
    secured.on('error', failed);
    secured.once('close', () => failed({ code: 'ECONNRESET' }));
    secured.once('secureConnect', () => {
      clearTimeout(timer);
      resolve(secured);
    });
  });
}
