/** What tests of logins share. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

export interface TokenServer {
  readonly url: string;
  /** The body of each request. */
  readonly requests: readonly string[];
  close(): void;
}

/** An OAuth token endpoint on this machine, for the client with these `id:secret`. */
export async function tokenEndpoint(
  credentials: string,
  token: string,
  lifeSeconds = 3600,
): Promise<TokenServer> {
  const requests: string[] = [];
  const server = createServer(async (request, response) => {
    requests.push((await request.toArray()).join(''));
    const isKnown = request.headers.authorization === `Basic ${Buffer.from(credentials).toString('base64')}`;
    response.writeHead(isKnown ? 200 : 401, { connection: 'close' });
    response.end(
      JSON.stringify(
        isKnown ? { access_token: token, expires_in: lifeSeconds } : { error: request.headers.authorization },
      ),
    );
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/token`,
    requests,
    close: () => void server.close(),
  };
}

/** Waits until a broker shows a change. */
export async function eventually(holds: () => Promise<boolean>): Promise<void> {
  for (let attempt = 0; !(await holds()); attempt++) {
    if (attempt === 600) throw new Error('the broker does not show the change');
    await sleep(100);
  }
}
