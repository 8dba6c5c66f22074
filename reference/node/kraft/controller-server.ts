/**
 * A dedicated controller node. It takes part in the metadata quorum, elects partition leaders while it is
 * active, and serves no clients.
 *
 *     const controllers = [{ id: 4, host, port }];
 *     const node = ControllerServer.start({ nodeId: 4, controllers, ports, config, … }, now);
 *     // … turns …
 *     node.stop(now);
 *     // … turns, until node.state is 'stopped' …
 *     node.close();
 *
 * Errors  a refusal to start is a value. A `DiskFault` of the metadata log, a `MetadataError` and a broken
 *         invariant are thrown and end the node.
 * Source  kafka@4.3.1:core/src/main/scala/kafka/server/ControllerServer.scala#startup, #shutdown
 */
import type { MetadataImage } from '../../cluster/metadata/image.ts';
import type { MigrationDriver } from '../../cluster/migration/migration-driver.ts';
import type { Actor, Now } from '../../core/base/actor.ts';
import { Channels } from '../../network/channels/channels.ts';
import type { SocketServer } from '../../network/requests/socket-server.ts';
import { claimDirectories, type Refused } from '../../storage/directories/claimed-directories.ts';
import { clusterIdOf } from '../broker/identity.ts';
import type { KRaftNodeOptions, Lifecycle } from '../broker/node.ts';
import { checkStoredState } from '../broker/stored-state.ts';
import { controllerDirectory } from './directories.ts';
import { snapshotUpkeep } from './metadata-snapshots.ts';
import { type OpenController, openController } from './open-controller.ts';
import { joinQuorum, type OpenRaft } from './open-raft.ts';

interface Parts extends OpenController {
  readonly clusterId: string;
  readonly raft: OpenRaft;
  readonly channels: Channels;
  readonly locks: readonly { release(): void }[];
}

export class ControllerServer implements Lifecycle {
  readonly #parts: Parts;
  #isStopping = false;

  private constructor(parts: Parts) {
    this.#parts = parts;
  }

  get clusterId(): string {
    return this.#parts.clusterId;
  }

  get actors(): readonly Actor[] {
    return this.#parts.actors;
  }

  get listener(): SocketServer {
    return this.#parts.server!;
  }

  /** The committed metadata. */
  get image(): MetadataImage {
    return this.#parts.controller.image;
  }

  /** Whether this node is the active controller. */
  get isActive(): boolean {
    return this.#parts.controller.isActive;
  }

  get migration(): MigrationDriver | undefined {
    return this.#parts.migration;
  }

  get state(): Lifecycle['state'] {
    if (!this.#isStopping) return 'running';
    return this.#parts.raft.node.hasLeft ? 'stopped' : 'stopping';
  }

  /** The other voters can request its vote until it has stopped. */
  readonly accepts = true;

  static start(options: KRaftNodeOptions, now: Now): ControllerServer | Refused {
    const { ports, nodeId } = options;
    const directory = controllerDirectory(options);
    const refused = checkStoredState({ ...options, directories: [directory] }, directory);
    if (refused !== undefined) return refused;
    const clusterId = options.clusterId ?? clusterIdOf(ports.disk, [directory], ports.random);
    const opened = claimDirectories([directory], { ports, clusterId, nodeId });
    if ('refused' in opened) return opened;
    const locks = opened.claimed.map(({ lock }) => lock);
    const channels = new Channels(ports.network, options.security);
    const raft = joinQuorum(options, { directory, clusterId, channels }, now);
    if ('refused' in raft) {
      for (const lock of locks) lock.release();
      return raft;
    }
    const { node, snapshots } = raft;
    const parts = openController(options, { clusterId, directory, raft, channels, network: ports.network });
    const { controller, config } = parts;
    const loader = () => controller.loader;
    const upkeep = snapshotUpkeep({ log: node.log, snapshots, config, loader }, now);
    node.start(upkeep.listener(controller), now);
    const actors = [channels, node, ...parts.actors, ...upkeep.actors];
    return new ControllerServer({ ...parts, actors, clusterId, raft, channels, locks });
  }

  /** A leader resigns, so that the other voters elect a new one. */
  stop(now: Now): void {
    if (this.#isStopping) return;
    this.#isStopping = true;
    this.#parts.raft.node.leave(now);
  }

  close(): void {
    this.#parts.channels.closeAll();
    this.#parts.raft.close();
    for (const lock of this.#parts.locks) lock.release();
  }
}
