import type { CaseContext } from '../../case.ts';
import { TxnWriter } from '../../testkit/producers/writers.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import type { CompactedTopic, Row } from '../../testkit/records/compacted-topic.ts';

/**
 * A transactional producer for a `CompactedTopic`. It tells the topic which records were sent and aborted, so
 * that the topic can predict the result of a cleaning. A row is a key and a value.
 */
export class Writer {
  readonly #context: CaseContext;
  readonly #table: CompactedTopic;
  readonly #txn: TxnWriter;
  readonly #offsets: bigint[] = [];

  private constructor(context: CaseContext, table: CompactedTopic, txn: TxnWriter) {
    this.#context = context;
    this.#table = table;
    this.#txn = txn;
  }

  static async open(context: CaseContext, table: CompactedTopic, name: string): Promise<Writer> {
    return new Writer(context, table, await TxnWriter.open(context, table.topic, name));
  }

  get id(): bigint {
    return this.#txn.id;
  }

  /** One batch of one row, large enough that a few of them fill a small segment. */
  async put(key: string, value: string): Promise<bigint> {
    return await this.send([[key, value.padEnd(900, '.')]]);
  }

  /** One batch with these rows; returns the offset of the first. */
  async send(rows: readonly Row[]): Promise<bigint> {
    const timestamp = await wallClock(this.#context.client);
    const records = rows.map(([key, value]) => ({ key, value, timestamp }));
    const offset = await this.#txn.addRecords(records);
    this.#table.noteSent(records, offset);
    this.#offsets.push(...rows.map((_, at) => offset + BigInt(at)));
    return offset;
  }

  async end(committed: boolean): Promise<void> {
    await this.#txn.end(committed);
    if (!committed) for (const offset of this.#offsets) this.#table.aborted.add(offset);
    this.#offsets.length = 0;
  }
}
