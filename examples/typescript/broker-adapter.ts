/**
 * Connects ktck with a broker that neither `tcp:` nor `exec:` can reach or start, for example one in a cloud
 * or a test of its own.
 *
 *     ktck run my-broker:9092 --adapter ./broker-adapter.ts
 *
 * This example connects to a running broker. Start yours in `cluster.start`, and add 'restart' to the
 * capabilities; with handlers for `node.stop` and `node.start` ktck also tests what it keeps after a kill.
 */
import { defineAdapter, socketOperations, subjectOf } from 'kafka-tck';

export default defineAdapter({
  scheme: 'my-broker',
  open: async (address) => {
    const port = Number(address.split(':')[1] ?? 9092);
    const node = { id: 1, host: '127.0.0.1', port };
    const sockets = socketOperations(() => node);
    return subjectOf({
      name: 'my-broker',
      version: '0.3.0',
      address,
      capabilities: ['wire', 'time'],
      clock: 'real',
      handlers: {
        ...sockets.handlers,
        'cluster.start': async () => ({ nodes: [node] }),
        'cluster.stop': async () => {
          sockets.closeAll();
          return {};
        },
        'node.alive': async () => ({ alive: true }),
      },
      diagnostics: () => '',
      stop: async () => sockets.closeAll(),
    });
  },
});
