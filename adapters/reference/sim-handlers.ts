/**
 * Implements all operations with the simulator: the reference broker in this thread, with virtual time.
 *
 * Shape   `simHandlers(seed)`; each `cluster.start` creates a new, empty simulation. Every receive, accept
 *         and sleep first waits for its turn in the event loop. So timers and signals are handled, and
 *         concurrent clients alternate in the same order on any machine.
 * Units   virtual milliseconds.
 * Errors  a node that refuses to start is `START_REFUSED`, one that never serves is `HUNG`;
 *         a connection to a node that has ended is `CONNECTION_REFUSED`.
 */
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { DiskPath, NodeAddress, Operations } from '../../conformance/driver/subject/operations.ts';
import type { Disk } from '../../reference/core/ports/disk.ts';
import { DiskFault } from '../../reference/core/ports/disk.ts';
import { clusterLayout } from '../../reference/hosts/cluster-layout.ts';
import type { SimCluster } from '../../reference/hosts/sim/sim-cluster.ts';
import type { SimDisk } from '../../reference/hosts/sim/sim-disk.ts';
import { SIM_HOST, simPort } from '../../reference/hosts/sim/sim-node.ts';
import { simulated } from '../../reference/hosts/sim/start-simulated.ts';
import type { ReleaseName } from '../../spec/protocol/api-keys.ts';
import { directoryNames } from '../common/files.ts';
import { logInOn } from '../common/login.ts';
import { lostWriteHandlers } from '../common/lost-writes.ts';
import { metadataTopicSettings } from '../common/remote-tier.ts';
import { accountHandlers, authorizerSettings, mechanismOf, saslSettings } from '../common/secured-cluster.ts';
import { type Handlers, Refused, Unsupported } from '../common/subject.ts';
import type { ReferenceAddress } from './reference-address.ts';
import { awaitKnown } from './sim-readiness.ts';
import { simRemoteHandlers } from './sim-remote.ts';
import { endedItself, startAgain } from './sim-zookeeper.ts';

/** Every simulated broker has an address of its own, which only other nodes use. */
const addressOf = (id: number): NodeAddress => ({ id, host: SIM_HOST, port: simPort(id) });
/** The tick time of ZooKeeper in a cluster that migrates. */
const migrationTickMs = 500;

const loginTimeoutMs = 60_000;

/**
 * Returns the settings of a secured cluster. The simulator has no TLS, and ignores the ports of listeners.
 */
const securedSettings = (isZk: boolean, isBroker: boolean): Record<string, string> => ({
  ...authorizerSettings(isZk),
  ...saslSettings('SASL_PLAINTEXT'),
  ...(isBroker && { listeners: 'PLAINTEXT://:0,SASL_PLAINTEXT://:0' }),
});

/** The handlers of one subject, and its clock. */
export function simHandlers(
  seed: number,
  release: ReleaseName | undefined,
  { isZk, controllers: usual, brokers: least = 1, isCombined }: ReferenceAddress,
): Handlers & { readonly virtualMs: () => number } {
  /** Brokers whose last process was killed: in ZooKeeper mode they are still registered. */
  const killed = new Set<number>();

  let world: SimCluster | undefined;
  /** The configuration of each node; a restart can change that of one. */
  const configs = new Map<number, Record<string, string>>();
  let brokerCount = 0;
  const here = (): SimCluster => {
    if (!world) throw new Refused('NO_CLUSTER', 'no cluster was started');
    return world;
  };
  const cutLinks = new Set<string>();
  const start = (node: number): void => {
    const refused = here().startNode(node, configs.get(node) ?? {});
    if (refused !== undefined) throw new Refused('START_REFUSED', refused);
  };
  const awaitServing = (node: number): void => {
    if (!here().awaitRunning(node))
      throw new Refused('HUNG', `node ${node} was started but does not serve requests`);
    const { exit } = here().alive(node);
    if (exit !== undefined) throw new Refused('START_REFUSED', exit);
  };
  const receive = async (
    connection: number,
    timeoutMs: number,
  ): Promise<Operations['wire.receive']['ok']> => {
    await nextTurn();
    const received = here().receive(connection, timeoutMs);
    return 'frame' in received ? { frame: received.frame.toBase64() } : received;
  };
  return {
    virtualMs: () => world?.now().monotonicMs ?? 0,
    ...diskHandlers(
      (node) => here().disk(node),
      (node) => here().alive(node).alive,
      (node, at) => directoryNames(configs.get(node) ?? {})[at] ?? 'data',
    ),
    ...simRemoteHandlers(() => here().remote),
    'cluster.start': async ({ config, nodes: asked = 1, controllers = usual, secured }) => {
      const brokers = Math.max(asked, least);
      const isOne = brokers === 1 && !isZk && controllers === undefined;
      const size =
        isCombined && !isOne
          ? { brokers, controllers: brokers, isCombined }
          : { brokers, hasZooKeeper: isZk, controllers: controllers ?? (isOne || isZk ? 0 : 1) };
      const layout = clusterLayout(size);
      brokerCount = brokers;
      killed.clear();
      cutLinks.clear();
      configs.clear();
      world = simulated(size, {
        seed,
        release,
        tickMs: controllers === undefined ? undefined : migrationTickMs,
      });
      // Beside ZooKeeper a case starts the controllers when its migration begins.
      const ids = layout.servers.filter((id) => !isZk || !layout.controllers.includes(id));
      // Brokers wait for their controllers or for ZooKeeper, which are the last.
      for (const id of ids.toReversed()) {
        configs.set(id, {
          ...(secured && id !== layout.zookeeper && securedSettings(isZk, id <= brokers)),
          ...(id <= brokers && metadataTopicSettings(config, brokers)),
          ...config,
        });
        start(id);
        // In ZooKeeper mode the last broker becomes the controller, so that no case takes the order of the
        // brokers for that of their ids.
        if (isZk && id === brokers) awaitKnown(here(), id);
      }
      for (const id of ids) awaitServing(id);
      const brokerIds = ids.slice(0, brokers);
      const nodes = brokerIds.map(addressOf);
      if (isOne) return { nodes };
      for (const id of brokerIds) {
        awaitKnown(here(), id, brokerIds);
        const { exit } = here().alive(id);
        if (exit !== undefined) throw new Refused('START_REFUSED', exit);
      }
      if (isCombined) return { nodes };
      return isZk
        ? { nodes, zookeeper: addressOf(brokers + 1), controllers: [...layout.controllers] }
        : { nodes, controller: brokers + 1, controllers: ids.slice(brokers) };
    },
    'cluster.stop': async () => {
      world = undefined;
      return {};
    },
    'node.stop': async ({ node, how, powerLoss }) => {
      // A paused node would never finish a clean stop, and its next process is not paused.
      here().node(node).paused = false;
      here().stopNode(node, how);
      if (powerLoss)
        here()
          .disk(node)
          .loseUnsynced(powerLoss === 'zeros');
      if (how === 'kill') killed.add(node);
      return { bySignal: how === 'kill' };
    },
    'node.start': async ({ node, config }) => {
      const isFirstStart = !configs.has(node);
      configs.set(node, { ...configs.get(node), ...config });
      if (isZk && !isFirstStart) {
        const how = {
          start: () => start(node),
          wasKilled: killed.has(node) || endedItself(here(), node),
          isBroker: node <= brokerCount,
        };
        const refused = startAgain(here(), node, how);
        if (refused !== undefined) throw new Refused('START_REFUSED', refused);
        killed.delete(node);
      } else {
        start(node);
        const running = [...configs.keys()].filter(
          (id) => here().alive(id).alive && !here().node(id).paused && !cutLinks.has(`${id} ${node}`),
        );
        if (!isCombined) awaitServing(node);
        else if (2 * running.length > brokerCount) running.forEach(awaitServing);
      }
      return { node: addressOf(node) };
    },
    'node.alive': async ({ node }) => here().alive(node),
    'node.pause': async ({ node }) => {
      here().node(node).paused = true;
      return {};
    },
    'node.resume': async ({ node }) => {
      here().node(node).paused = false;
      return {};
    },
    'node.wipe': async ({ node }) => {
      if (here().alive(node).alive) throw new Refused('NODE_RUNS', `node ${node} must be stopped first`);
      const disk = here().disk(node);
      for (const { name } of disk.list('')) disk.removeTree(name);
      disk.syncDirectory('');
      return {};
    },
    'link.set': async ({ from, to, isCut = false, delayMs = 0, apiKey }) => {
      cutLinks[isCut ? 'add' : 'delete'](`${from} ${to}`);
      const holds =
        isCut && apiKey !== undefined
          ? [{ api: apiKey, isSingle: false, connections: new Set<number>() }]
          : [];
      here().setLink(from, to, { isCut: isCut && holds.length === 0, delayMs, holds });
      return {};
    },
    ...lostWriteHandlers((broker, isLost) => here().loseResponses(broker, brokerCount + 1, isLost)),
    ...accountHandlers(),
    'wire.open': async ({ node, account, listener }) => {
      if (listener?.protocol.endsWith('SSL')) throw new Unsupported('tls', 'the simulator has no TLS');
      const { alive, exit } = here().alive(node);
      if (!alive)
        throw new Refused('CONNECTION_REFUSED', `node ${node} is not running: ${exit ?? 'it was stopped'}`);
      const connection = here().open(node, (account ?? listener) ? 'SASL_PLAINTEXT' : undefined);
      if (account !== undefined) {
        const frames = {
          send: (bytes: Uint8Array) => here().send(connection, bytes),
          receive: async (timeoutMs: number) => await receive(connection, timeoutMs),
        };
        await logInOn(frames, mechanismOf(account), { where: `node ${node}`, timeoutMs: loginTimeoutMs });
      }
      return { connection };
    },
    'wire.send': async ({ connection, bytes }) => {
      here().send(connection, Uint8Array.fromBase64(bytes));
      return {};
    },
    'wire.receive': async ({ connection, timeoutMs }) => await receive(connection, timeoutMs),
    'wire.close': async ({ connection }) => {
      here().close(connection);
      return {};
    },
    'wire.listen': async () => {
      const port = here().listen();
      return { listener: port, host: SIM_HOST, port };
    },
    'wire.accept': async ({ listener, timeoutMs }) => {
      await nextTurn();
      const connection = here().accept(listener, timeoutMs);
      return connection === undefined ? { timedOut: true } : { connection };
    },
    'time.advance': async ({ ms }) => {
      await nextTurn();
      here().advance(ms);
      return {};
    },
    'time.now': async () => {
      const { monotonicMs, wallMs } = here().now();
      return { monotonicMs, wallMs };
    },
  };
}

function diskHandlers(
  diskOf: (node: number) => SimDisk,
  alive: (node: number) => boolean,
  directoryAt: (node: number, index: number) => string,
): Handlers {
  const at = ({ node, path, directory = 0 }: DiskPath): string => {
    const root = directoryAt(node, directory);
    return path === '' || path === '.' ? root : `${root}/${path}`;
  };
  const stopped = ({ node }: DiskPath): Disk => {
    if (alive(node))
      throw new Refused('NODE_RUNS', 'the files of a node may be changed only while it is stopped');
    return diskOf(node);
  };
  return {
    'disk.list': async (args) =>
      told(() => ({
        entries: diskOf(args.node)
          .list(at(args))
          .map((entry) => ({
            ...entry,
            sizeBytes: entry.directory ? 0 : diskOf(args.node).sizeOf(`${at(args)}/${entry.name}`),
          })),
      })),
    'disk.read': async ({ position = 0, length, ...args }) =>
      told(() => {
        const file = diskOf(args.node).open(at(args), 'read');
        const bytes = new Uint8Array(
          Math.min(length ?? Number.MAX_SAFE_INTEGER, Math.max(0, file.size() - position)),
        );
        file.read(position, bytes);
        file.close();
        return { bytes: bytes.toBase64() };
      }),
    'disk.write': async ({ bytes, ...args }) =>
      told(() => {
        const path = at(args);
        stopped(args).makeDirectory(path.slice(0, path.lastIndexOf('/')));
        const file = stopped(args).open(path, 'create');
        file.truncate(0);
        file.write(0, [Uint8Array.fromBase64(bytes)]);
        file.sync();
        file.close();
        return {};
      }),
    'disk.truncate': async ({ sizeBytes, ...args }) =>
      told(() => {
        const file = stopped(args).open(at(args), 'write');
        file.truncate(sizeBytes);
        file.sync();
        file.close();
        return {};
      }),
    'disk.remove': async (args) =>
      told(() => {
        stopped(args).removeTree(at(args));
        return {};
      }),
    'disk.fail': async ({ node, directory = 0 }) => {
      diskOf(node).inject({ code: 'EIO', under: directoryAt(node, directory) });
      return {};
    },
    'disk.mend': async ({ node, directory = 0 }) => {
      diskOf(node).mend(directoryAt(node, directory));
      return {};
    },
  };
}

function told<Result>(act: () => Result): Result {
  try {
    return act();
  } catch (error) {
    if (error instanceof DiskFault) throw new Refused(error.code, error.message);
    throw error;
  }
}
