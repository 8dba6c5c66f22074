/**
 * Gets OAuth tokens with the grant `client_credentials` (RFC 6749, section 4.4).
 *
 * Shape   a token serves for half of its life, so that no connection begins with one that ends soon.
 * Errors  `LOGIN_REFUSED`, without the body of the answer. Redirects are not followed: they would take the secret to another host.
 */
import { keepSecret } from '../../conformance/driver/secrets.ts';
import { Refused } from './subject.ts';

export interface TokenEndpoint {
  readonly url: URL;
  readonly clientId: string;
  readonly clientSecret: string;
  readonly scope: string | undefined;
}

interface Token {
  readonly value: string;
  readonly renewAtMs: number;
}

const timeoutMs = 30_000;
/** Where the answer does not say it. */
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

async function requestToken({ url, clientId, clientSecret, scope }: TokenEndpoint): Promise<Token> {
  const refusal = (why: string): Refused =>
    new Refused('LOGIN_REFUSED', `the token endpoint ${url.origin}${url.pathname} ${why}`);
  const unreachable = (error: Error): never => {
    throw refusal(
      `cannot be reached: ${(error.cause as NodeJS.ErrnoException | undefined)?.code ?? error.name}`,
    );
  };
  const response = await fetch(url, {
    method: 'POST',
    headers: {
      accept: 'application/json',
      authorization: `Basic ${Buffer.from(`${clientId}:${clientSecret}`).toString('base64')}`,
    },
    body: new URLSearchParams({ grant_type: 'client_credentials', ...(scope && { scope }) }),
    redirect: 'manual',
    signal: AbortSignal.timeout(timeoutMs),
  }).catch(unreachable);
  const { access_token: value, expires_in: lifeSeconds } = await jsonOf(response).catch(unreachable);
  if (!response.ok) throw refusal(`answered ${response.status}: check the URL, the client id and the secret`);
  if (typeof value !== 'string' || value === '') throw refusal('answered without an access_token');
  keepSecret(value);
  return { value, renewAtMs: performance.now() + ((Number(lifeSeconds) || assumedLifeSeconds) * 1000) / 2 };
}

/** Empty for an answer that is no JSON object, or too long. */
async function jsonOf({ body }: Response): Promise<Record<string, unknown>> {
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of (body ?? []) as AsyncIterable<Uint8Array>) {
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
