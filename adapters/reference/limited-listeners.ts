/**
 * Puts a loopback proxy before each broker of a cluster on sockets, so that other clients than the runner see
 * its limitations too.
 */
import { once } from 'node:events';
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';
import type { NodeAddress } from '../../conformance/driver/subject/operations.ts';
import { perform } from '../../conformance/driver/subject/perform.ts';
import { framed } from '../../conformance/driver/subject/session.ts';
import type { Subject } from '../../conformance/driver/subject/subject.ts';
import { type Limitation, withNumbers } from '../../conformance/mutants/messages/limitation.ts';
import { withLimitations } from '../../conformance/mutants/messages/limited-subject.ts';
import type { Tree } from '../../conformance/wire/tree.ts';

export function withLimitedListeners(
  inner: Subject,
  limitations: readonly Limitation[],
  leastBrokers?: number,
): Subject {
  /** By the port of the broker. */
  const proxies = new Map<number, Server>();
  const portOf = (port: number): number =>
    (proxies.get(port)?.address() as AddressInfo | undefined)?.port ?? port;
  const withPorts = (tree: Tree): Tree => withNumbers(tree, /^port$/, portOf);
  const all = [...limitations, { response: withPorts }];
  const limited = withLimitations(inner, all, leastBrokers);

  // Their connections end with those to the brokers.
  const closeProxies = (): void => {
    for (const server of proxies.values()) server.close();
    proxies.clear();
  };
  const call = async (name: string, args: Tree): Promise<unknown> => {
    if (name.startsWith('cluster.')) closeProxies();
    const answer = (await limited.call(name as never, args as never)) as { ok?: { nodes?: NodeAddress[] } };
    const nodes = answer.ok?.nodes ?? [];
    for (const node of nodes) {
      const server = createServer({ noDelay: true }, (client) => {
        const close = (): void => client.destroySoon();
        relay(client, limited, node.id).then(close, close);
      });
      await once(server.listen(0, '127.0.0.1'), 'listening');
      proxies.set(node.port, server);
    }
    return withPorts(answer as Tree);
  };
  const stop = async (): Promise<void> => {
    closeProxies();
    await inner.stop();
  };
  return { ...limited, call: call as Subject['call'], stop };
}

/** Connects the client to the node by the same operations as the runner. */
async function relay(client: Socket, limited: Subject, node: number): Promise<void> {
  client.on('error', () => client.destroy());
  const { connection } = await perform(limited, 'wire.open', { node });
  client.on('data', (bytes: Buffer) => {
    perform(limited, 'wire.send', { connection, bytes: bytes.toBase64() }).catch(() => client.destroySoon());
  });
  try {
    while (!client.destroyed) {
      const received = await perform(limited, 'wire.receive', { connection, timeoutMs: 1_000 });
      if ('closed' in received) return;
      if ('frame' in received) client.write(framed(Uint8Array.fromBase64(received.frame)));
    }
  } finally {
    await perform(limited, 'wire.close', { connection });
  }
}
