/**
 * Runs Apache ZooKeeper on a free loopback port. Its jar comes with the releases of Apache Kafka that need
 * it.
 *
 * Shape   it can be stopped and started again on the same data and port.
 * Units   timeouts are real milliseconds.
 * Errors  a server that ends before it answers is `START_REFUSED`; one that takes too long is
 *         `SubjectUnavailable`.
 */

import { mkdirSync, writeFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { NodeAddress } from '../../conformance/driver/subject/operations.ts';
import { SubjectUnavailable } from '../../conformance/driver/subject/subject.ts';
import { OutputLog } from '../common/output-log.ts';
import { freePorts, ManagedProcess } from '../common/processes.ts';
import { Refused } from '../common/subject.ts';
import { quickStartFlags, shortLifeFlags } from './broker-jvm.ts';
import { followJvm } from './log-file.ts';
import { loggingFlags } from './logging.ts';
import { ask } from './raw-request.ts';
import type { Toolchain } from './toolchain.ts';
import { until } from './until.ts';

const host = '127.0.0.1';
const graceMs = 10_000;

export const zooKeeperMain = 'org.apache.zookeeper.server.ZooKeeperServerMain';

export const zooKeeperSettings = (dataDir: string, port: number): Readonly<Record<string, string>> => ({
  tickTime: '500',
  dataDir,
  clientPort: String(port),
  clientPortAddress: host,
  maxSessionTimeout: '600000',
  maxClientCnxns: '0',
  'admin.enableServer': 'false',
  '4lw.commands.whitelist': 'dump',
});

export class ZooKeeperServer {
  readonly id: number;
  readonly #home: string;
  readonly #release: string;
  readonly #toolchain: Toolchain;
  readonly log = new OutputLog();
  #port = 0;
  #process: ManagedProcess | undefined;

  constructor(id: number, home: string, release: string, toolchain: Toolchain) {
    this.id = id;
    this.#home = home;
    this.#release = release;
    this.#toolchain = toolchain;
  }

  get address(): NodeAddress {
    return { id: this.id, host, port: this.#port };
  }

  get running(): boolean {
    return this.#process !== undefined && this.#process.exit === undefined;
  }

  get exit(): string | undefined {
    return this.#process?.exit;
  }

  async start(): Promise<void> {
    if (this.#port === 0) this.#port = (await freePorts(1))[0]!;
    mkdirSync(this.#home, { recursive: true });
    const settings = zooKeeperSettings(join(this.#home, 'data'), this.#port);
    const file = join(this.#home, 'zoo.cfg');
    const lines = Object.entries(settings).map(([key, value]) => `${key}=${value}\n`);
    writeFileSync(file, lines.join(''));
    const jvm = [...quickStartFlags(this.#toolchain), ...shortLifeFlags];
    const flags = [...jvm, ...loggingFlags(this.#home, this.#release, 'zookeeper')];
    const main = ['-cp', this.#toolchain.classPath, zooKeeperMain, file];
    const server = new ManagedProcess(this.#toolchain.java, [...flags, ...main], { cwd: this.#home });
    server.keepStdout();
    void followJvm(this.log, server, join(this.#home, 'zookeeper.log'), server.exited);
    this.#process = server;
    await until('ZooKeeper answers', async () => {
      if (server.exit !== undefined)
        throw new Refused('START_REFUSED', `ZooKeeper ${server.exit}: ${server.tail}`);
      return (await this.#dump())?.startsWith('SessionTracker dump') ?? false;
    }).catch(async (error: unknown) => {
      await server.stop('kill', 0);
      throw error;
    });
  }

  async pause(): Promise<void> {
    await this.#process?.pause();
  }

  resume(): void {
    this.#process?.resume();
  }

  async stop(how: 'clean' | 'kill'): Promise<{ bySignal: boolean }> {
    return (await this.#process?.stop(how, graceMs)) ?? { bySignal: false };
  }

  async discard(): Promise<void> {
    await this.stop('kill');
    await rm(this.#home, { recursive: true, force: true });
  }

  /** Returns the session that owns an ephemeral znode, or `undefined` if there is no such znode. */
  async ownerOf(path: string): Promise<string | undefined> {
    const dump = await this.#dump();
    if (dump === undefined) throw new SubjectUnavailable('ZooKeeper does not answer.');
    let session: string | undefined;
    for (const line of dump.split('\n')) {
      session = /^(0x[0-9a-f]+):/.exec(line)?.[1] ?? session;
      if (line.trim() === path) return session;
    }
    return undefined;
  }

  /**
   * Asks the server for its sessions and their znodes. A server that has a port but does not serve yet
   * answers something else.
   */
  async #dump(): Promise<string | undefined> {
    return (await ask(this.#port, Buffer.from('dump')))?.toString('latin1');
  }
}
