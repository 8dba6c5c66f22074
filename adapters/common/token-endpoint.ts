/**
 * Gets OAuth tokens with the grant `client_credentials` (RFC 6749, section 4.4).
 *
 * Shape   a token serves for half of its life, so that no connection begins with one that ends soon.
 *         Transient errors are retried.
 * Errors  `LOGIN_REFUSED`, without the body of the answer. Redirects are not followed: they would take the
 *         secret to another host.
 */
import http, { type IncomingMessage } from 'node:http';
import https from 'node:https';
import type { ConnectionOptions } from 'node:tls';
import { keepSecret } from '../../conformance/driver/security/secrets.ts';
import { isTransientStatus, retried, TransientError } from '../../reference/hosts/node/retries.ts';
import { Refused } from './subject.ts';

export interface TokenEndpoint {
  readonly url: URL;
  readonly tls: ConnectionOptions | undefined;
  readonly clientId: string;
  readonly clientSecret: string;
  readonly scope: string | undefined;
}

interface Token {
  readonly value: string;
  readonly renewAtMs: number;
}

/** The time limit for all attempts together. */
const timeoutMs = 30_000;
/** The lifetime of a token whose response does not state one. */
const assumedLifeSeconds = 120;
const mostBytes = 1024 * 1024;

export function tokensFrom(endpoint: TokenEndpoint): () => Promise<string> {
  let latest: Promise<Token> | undefined;
  return async () => {
    const known = latest;
    const token = await known?.catch(() => undefined);
    if (token && performance.now() < token.renewAtMs) return token.value;
    // Logins at the same time share one request.
    if (latest === known) latest = requestToken(endpoint);
    return (await latest!).value;
  };
}

async function requestToken(endpoint: TokenEndpoint): Promise<Token> {
  const { origin, pathname } = endpoint.url;
  const refusal = (why: string): Refused =>
    new Refused('LOGIN_REFUSED', `the token endpoint ${origin}${pathname} ${why}`);
  const signal = AbortSignal.timeout(timeoutMs);
  const { status, json } = await retried(() => post(endpoint, signal), signal).catch((error: Error) => {
    throw refusal(signal.aborted ? `returned no token within ${timeoutMs / 1000} s` : whyFailed(error));
  });
  const { access_token: value, expires_in: lifeSeconds } = json;
  if (status >= 300) throw refusal(`answered ${status}: check the URL, the client id and the secret`);
  if (typeof value !== 'string' || value === '') throw refusal('answered without an access_token');
  keepSecret(value);
  return { value, renewAtMs: performance.now() + ((Number(lifeSeconds) || assumedLifeSeconds) * 1000) / 2 };
}

function whyFailed(error: NodeJS.ErrnoException): string {
  if (error instanceof TransientError) return error.message;
  const isUntrusted = /SELF_SIGNED|UNABLE_TO_/.test(error.code ?? '');
  const advice = isUntrusted
    ? '. Name its authority with the option ssl.truststore.location in sasl.jaas.config'
    : '';
  return `cannot be reached: ${error.code ?? error.name}${advice}`;
}

/** Posts the request for a token. It does not use `fetch`, which takes no TLS options. */
async function post(
  { url, tls, clientId, clientSecret, scope }: TokenEndpoint,
  signal: AbortSignal,
): Promise<{ readonly status: number; readonly json: Record<string, unknown> }> {
  const headers = {
    accept: 'application/json',
    authorization: `Basic ${Buffer.from(`${clientId}:${clientSecret}`).toString('base64')}`,
    'content-type': 'application/x-www-form-urlencoded',
  };
  const form = new URLSearchParams({ grant_type: 'client_credentials', ...(scope && { scope }) });
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    (url.protocol === 'https:' ? https : http)
      .request(url, { ...tls, method: 'POST', headers, agent: false, signal }, resolve)
      .on('error', reject)
      .end(String(form));
  });
  const [status, json] = [response.statusCode!, await jsonOf(response)];
  if (isTransientStatus(status))
    throw new TransientError(`keeps answering ${status}`, response.headers['retry-after']);
  return { status, json };
}

/** Parses the body of a response. It returns an empty object if that is no JSON object, or too long. */
async function jsonOf(body: AsyncIterable<Uint8Array>): Promise<Record<string, unknown>> {
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of body) {
    bytes += chunk.byteLength;
    if (bytes > mostBytes) return {};
    chunks.push(chunk);
  }
  try {
    return { ...JSON.parse(Buffer.concat(chunks).toString('utf8')) };
  } catch {
    return {};
  }
}
