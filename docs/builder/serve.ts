/**
 * Serves the built site on 127.0.0.1. The search needs a server; everything else also works from the disk.
 */
import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import sirv from 'sirv';

/** With port 0 the system chooses one. */
export async function serveSite(folder: string, port: number): Promise<{ url: string; server: Server }> {
  const server = createServer(sirv(folder, { dev: true })).listen(port, '127.0.0.1');
  await once(server, 'listening');
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/`, server };
}
