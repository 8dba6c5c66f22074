/**
 * Compares fetched records with those that were acknowledged at their offsets, to name the cause of failures.
 *
 * Shape   the cases and the checker of acknowledged data decide whether a change is a failure. Only bytes
 *         that were converted to text are a wrong response here, because nothing but the broker can have
 *         caused that.
 */
import { type ParsedRecord, readBatches } from '../../wire/batch.ts';
import { labelOf, withoutSuffix } from '../../wire/labels.ts';
import type { Value } from '../../wire/tree.ts';
import type { LogContradiction } from './contradictions.ts';
import { type WrongResponse, wrongLog } from './wrong-response.ts';

type Change = Pick<WrongResponse, 'actual' | 'expected'>;

const mostKeptBytes = 1_048_576;
const shownBytes = 8;

const lengthAt = 8;
const crcAt = 17;
const headerBytes = 61;

export class RecordBytes {
  /** The ways in which fetched records have differed, in the order in which they were first seen. */
  readonly contradictions = new Set<LogContradiction>();
  /** The acknowledged batches by partition and base offset, until their records were compared. */
  readonly #batches = new Map<string, Uint8Array>();
  /** A batch with one of these checksums is unchanged, even if it has replaced another one. */
  readonly #sentCrcs = new Set<number>();
  readonly #withText = new Set<string>();
  #keptBytes = 0;

  /** Remembers the checksums of batches that are being sent. */
  sending(records: Value | undefined): void {
    if (this.#keptBytes > mostKeptBytes) return;
    for (const batch of batchesIn(records)) this.#sentCrcs.add(batch.readInt32BE(crcAt));
  }

  /** Keeps an acknowledged batch for a later comparison, up to about 1 MiB in all. */
  acknowledged(partition: string, baseOffset: number, bytes: Uint8Array): void {
    if (this.#keptBytes > mostKeptBytes) return;
    this.#keptBytes += bytes.length;
    this.#batches.set(`${partition} ${baseOffset}`, bytes);
  }

  /**
   * Compares fetched batches with the acknowledged ones. Once for each partition, it returns a wrong response
   * for bytes that the broker has converted to text.
   */
  changedIn(
    partition: string,
    records: Value | undefined,
    isSteady: boolean,
  ): Omit<WrongResponse, 'exchange'>[] {
    const [change] = [...batchesIn(records)].flatMap((batch) => this.#compare(partition, batch, isSteady));
    if (!change || this.#withText.has(partition)) return [];
    this.#withText.add(partition);
    return [{ ...wrongLog, ...change, rule: 'BAT-001.2', field: 'records', isText: true, partition }];
  }

  /**
   * Adds to `contradictions` how a fetched batch differs from the one acknowledged at its offset, once for
   * each batch. Returns the keys and values that the broker has changed by storing them as text. It ignores
   * markers, other sent batches, and damage after a fault.
   */
  #compare(partition: string, batch: Buffer, isSteady: boolean): Change[] {
    const place = `${partition} ${batch.readBigInt64BE(0)}`;
    const sent = this.#batches.get(place);
    const isCopy = this.#sentCrcs.has(batch.readInt32BE(crcAt));
    if (!sent || batch.subarray(crcAt).equals(sent.subarray(crcAt))) return [];
    this.#batches.delete(place);
    const [written, fetched] = [sent, batch].map((bytes) => readBatches(bytes).batches[0]);
    // After a fault the case may have damaged the files itself.
    if (!fetched || fetched.control || (fetched.crcValid ? isCopy : !isSteady)) return [];
    return fetched.records.flatMap((served) => {
      const record = written?.records[Number(served.offset - fetched.baseOffset)];
      const names = record ? differencesOf(record, served, fetched.timestampType === 'CreateTime') : [];
      for (const name of names) this.contradictions.add(name);
      return textConversionsIn(record, served);
    });
  }
}

/** Yields the complete batches of format 2. */
function* batchesIn(records: Value | undefined): Generator<Buffer> {
  if (!(records instanceof Uint8Array)) return;
  let rest = Buffer.from(records.buffer, records.byteOffset, records.length);
  while (rest.length >= headerBytes && rest[crcAt - 1] === 2) {
    // The length counts the bytes that follow it.
    const size = lengthAt + 4 + rest.readInt32BE(lengthAt);
    if (size < headerBytes || size > rest.length) return;
    yield rest.subarray(0, size);
    rest = rest.subarray(size);
  }
}

/** Names the ways in which a served record differs from the sent one. */
function differencesOf(sent: ParsedRecord, served: ParsedRecord, hasOwnTime: boolean): LogContradiction[] {
  const namesOf = ({ headers }: ParsedRecord): string => JSON.stringify(headers.map(({ key }) => key));
  const headerDifferences: (LogContradiction | undefined)[] =
    namesOf(sent) === namesOf(served)
      ? sent.headers.map(({ value }, at) => differenceOf(value, served.headers[at]!.value))
      : ['headers'];
  const names = [
    differenceOf(sent.value, served.value),
    differenceOf(sent.key, served.key),
    ...headerDifferences,
  ].filter((name) => name !== undefined);
  if (!hasOwnTime || sent.timestamp === served.timestamp) return names;
  // With other bytes and another timestamp it is another record, and not a changed one.
  return names.includes('bytes') ? [] : [...names, 'timestamps'];
}

/**
 * Returns `nulls` if one value is null and the other empty, `bytes` for any other difference, or `undefined`.
 */
function differenceOf(sent: Uint8Array | null, served: Uint8Array | null): LogContradiction | undefined {
  if (sent && served ? Buffer.compare(sent, served) === 0 : sent === served) return undefined;
  return sent?.length || served?.length ? 'bytes' : 'nulls';
}

/** Describes those of a record's value, key and header values that were converted to text. */
const textConversionsIn = (sent: ParsedRecord | undefined, served: ParsedRecord): Change[] => [
  ...textConversionOf('value', sent?.value, served.value),
  ...textConversionOf('key', sent?.key, served.key),
  ...served.headers.flatMap(({ value }, at) =>
    textConversionOf('header value', sent?.headers[at]?.value, value),
  ),
];

/** Shows the first differing bytes in hex if the served bytes are the sent ones converted to text. */
function textConversionOf(name: string, sent?: Uint8Array | null, served?: Uint8Array | null): Change[] {
  if (!sent || !served || Buffer.compare(sent, served) === 0 || !isTextOf(sent, served)) return [];
  const from = Math.max(
    0,
    sent.findIndex((byte, at) => byte !== served[at]),
  );
  const hexOf = (bytes: Uint8Array): string =>
    bytes
      .subarray(from, from + shownBytes)
      .toHex()
      .replace(/..\B/g, '$& ') || 'nothing';
  return [
    {
      actual: `${hexOf(served)} at byte ${from} of a ${name}`,
      expected: `${hexOf(sent)}, as it was produced: a ${name} is bytes, not text`,
    },
  ];
}

/**
 * Whether the served bytes look like the sent ones after a conversion to text. Test records are a readable
 * label and a suffix that is no valid text. So either they were decoded as UTF-8, or the label is intact and
 * the suffix differs. Any other bytes may be those of another record.
 */
function isTextOf(sent: Uint8Array, served: Uint8Array): boolean {
  if (Buffer.from(Buffer.from(sent).toString()).equals(served)) return true;
  if (!isLabelled(sent) || isLabelled(served)) return false;
  const label = labelOf(sent);
  const text = labelOf(served);
  return text.startsWith(label) && /^[^\w-]{0,8}$/.test(text.slice(label.length));
}

/** Whether the bytes end in the binary suffix of a label. */
const isLabelled = (bytes: Uint8Array): boolean => withoutSuffix(bytes) !== bytes;
