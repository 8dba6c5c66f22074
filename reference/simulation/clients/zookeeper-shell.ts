/**
 * An operator of ZooKeeper mode who deletes `/controller` now and then, so that the brokers elect another
 * controller while the former one works.
 *
 * Errors  none: without an answer it is deleted again later.
 */
import type { Now } from '../../core/base/actor.ts';
import { SIM_HOST, simPort } from '../../hosts/sim/sim-node.ts';
import { ANY_VERSION } from '../../zookeeper/api/zookeeper.ts';
import { ZooKeeperClient } from '../../zookeeper/client/zookeeper-client.ts';
import { CONTROLLER_PATH } from '../../zookeeper/znodes/paths.ts';
import { Client, type ClientContext } from './client.ts';

const SESSION_MS = 6_000;
/** Between two elections, on average. */
const PAUSE_MS = 5_000;

export class ZooKeeperShell extends Client {
  readonly zookeeper: ZooKeeperClient;

  constructor(name: string, context: ClientContext) {
    super(name, context);
    const { network, random } = context.ports;
    this.zookeeper = new ZooKeeperClient({
      name,
      network,
      random,
      sessionTimeoutMs: SESSION_MS,
      chroot: '',
      servers: [{ host: SIM_HOST, port: simPort(context.brokers + 1) }],
    });
    this.wakeAtMs = PAUSE_MS;
  }

  act({ monotonicMs }: Now): void {
    this.wakeAtMs = monotonicMs + 1 + this.draw('pause', 2 * PAUSE_MS);
    if (!this.isFinishing)
      this.zookeeper.ask({ op: 'delete', path: CONTROLLER_PATH, version: ANY_VERSION }, () => undefined);
  }
}
