/**
 * A port that nobody listens on at this moment. The brokers of a cluster have to know the port of their
 * controller before it listens.
 *
 * Errors  those of `listen`. Another process can take the port before it is used; the start is then refused.
 */
import { type AddressInfo, createServer } from 'node:net';

export function freePort(host: string): Promise<number> {
  return new Promise((resolve, reject) => {
    const server = createServer().once('error', reject);
    server.listen({ host, port: 0 }, () => {
      const { port } = server.address() as AddressInfo;
      server.close(() => resolve(port));
    });
  });
}
