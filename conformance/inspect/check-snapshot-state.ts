/**
 * Compares each snapshot of the metadata log with the state that the records before it give. If they
 * differed, a node that starts from the snapshot would have other metadata than one that has read the log.
 *
 * Shape   a visitor of the pass over the log. A log that does not begin at offset 0 begins with the state of
 *         its oldest snapshot.
 * Units   offsets are bigint, ends exclusive.
 * Source  KIP-630; kafka@1eb7644:core/src/main/scala/kafka/raft/KafkaMetadataLog.scala#createNewSnapshot
 */
import { lastOffset } from '../wire/batch.ts';
import type { Json } from '../wire/json.ts';
import type { ParsedBatch } from '../wire/parsed.ts';
import type { Findings } from './finding.ts';
import type { LogVisitor, Segment } from './log-visitor.ts';
import { Directory, type Entry } from './metadata-directory.ts';
import { MetadataState } from './metadata-state.ts';
import { metadataTopic } from './names.ts';
import type { ScannedBatch } from './segment-scan.ts';
import { readStored } from './stored-records.ts';

export interface FoundSnapshot {
  readonly file: string;
  readonly endOffset: bigint;
  readonly epoch: number;
  readonly state: MetadataState;
}

/** Applies the data records of a batch. */
export function applyBatch(state: MetadataState, batch: ParsedBatch): void {
  if (batch.control) return;
  for (const record of batch.records) {
    const { value } = readStored(metadataTopic, batch, record) ?? {};
    if (value !== undefined) state.apply(value.message, value.value);
  }
}

export class SnapshotStates implements LogVisitor {
  readonly #findings: Findings;
  /** The snapshots that the scan has not reached, oldest first. */
  readonly #ahead: FoundSnapshot[];
  #state: MetadataState | undefined;
  #next = 0n;
  #epoch = -1;

  constructor(findings: Findings, snapshots: readonly FoundSnapshot[]) {
    this.#findings = findings;
    this.#ahead = snapshots.filter(({ endOffset }) => endOffset > 0n);
  }

  segment({ base }: Segment): void {
    if (this.#state !== undefined) return;
    if (base === 0n) this.#state = new MetadataState();
    else {
      const first = this.#ahead.shift();
      this.#state = first?.state ?? new MetadataState();
      this.#next = first?.endOffset ?? base;
    }
  }

  batch({ batch, isHuge }: ScannedBatch): void {
    if (batch.baseOffset < this.#next) return; // In the snapshot with which the log begins.
    // Records are missing: nothing can be compared.
    if (batch.baseOffset > this.#next) this.#ahead.length = 0;
    this.#compare(batch.baseOffset);
    if (isHuge) this.#ahead.length = 0;
    if (this.#state !== undefined) applyBatch(this.#state, batch);
    this.#next = lastOffset(batch) + 1n;
    this.#epoch = batch.partitionLeaderEpoch;
  }

  logEnd(): void {
    this.#compare(this.#next);
  }

  /** Compares the snapshots that end at `offset` or before it. */
  #compare(offset: bigint): void {
    while (this.#ahead[0] !== undefined && this.#ahead[0].endOffset <= offset) {
      const { file, endOffset, epoch, state } = this.#ahead.shift() as FoundSnapshot;
      if (this.#findings.has(file)) continue;
      const isAligned = endOffset === offset && (epoch === this.#epoch || this.#epoch < 0);
      if (!isAligned)
        this.#findings.add(
          'SNP-002',
          'error',
          file,
          'No batch of the log ends at its end offset, in its epoch',
        );
      else {
        const where = difference(this.#state?.tree(), state.tree());
        if (where !== undefined)
          this.#findings.add(
            'SNP-001',
            'error',
            file,
            `It differs from the log before its end offset at ${where}`,
          );
      }
    }
  }
}

/** The path of the first entry that differs. */
function difference(one: Entry | undefined, other: Entry | undefined, path = ''): string | undefined {
  if (!(one instanceof Directory) || !(other instanceof Directory))
    return textOf(one) === textOf(other) ? undefined : path;
  for (const name of new Set([...one.names, ...other.names])) {
    const found = difference(one.get(name), other.get(name), `${path}/${name}`);
    if (found !== undefined) return found;
  }
  return undefined;
}

const textOf = (entry: Entry | undefined): string => JSON.stringify(entry ?? null, inOrder);

/** The fields of a record have no order. */
const inOrder = (_: string, value: Json): Json =>
  value !== null && typeof value === 'object' && !Array.isArray(value)
    ? Object.fromEntries(Object.entries(value).sort(([one], [other]) => (one < other ? -1 : 1)))
    : value;
