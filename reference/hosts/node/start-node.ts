/**
 * A node on real sockets and real files, inside this process.
 *
 *     const cluster = await startCluster();
 *     cluster.bootstrap;   // ['127.0.0.1:40123']: a free port, and a temporary directory that `stop` removes
 *     await cluster.stop();
 *
 *     await startCluster({ dataDirectory: '/var/lib/kafka', port: 9092, config: { 'num.partitions': '3' } });
 *
 * Shape   the port is bound first, so that 0 is known when the broker registers; connections are served when
 *         the node has started.
 * Units   none of its own.
 * Errors  `StartRefused` with a sentence. A node that fails later stops serving, and `failed` resolves with
 *         the reason.
 * Source  kafka@1eb7644:core/src/main/scala/kafka/Kafka.scala
 */
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { BrokerServer } from '../../node/server/broker-server.ts';
import type { BrokerServerOptions } from '../../node/server/node.ts';
import { type CheckedOptions, checkedOptions } from './cluster-options.ts';
import { type EmbeddedBroker, EmbeddedBrokers } from './embedded-brokers.ts';
import { EventLoop } from './event-loop.ts';
import type { HostClock } from './host-clock.ts';
import { nodeDisk } from './node-disk.ts';
import { prepareMember } from './prepare-member.ts';
import { guard, refusalOf, sentence } from './prepare-node.ts';
import { processDisk } from './process-disk.ts';
import type { Serving } from './serve-node.ts';
import type { NodeNetwork } from './sockets.ts';
import { StartRefused } from './start-refused.ts';
import type { ClusterOptions, StartedCluster, StartedNode } from './started-cluster.ts';

export type { ClusterOptions, StartedCluster, StartedNode };

/** Starts one node, which is broker and controller in one, or several brokers with a controller. */
export async function startCluster(given: ClusterOptions = {}): Promise<StartedCluster> {
  const options = checkedOptions(given);
  if (options.dataDirectory !== undefined) return await startIn([options.dataDirectory].flat(), options);
  const temporary = fs.mkdtempSync(join(tmpdir(), 'kafka-tck-'));
  const remove = (): void => fs.rmSync(temporary, { recursive: true, force: true });
  try {
    const cluster = await startIn([temporary], options);
    return { ...cluster, stop: () => cluster.stop().finally(remove) };
  } catch (error) {
    remove();
    throw error;
  }
}

async function startIn(paths: readonly string[], options: CheckedOptions): Promise<StartedCluster> {
  if (options.brokers === 1 && options.controllers === 1) return await startSingle(paths, options);
  if (paths.length > 1 || options.nodeId !== undefined)
    throw new StartRefused('config', 'Several brokers take one directory, and their node ids count from 1.');
  // The code of clusters is loaded only for them.
  const { startMembers } = await import('./start-members.ts');
  return await startMembers(paths[0]!, options);
}

async function startSingle(directories: readonly string[], options: CheckedOptions): Promise<StartedCluster> {
  const { host, nodeId = 1 } = options;
  const brokers = new EmbeddedBrokers(host);
  const intercept = brokers.faults.intercept.bind(brokers.faults);
  const start = async (port: number): Promise<EmbeddedBroker & { readonly clusterId: string }> => {
    // A temporary directory is removed at the end, so no record in it has to survive a power failure.
    const disk = processDisk(nodeDisk('/', { synced: options.dataDirectory !== undefined }));
    const { core, network } = await prepareMember({ ...options, nodeId, directories, port, intercept, disk });
    try {
      const { node, ...serving } = serve(core, network, brokers.clock);
      const kill = (): Promise<void> => serving.kill().finally(disk.abandon);
      return {
        ...serving,
        kill,
        nodeId,
        port: core.port,
        clusterId: node.clusterId,
        groups: () => node.groups,
      };
    } catch (error) {
      await network.shutdown();
      throw refusalOf(error);
    }
  };
  const broker = await start(options.port);
  const { port, clusterId } = broker;
  brokers.add(broker, () => start(port));
  let stopped: Promise<void> | undefined;
  return {
    bootstrap: [`${host}:${port}`],
    clusterId,
    nodes: [{ id: nodeId, port, pid: process.pid, dataDir: resolve(directories[0]!) }],
    faults: brokers.faults,
    failed: brokers.failed,
    ...brokers.controls,
    stop: () => {
      stopped ??= brokers.stopAll();
      return stopped;
    },
  };
}

function serve(
  core: BrokerServerOptions,
  network: NodeNetwork,
  clock: HostClock,
): Serving & { readonly node: BrokerServer } {
  const node = BrokerServer.start(core, clock.now());
  if ('refused' in node)
    throw new StartRefused(node.unavailable ? 'unavailable' : 'data', sentence(node.refused));
  let fail: (error: Error) => void = () => undefined;
  const failed = new Promise<Error>((resolveFailed) => {
    fail = resolveFailed;
  });
  let broken: Error | undefined;
  const kill = (): Promise<void> => {
    loop.stop();
    return network.shutdown();
  };
  const guarded = node.actors.map((actor) =>
    guard(actor, (error) => {
      broken = error;
      void kill();
      fail(error);
    }),
  );
  const loop = new EventLoop(guarded, () => network.flush(), clock);
  network.attach(node.listener, () => loop.run());
  loop.run();
  if (broken !== undefined) throw broken; // Its first turn was its last: such a node has never served.
  const stop = async (): Promise<void> => {
    await network.shutdown();
    loop.stop();
    node.close(clock.now());
  };
  return { node, loop, failed, stop, kill };
}
