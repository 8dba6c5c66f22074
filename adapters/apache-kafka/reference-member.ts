/**
 * Lets brokers and controllers of the reference join a cluster of Apache Kafka in ZooKeeper mode, so that the
 * cases can test a mixed cluster and its migration to KRaft.
 */

import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { NodeAddress } from '../../conformance/driver/subject/operations.ts';
import { directoryNames } from '../common/files.ts';
import type { OutputLog } from '../common/output-log.ts';
import { freePorts } from '../common/processes.ts';
import {
  type KRaftSide,
  type ReferenceProcess,
  waitingController,
  zkBrokerProcess,
} from '../reference/reference-processes.ts';
import type { Config } from './cluster.ts';
import { type MakeMember, type Surroundings, ZkBroker, type ZkMember } from './zk-cluster.ts';

/** Brokers with odd ids are Apache Kafka, those with even ids the reference. */
export const memberOfEither: MakeMember = (id, around, parts) =>
  id % 2 === 1
    ? new ZkBroker(id, around, parts)
    : referenceBroker(id, around, join(parts.home, `node-${id}`));

/** Creates a reference broker for such a cluster. With `kraft` it can migrate. */
export const referenceBroker = (
  id: number,
  { links, zookeeper, isAlone }: Surroundings,
  home: string,
  kraft?: KRaftSide,
): ReferenceMember =>
  new ReferenceMember(id, home, async (config) => {
    const around = { links, zookeeper: zookeeper.address, isAlone };
    return await zkBrokerProcess({ id, home, config }, kraft === undefined ? around : { ...around, kraft });
  });

export const referenceController = (
  id: number,
  { zookeeper, voters }: Pick<Surroundings, 'zookeeper'> & KRaftSide,
  home: string,
): ReferenceMember =>
  new ReferenceMember(id, home, async (_, clusterId) => {
    const [port] = await freePorts(1);
    const address = { id, host: '127.0.0.1', port: port! };
    return waitingController(address, home, zookeeper.address, { voters, clusterId: clusterId! });
  });

type MakeProcess = (config: Config, clusterId: string | undefined) => Promise<ReferenceProcess>;

class ReferenceMember implements ZkMember {
  readonly id: number;
  readonly dataDirectory: string;
  readonly #home: string;
  readonly #make: MakeProcess;
  #process: ReferenceProcess | undefined;

  constructor(id: number, home: string, make: MakeProcess) {
    this.id = id;
    this.#make = make;
    this.#home = home;
    this.dataDirectory = join(home, 'data');
  }

  get address(): NodeAddress {
    return this.#process!.address;
  }

  get exit(): string | undefined {
    return this.#process?.exit;
  }

  get running(): boolean {
    return this.#process !== undefined && this.exit === undefined;
  }

  directories(config: Config): string[] {
    return directoryNames(config).map((name) => join(this.#home, name));
  }

  async format(config: Config, clusterId?: string): Promise<void> {
    this.#process = await this.#make(config, clusterId);
  }

  async start(config: Config): Promise<void> {
    await this.#process!.start(config);
  }

  async stop(how: 'clean' | 'kill'): Promise<{ bySignal: boolean }> {
    return (await this.#process?.stop(how)) ?? { bySignal: false };
  }

  async pause(): Promise<void> {
    await this.#process?.pause();
  }

  resume(): void {
    this.#process?.resume();
  }

  async discard(): Promise<void> {
    await this.stop('kill');
    await rm(this.#home, { recursive: true, force: true });
  }

  get log(): OutputLog | undefined {
    return this.#process?.log;
  }

  diagnostics(): string {
    return this.#process?.takeOutput() ?? '';
  }
}
