/**
 * Runs the brokers against which a client library is tested: the reference, inside this process, on real
 * sockets. The client reaches them through a proxy that injects the faults.
 */

import type { NodeAddress } from '../../conformance/driver/subject/operations.ts';
import { knownRelease } from '../../conformance/driver/subject/ranges.ts';
import type { Adapter } from '../../conformance/driver/subject/subject.ts';
import { type StartedCluster, startCluster } from '../../reference/hosts/node/launch/start-cluster.ts';
import { socketOperations } from '../common/sockets.ts';
import { subjectOf } from '../common/subject.ts';

export const embeddedCluster: Adapter = {
  scheme: 'embedded',
  open: async (address, { release }) => {
    let cluster: StartedCluster | undefined;
    let nodes: NodeAddress[] = [];
    const sockets = socketOperations((node) => nodes.find(({ id }) => id === node)!);
    return subjectOf({
      name: 'kafka-tck reference',
      version: '0.2.0',
      address,
      capabilities: ['wire', 'config', 'nodes'],
      clock: 'real',
      handlers: {
        ...sockets.handlers,
        'cluster.start': async ({ config, nodes: brokers = 1 }) => {
          cluster = await startCluster({
            brokers,
            config,
            ...(release && { release: knownRelease(release) }),
          });
          nodes = cluster.nodes.map(({ id, port }) => ({ id, host: '127.0.0.1', port }));
          return { nodes };
        },
      },
      diagnostics: () => '',
      stop: async () => {
        sockets.closeAll();
        await cluster?.stop();
      },
    });
  },
};
