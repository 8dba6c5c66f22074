/**
 * Runs one of the products that exchange their files in `ktck exchange`: the reference, or a release of
 * Apache Kafka. It starts and stops the product's only node, and gives access to its files while that is
 * stopped.
 *
 * Shape   `Partner.open(address)`; between `down` and `up` its files may be read and written; `client`
 *         belongs to the last `up`.
 * Units   epochs are numbers, offsets bigint.
 * Errors  `SubjectUnavailable` if a toolchain is missing; `OperationFailed` if an operation fails.
 */

import { KafkaClient } from '../../conformance/driver/client/kafka-client.ts';
import { Transcript } from '../../conformance/driver/client/transcript.ts';
import { deadlinesOf } from '../../conformance/driver/deadlines.ts';
import type { NodeDisk, RemoteObjects } from '../../conformance/driver/subject/cluster.ts';
import { makeCluster } from '../../conformance/driver/subject/node-control.ts';
import type { NodeAddress } from '../../conformance/driver/subject/operations.ts';
import { perform } from '../../conformance/driver/subject/perform.ts';
import { openSession, type Session } from '../../conformance/driver/subject/session.ts';
import type { Subject } from '../../conformance/driver/subject/subject.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';
import { adapterFor } from '../subjects/subjects.ts';

/** How a node ends. */
export type Stop = 'clean' | 'kill';

/** The configuration of every node. */
const config = {
  'auto.create.topics.enable': 'false',
  'log.cleaner.backoff.ms': '500',
  // Transactions are written without a coordinator.
  'transaction.partition.verification.enable': 'false',
};

export interface ProductSettings {
  /** Additional broker configurations. */
  readonly config?: Readonly<Record<string, string>>;
  /** The release, for products that support several. */
  readonly release?: string;
}

/** The working directory, and the receiver of progress messages. */
export interface PartnerOptions extends ProductSettings {
  readonly workDirectory: string;
  readonly progress: (line: string) => void;
}

export class Partner {
  readonly name: string;
  readonly #subject: Subject;
  readonly #nodes: readonly NodeAddress[];
  #session: Session;
  #client: KafkaClient;
  #running = true;

  private constructor(name: string, subject: Subject, nodes: readonly NodeAddress[], session: Session) {
    this.name = name;
    this.#subject = subject;
    this.#nodes = nodes;
    this.#session = session;
    this.#client = new KafkaClient(session, new Transcript());
  }

  /** Starts one node of a product, and connects to it. */
  static async open(
    address: string,
    { workDirectory, progress, release, ...settings }: PartnerOptions,
  ): Promise<Partner> {
    const adapter = await adapterFor(address);
    const subject = await adapter.open(address, {
      seed: 1,
      release,
      allowRemote: [],
      workDirectory,
      progress,
    });
    try {
      const { nodes } = await perform(subject, 'cluster.start', {
        config: { ...config, ...settings.config },
      });
      return new Partner(nameOf(address), subject, nodes, await session(subject, nodes, address, release));
    } catch (error) {
      await subject.stop();
      throw error;
    }
  }

  get client(): KafkaClient {
    return this.#client;
  }

  get disk(): NodeDisk {
    return this.#cluster().disk(this.#node);
  }

  /** The objects of its remote tier. */
  get remote(): RemoteObjects {
    return this.#cluster().remote;
  }

  async up(): Promise<void> {
    if (this.#running) return;
    await this.#cluster().start(this.#node);
    this.#running = true;
    this.#client = new KafkaClient(this.#session, new Transcript());
  }

  async down(how: Stop): Promise<void> {
    if (!this.#running) return;
    await this.#client.dispose();
    await this.#cluster().stop(this.#node, how);
    this.#running = false;
  }

  /** Stops the node and releases the subject. */
  async close(): Promise<void> {
    await this.#client.dispose();
    await this.#subject.stop();
  }

  get #node(): number {
    return this.#nodes[0]!.id;
  }

  /** Returns the operations on the product's node and files. */
  #cluster() {
    return makeCluster(this.#session, () => this.#client.forgetConnections());
  }
}

/** Opens a session with the nodes of a product, for the release that its address names. */
async function session(
  subject: Subject,
  nodes: readonly NodeAddress[],
  address: string,
  release?: string,
): Promise<Session> {
  const named = /@(\d+\.\d+\.\d+)$/.exec(address)?.[1];
  return await openSession(
    subject,
    nodes,
    deadlinesOf(subject.clock, 2, 0),
    named ?? release ?? newestRelease,
  );
}

/** The name of a product in tables. */
export function nameOf(address: string): string {
  const release = /^apache-kafka@(.+)$/.exec(address)?.[1];
  return release === undefined ? 'reference' : `Apache Kafka ${release}`;
}
