/**
 * Exchanges partition directories between products: the reference and releases of Apache Kafka. A `Partner`
 * runs the only node of one product. Each product writes topics and is stopped cleanly or killed. Each reader
 * opens a copy of the directories, must return the same contents, and appends to them. Then the writer reads
 * the result.
 *
 * Shape   `new Exchange(options).run()` returns one `Cell` of the table of results for each writer, reader
 *         and stop. A reader opens the directories of all writers in one start.
 * Errors  `SubjectUnavailable` if a toolchain is missing; every other error becomes a difference in its cell.
 */
import { join } from 'node:path';
import { leaderEpochOf, untilServed } from '../../conformance/testkit/records/list-offsets.ts';
import { temporaryDirectory } from '../../reference/hosts/node/launch/temporary-directory.ts';
import { type PartitionCopy, pack, unpack } from './copy-partition.ts';
import { type Cell, inspect, writeAll } from './exchanged-topic.ts';
import { createFor, type Kind, type Load } from './load.ts';
import { type PartitionContents, readContents } from './partition-contents.ts';
import { nameOf, Partner, type ProductSettings, type Stop } from './partner.ts';

/** The number of batches in flight when a writer is killed. */
const inFlight = 3;

/** A written topic with the copies of its partitions. */
interface CopiedTopic {
  readonly cell: Cell | undefined;
  readonly writer: string;
  readonly stop: Stop;
  readonly kind: Kind;
  readonly load: Load;
  readonly contents: PartitionContents;
  readonly copy: PartitionCopy;
}

export interface ExchangeOptions {
  readonly writers: readonly string[];
  readonly readers: readonly string[];
  readonly stops: readonly Stop[];
  readonly progress: (line: string) => void;
  /** The settings of each product, by its address. */
  readonly terms?: Readonly<Record<string, ProductSettings>>;
  /** Writes more records to topics that are not exchanged. */
  readonly alsoWrite?: (partner: Partner, stop: Stop) => Promise<void>;
  /** The writer does not read back the result of the readers; it only starts again on its own directories. */
  readonly oneWay?: boolean;
  /** Checks the files of a node after a stop. */
  readonly lookAt?: (partner: Partner, stop: Stop) => Promise<void>;
}

/** Runs the exchange for all combinations of writers and readers. */
export class Exchange {
  readonly #options: ExchangeOptions;
  readonly #partners = new Map<string, Partner>();
  readonly #cells: Cell[] = [];
  #topics = 0;

  constructor(options: ExchangeOptions) {
    this.#options = options;
  }

  /**
   * Lets every reader open the partitions of every writer, after each kind of stop, and returns the cells of
   * the table.
   */
  async run(): Promise<Cell[]> {
    const { writers, readers, stops } = this.#options;
    const { path: workDirectory, remove: removeFiles } = temporaryDirectory('ktck-exchange-');
    try {
      for (const stop of stops) {
        const written: CopiedTopic[] = [];
        for (const writer of writers) written.push(...(await this.#write(workDirectory, writer, stop)));
        const returned: CopiedTopic[] = [];
        for (const reader of readers)
          returned.push(...(await this.#read(workDirectory, reader, stop, written)));
        for (const writer of writers) {
          const mine = returned.filter((copiedTopic) => copiedTopic.cell!.writer === nameOf(writer));
          await this.#readBack(workDirectory, writer, stop, mine);
        }
      }
    } finally {
      for (const partner of this.#partners.values()) await partner.close();
      await removeFiles();
    }
    return this.#cells;
  }

  /** Starts the node of a product if necessary. */
  async #partner(workDirectory: string, address: string): Promise<Partner> {
    const { progress, terms } = this.#options;
    const known = this.#partners.get(address);
    const surroundings = { workDirectory: join(workDirectory, nameOf(address)), progress };
    const partner = known ?? (await Partner.open(address, { ...surroundings, ...terms?.[address] }));
    this.#partners.set(address, partner);
    await partner.up();
    return partner;
  }

  /** First step: a product writes and is stopped, and its directories are copied. */
  async #write(workDirectory: string, address: string, stop: Stop): Promise<CopiedTopic[]> {
    const partner = await this.#partner(workDirectory, address);
    this.#options.progress(`${partner.name} writes, then: ${stop}`);
    const open = await writeAll(partner, (kind) => this.#topic(kind));
    await this.#options.alsoWrite?.(partner, stop);
    if (stop === 'kill') {
      const { topic, load } = open.find(({ kind }) => kind === 'numbered')!;
      await load.leaveInFlight(partner.client, topic, inFlight);
    }
    await this.#down(partner, stop);
    const copiedTopics: CopiedTopic[] = [];
    for (const { topic, ...rest } of open) {
      const copy = await pack(partner.disk, topic, 0);
      copiedTopics.push({ ...rest, cell: undefined, writer: partner.name, stop, copy });
    }
    return copiedTopics;
  }

  /** Second step: a product opens the directories of all writers and appends to them. */
  async #read(
    workDirectory: string,
    address: string,
    stop: Stop,
    copiedTopics: readonly CopiedTopic[],
  ): Promise<CopiedTopic[]> {
    const partner = await this.#partner(workDirectory, address);
    this.#options.progress(`${partner.name} reads ${copiedTopics.length} topics, then: ${stop}`);
    const topics = await this.#replaceDirectories(partner, stop, copiedTopics);
    const continued: { topic: string; kind: Kind; load: Load; contents: PartitionContents; cell: Cell }[] =
      [];
    for (const [copiedTopic, topic] of topics) {
      const cell = this.#cell(copiedTopic.writer, partner.name, stop);
      const load = await inspect(partner, topic, copiedTopic, cell, 'read');
      if (load === undefined) continue;
      continued.push({
        topic,
        kind: copiedTopic.kind,
        load,
        cell,
        contents: await readContents(partner.client, topic),
      });
    }
    await this.#down(partner, stop);
    const returned: CopiedTopic[] = [];
    for (const { topic, ...rest } of continued) {
      returned.push({ ...rest, writer: partner.name, stop, copy: await pack(partner.disk, topic, 0) });
    }
    return returned;
  }

  /** Third step: the writer reads the directories after the readers have appended to them. */
  async #readBack(
    workDirectory: string,
    address: string,
    stop: Stop,
    copiedTopics: readonly CopiedTopic[],
  ): Promise<void> {
    const isOneWay = this.#options.oneWay === true;
    if (copiedTopics.length === 0 && !isOneWay) return;
    const partner = await this.#partner(workDirectory, address);
    if (isOneWay) {
      this.#options.progress(`${partner.name} restarts`);
      return await this.#down(partner, 'clean');
    }
    this.#options.progress(`${partner.name} reads back ${copiedTopics.length} topics`);
    for (const [copiedTopic, topic] of await this.#replaceDirectories(partner, stop, copiedTopics))
      await inspect(partner, topic, copiedTopic, copiedTopic.cell!, 'read back');
    await this.#down(partner, 'clean');
  }

  async #down(partner: Partner, stop: Stop): Promise<void> {
    await partner.down(stop);
    await this.#options.lookAt?.(partner, stop);
  }

  /** Creates topics, stops the node, replaces their directories and starts the node. */
  async #replaceDirectories(
    partner: Partner,
    stop: Stop,
    copiedTopics: readonly CopiedTopic[],
  ): Promise<(readonly [CopiedTopic, string])[]> {
    const topics = copiedTopics.map((copiedTopic) => [copiedTopic, this.#topic(copiedTopic.kind)] as const);
    for (const [{ kind }, topic] of topics) await createFor(partner.client, kind, topic);
    await raiseEpochs(partner, topics);
    const ids = new Map<string, string>();
    for (const [, topic] of topics) ids.set(topic, await partner.client.topicId(topic));
    await partner.down(stop);
    for (const [{ copy }, topic] of topics) await unpack(partner.disk, topic, ids.get(topic)!, copy);
    await partner.up();
    for (const [, topic] of topics) await untilServed(partner.client, topic);
    return topics;
  }

  /** Returns the cell of the table for a writer, a reader and a stop, and creates it on first use. */
  #cell(writer: string, reader: string, stop: Stop): Cell {
    const known = this.#cells.find(
      (cell) => cell.writer === writer && cell.reader === reader && cell.stop === stop,
    );
    if (known !== undefined) return known;
    const cell: Cell = { writer, reader, stop, looks: 0, findings: [] };
    this.#cells.push(cell);
    return cell;
  }

  /** Makes up the name of the next topic. */
  #topic(kind: Kind): string {
    this.#topics += 1;
    return `exchange-${this.#topics}-${kind}`;
  }
}

/**
 * Restarts the reader, while its topics are empty, until its leader epoch is not below those in the copied
 * logs. Otherwise it would discard their epochs.
 */
async function raiseEpochs(
  partner: Partner,
  topics: readonly (readonly [CopiedTopic, string])[],
): Promise<void> {
  for (let restart = 0; restart < 5; restart++) {
    let isBehind = false;
    for (const [{ contents }, topic] of topics) {
      const newest = Math.max(...contents.batches.map((batch) => batch.partitionLeaderEpoch));
      if ((await leaderEpochOf(partner.client, topic)) < newest) isBehind = true;
    }
    if (!isBehind) return;
    await partner.down('clean');
    await partner.up();
    for (const [, topic] of topics) await untilServed(partner.client, topic);
  }
}
