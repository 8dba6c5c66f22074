/**
 * `reference-process`: the reference broker as a process with real sockets and files, or several of them with
 * a controller; with `?controllers=3` with three controllers, with `?mode=zk` in ZooKeeper mode. A test
 * compares its verdicts with those of the simulator.
 *
 * Errors  `START_REFUSED` with the output if a process ends before it is ready; `SubjectUnavailable` if it
 *         takes too long.
 */
import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { Adapter, Subject } from '../../conformance/driver/subject/subject.ts';
import { directoryNames, fileHandlers } from '../common/files.ts';
import type { Links } from '../common/links.ts';
import { directoryTierSettings, objectsBelow, remoteHandlers } from '../common/remote-tier.ts';
import { accountHandlers, SecuredSockets } from '../common/secured-cluster.ts';
import { socketOperations } from '../common/sockets.ts';
import { type Handlers, Refused, subjectOf } from '../common/subject.ts';
import { capabilitiesOf } from './reference-adapter.ts';
import { referenceAddress } from './reference-address.ts';
import { ReferenceProcesses } from './reference-processes.ts';

export const referenceProcessAdapter: Adapter = {
  scheme: 'reference-process',
  open: async (address, { workDirectory, release }): Promise<Subject> => {
    const { isZk, controllers: usual } = referenceAddress(address);
    let cluster: ReferenceProcesses | undefined;
    let clusters = 0;
    const current = (): ReferenceProcesses => {
      if (!cluster) throw new Refused('NO_CLUSTER', 'no cluster was started');
      return cluster;
    };
    const security = new SecuredSockets();
    const sockets = socketOperations(async (id, opening) => {
      const node = current().node(id);
      return (await security.endpoint(opening, node.securedPorts)) ?? node.address;
    });
    const discard = async (): Promise<void> => {
      sockets.closeAll();
      await cluster?.stop();
      if (cluster) rmSync(cluster.home, { recursive: true, force: true });
      cluster = undefined;
    };
    return subjectOf({
      name: 'kafka-tck reference (process)',
      version: '0.2.0',
      address,
      capabilities: [...capabilitiesOf({ isZk }).filter((each) => each !== 'powerLoss'), 'tls'],
      clock: 'real',
      handlers: {
        ...sockets.handlers,
        ...accountHandlers(),
        ...remoteHandlers(() => objectsBelow(current().home)),
        ...fileHandlers(
          (id, directory) => {
            const { home, config } = current().node(id);
            return join(home, directoryNames(config)[directory] ?? 'data');
          },
          (id) => current().node(id).exit === undefined,
        ),
        'cluster.start': async ({ config, nodes = 1, controllers = usual, secured }) => {
          await discard();
          const home = join(workDirectory, `reference-${++clusters}`);
          mkdirSync(home, { recursive: true });
          cluster = await ReferenceProcesses.start({
            home,
            brokers: nodes,
            controllers,
            config: {
              ...(secured && (await security.settings(home, isZk))),
              ...directoryTierSettings(config, nodes, home),
              ...config,
            },
            release,
            isZk,
          });
          const { addresses, zookeeper } = cluster;
          const [controller] = cluster.controllers;
          return {
            nodes: addresses,
            ...(controller === undefined ? {} : { controller, controllers: [...cluster.controllers] }),
            ...(zookeeper === undefined ? {} : { zookeeper }),
          };
        },
        'cluster.stop': async () => {
          await discard();
          return {};
        },
        ...nodeHandlers(current),
      },
      diagnostics: () => cluster?.takeOutput() ?? '',
      outputs: (sinceMs) => cluster?.outputs(sinceMs) ?? [],
      stop: discard,
    });
  },
};

/** The operations on single nodes and on the links between them. */
const nodeHandlers = (current: () => ReferenceProcesses): Handlers => ({
  'node.stop': async ({ node, how }) => await current().node(node).stop(how),
  'node.start': async ({ node, config }) => {
    await current().node(node).start(config);
    return { node: current().node(node).address };
  },
  'node.alive': async ({ node }) => {
    const { exit } = current().node(node);
    return exit === undefined ? { alive: true } : { alive: false, exit };
  },
  'node.pause': async ({ node }) => {
    await current().node(node).pause();
    return {};
  },
  'node.resume': async ({ node }) => {
    current().node(node).resume();
    return {};
  },
  'node.wipe': async ({ node }) => {
    const { exit, home } = current().node(node);
    if (exit === undefined) throw new Refused('NODE_RUNS', `node ${node} must be stopped first`);
    rmSync(home, { recursive: true, force: true });
    return {};
  },
  'link.set': async ({ from, to, ...state }) => {
    linksOf(current()).set(from, to, state);
    return {};
  },
  'link.record': async () => ({ frames: linksOf(current()).takeRecorded() }),
});

function linksOf({ links }: ReferenceProcesses): Links {
  if (!links) throw new Refused('NO_LINKS', 'the cluster has one node');
  return links;
}
