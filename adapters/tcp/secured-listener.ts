/**
 * Finds out whether a listener that gives no Metadata wants TLS, a certificate or a SASL login that the
 * client did not offer.
 */
import type { Tree } from '../../conformance/wire/tree.ts';
import type { Endpoint } from '../common/endpoint.ts';
import { connected } from '../common/sockets.ts';
import { withTls } from '../common/tls.ts';
import { hostAndPort } from './tcp-address.ts';

type Ask = (endpoint: Endpoint, api: string, version: number, body: Tree) => Promise<Tree>;

const timeoutMs = 2_000;
const unsupportedMechanism = 33;

/**
 * Returns a sentence that names the missing security, or `undefined` if nothing shows that this is the cause.
 * No credential is sent.
 */
export async function securityHint(endpoint: Endpoint, ask: Ask): Promise<string | undefined> {
  const { tls, sasl } = endpoint;
  const where = hostAndPort(endpoint);
  const next = (protocol: string): string =>
    tls || sasl
      ? `set security.protocol to ${protocol} in the client configuration`
      : `name a client configuration with security.protocol=${protocol} in --command-config FILE`;
  if (!tls && (await hasTls(endpoint)))
    return `${where} asks for TLS: ${next(sasl ? 'SASL_SSL' : 'SSL or SASL_SSL')}.`;
  const { sasl: _, ...withoutLogin } = endpoint;
  const answer = await ask(withoutLogin, 'SaslHandshake', 1, { mechanism: '' }).catch(() => undefined);
  const mechanisms = (answer?.errorCode === unsupportedMechanism ? answer.mechanisms : []) as string[];
  if (!sasl && mechanisms.length > 0)
    return `${where} asks for a SASL login (${mechanisms.toSorted().join(', ')}): ${next(tls ? 'SASL_SSL' : 'SASL_PLAINTEXT')}.`;
  if (!tls || answer !== undefined) return undefined;
  const certificate = tls.cert ? 'may not accept the certificate' : 'may ask for a certificate';
  return `${where} closes the connection after the TLS handshake: it ${certificate} of the client (ssl.keystore.location).`;
}

async function hasTls({ host, port, via = { host, port } }: Endpoint): Promise<boolean> {
  const socket = await connected(via.host, via.port).catch(() => undefined);
  if (!socket) return false;
  try {
    (await withTls(socket, { host, port, tls: { rejectUnauthorized: false } }, timeoutMs)).destroy();
    return true;
  } catch (error) {
    return (error as Error).message.includes('ALERT');
  } finally {
    socket.destroy();
  }
}
