/** What tests of logins share. */

import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import { createServer as createTlsServer, type ServerOptions } from 'node:https';
import type { AddressInfo } from 'node:net';
import { waitInRealTime } from '../../conformance/driver/real-time-waits.ts';

export interface TokenServer {
  readonly url: string;
  /** The body of each request. */
  readonly requests: readonly string[];
  /** The statuses with which the next requests fail. */
  readonly failures: number[];
  close(): void;
}

/** An OAuth token endpoint on this machine, for the client with these `id:secret`. */
export async function tokenEndpoint(
  credentials: string,
  token: string,
  lifeSeconds = 3600,
  tls?: ServerOptions,
): Promise<TokenServer> {
  const requests: string[] = [];
  const failures: number[] = [];
  const answer: RequestListener = async (request, response) => {
    requests.push((await request.toArray()).join(''));
    const isKnown = request.headers.authorization === `Basic ${Buffer.from(credentials).toString('base64')}`;
    response.writeHead(failures.shift() ?? (isKnown ? 200 : 401), { connection: 'close' });
    response.end(
      JSON.stringify(
        isKnown ? { access_token: token, expires_in: lifeSeconds } : { error: request.headers.authorization },
      ),
    );
  };
  const server = tls ? createTlsServer(tls, answer) : createServer(answer);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    url: `${tls ? 'https' : 'http'}://127.0.0.1:${(server.address() as AddressInfo).port}/token`,
    requests,
    failures,
    close: () => void server.close(),
  };
}

/** Waits until a broker shows a change. */
export async function eventually(holds: () => Promise<boolean>): Promise<void> {
  await waitInRealTime('the change at the broker', holds, { intervalMs: 100 });
}
