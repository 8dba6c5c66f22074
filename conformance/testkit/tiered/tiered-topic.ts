/**
 * A tiered topic with small segments, and the list of the records that were written to it.
 *
 *     const topic = await TieredTopic.create(context);
 *     await topic.write(23); // the segments 0, 5, 10, 15 and 20
 *     await topic.untilRemote(20n);
 *     await topic.expectRead('TIR-020', 'records');
 *
 * Shape   five batches fill a segment. Methods take partition 0; `partition(n)` gives another one.
 * Errors  a timeout of `untilCopied` fails TIR-006, and one of `untilRemote` fails TIR-010.
 */

import { errorName } from '../../../spec/protocol/errors.ts';
import { NONE, UNSUPPORTED_VERSION } from '../../../spec/protocol/generated/error-codes.ts';
import type { RequirementId } from '../../../spec/requirements/index.ts';
import type { CaseContext } from '../../case.ts';
import type { Outcome } from '../../driver/checks/expect.ts';
import type { Client, FetchResult, TopicOptions } from '../../driver/client/client.ts';
import { CaseEnded } from '../../driver/endings.ts';
import type { Awaited as AwaitedState } from '../../driver/waits.ts';
import { promised } from '../../driver/waits.ts';
import { type BatchSpec, parseBatches } from '../../wire/batch.ts';
import { setTopicConfigs } from '../admin/configs.ts';
import { backgroundTimeoutMs } from '../cluster/background-timeout.ts';
import { wallClock } from '../records/appends.ts';
import { nextOffset } from '../records/fetches.ts';
import { offsetSpec } from '../records/list-offsets.ts';
import { expectRows, filledBatch, type Row, recordRows } from './rows.ts';
import {
  type Configs,
  isRetriableError,
  localRetentionBytes,
  segmentsFor,
  tierBoundaryOf,
  tieredConfigs,
  tieringLimits,
  tieringPauses,
  untilTiered,
} from './tier.ts';

export interface TieredOptions extends TopicOptions {
  /** The end of the topic's name. */
  readonly suffix?: string;
  /** Segments of 1 MiB, unless the subject states their size. */
  readonly isLarge?: boolean;
  /**
   * `keep-local`: copied segments stay on the disk, if the subject has Kafka's settings. `off`: an ordinary
   * topic. Both end with `evict`.
   */
  readonly tiering?: 'keep-local' | 'off';
}

export interface Writing {
  readonly recordsEach?: number;
  /**
   * Returns the timestamp for the number of a record in its partition. By default they are a second apart,
   * from ten minutes ago on.
   */
  readonly timestampOf?: (index: number) => bigint;
  readonly keyOf?: (index: number) => string;
  readonly spec?: BatchSpec;
}

type FetchOptions = Parameters<Client['fetch']>[3];
type ListedOffset = Awaited<ReturnType<Client['listOffset']>>;

export const minuteMs = 60_000n;
const batchesPerSegment = 5;
/** The lowest version of ListOffsets for each special timestamp. */
const sinceVersion = new Map([
  [offsetSpec.earliestLocal, 8],
  [offsetSpec.latestTiered, 9],
  [offsetSpec.earliestPendingUpload, 11],
]);

interface Facts {
  readonly name: string;
  readonly batchBytes: number;
  /** Begins the value of each record. */
  readonly mark: string;
  readonly firstTimestamp: bigint;
}

export class TieredTopic {
  readonly name: string;
  /** 200, unless the subject needs larger segments. */
  readonly batchBytes: number;
  readonly #context: CaseContext;
  readonly #facts: Facts;
  readonly #partition: number;
  #rows: Row[] = [];
  #count = 0;

  private constructor(context: CaseContext, facts: Facts, partition = 0) {
    this.name = facts.name;
    this.batchBytes = facts.batchBytes;
    this.#context = context;
    this.#facts = facts;
    this.#partition = partition;
  }

  /** Creates a topic that uses the remote tier. */
  static async create(
    context: CaseContext,
    { suffix, tiering, isLarge = false, ...options }: TieredOptions = {},
  ): Promise<TieredTopic> {
    const { client, topicName, random } = context;
    const name = topicName(suffix);
    const segments = await segmentsFor(context, isLarge);
    const { [localRetentionBytes]: _, ...keepingLocal } = tieredConfigs(context);
    const tiered = tiering === undefined ? tieredConfigs(context) : tiering === 'off' ? {} : keepingLocal;
    const configs = { 'retention.ms': '-1', ...segments.configs, ...tiered, ...options.configs };
    await client.createTopic(name, { ...options, configs });
    return new TieredTopic(context, {
      name,
      batchBytes: Math.floor((segments.bytes * 200) / 1_024),
      mark: random(1_000_000_000).toString(36),
      firstTimestamp: (await wallClock(client)) - 10n * minuteMs,
    });
  }

  /** Returns another partition of the topic, with its own list of records. Ask once for each. */
  partition(index: number): TieredTopic {
    return new TieredTopic(this.#context, { ...this.#facts, mark: `${this.#facts.mark}p${index}` }, index);
  }

  /** The default timestamp of the record with this number. */
  timestampOf(index: number): bigint {
    return this.#facts.firstTimestamp + 1_000n * BigInt(index);
  }

  /** How the value of the record with this number begins. No other record has it. */
  labelOf(index: number): string {
    return `${this.#facts.mark}-${index}`;
  }

  /** The next batch, which the case sends itself and then gives to `noteStored`. */
  nextBatch({ recordsEach = 1, timestampOf, keyOf, spec }: Writing = {}): Uint8Array {
    const records = Array.from({ length: recordsEach }, () => this.#count++).map((index) => ({
      label: this.labelOf(index),
      key: keyOf?.(index) ?? 'k',
      timestamp: timestampOf?.(index) ?? this.timestampOf(index),
    }));
    return filledBatch(records, this.batchBytes, spec);
  }

  /** Adds the records of an acknowledged batch to those that the topic must serve. */
  noteStored(bytes: Uint8Array, baseOffset: bigint): void {
    this.#rows.push(
      ...recordRows(parseBatches(bytes)).map((row) => ({ ...row, offset: baseOffset + row.offset })),
    );
  }

  /** Stores so many batches, one after the other. */
  async write(batches: number, writing: Writing = {}): Promise<void> {
    for (let done = 0; done < batches; done++) {
      const bytes = this.nextBatch(writing);
      const { baseOffset } = await this.#context.client.store(this.name, this.#partition, bytes);
      const expectedOffset = (this.#rows.at(-1)?.offset ?? -1n) + 1n;
      this.noteStored(bytes, baseOffset);
      if (baseOffset > expectedOffset) await this.#endIfRepeated(baseOffset);
    }
  }

  /**
   * Ends the case as inconclusive if a Produce that was repeated after a change of the leader was stored both
   * times.
   */
  async #endIfRepeated(baseOffset: bigint): Promise<void> {
    const before = recordRows((await this.fetch(baseOffset - 1n)).batches).find(
      ({ offset }) => offset === baseOffset - 1n,
    );
    if (before?.content === this.#rows.at(-1)?.content)
      throw new CaseEnded({
        kind: 'inconclusive',
        cause: 'not-reached',
        reason: 'a Produce had to be repeated, and was stored twice',
      });
  }

  /** The records that were written at this offset or later. */
  written(from = 0n): Row[] {
    return this.#rows.filter(({ offset }) => offset >= from);
  }

  /** Takes the records off the list that an unclean election has lost. */
  forgetFrom(endOffset: bigint): void {
    this.#rows = this.#rows.filter(({ offset }) => offset < endOffset);
  }

  /** Changes settings of the topic. The case is untestable if the subject refuses that. */
  async change(configs: Configs): Promise<void> {
    await setTopicConfigs(this.#context, this.name, configs);
  }

  /** Changes the topic so that its records move to the remote tier as soon as possible. */
  async evict(): Promise<void> {
    if (Object.keys(tieredConfigs(this.#context)).length > 0) await this.change(tieredConfigs(this.#context));
  }

  /**
   * Sends ListOffsets, again after retriable errors. Returns `undefined` if the subject has no version for
   * this timestamp.
   */
  async listOffset(timestamp: bigint): Promise<ListedOffset | undefined> {
    const { client } = this.#context;
    const version = client.version('ListOffsets');
    if (version < (sinceVersion.get(timestamp) ?? 0)) return undefined;
    return await untilTiered(
      this.#context,
      async () => await client.listOffset(this.name, this.#partition, timestamp, { version }),
      ({ errorCode }) => !isRetriableError(errorCode),
    );
  }

  /** The offset for a timestamp, or the name of the error. */
  async offset(timestamp: bigint): Promise<bigint | string> {
    const answer = await this.listOffset(timestamp);
    if (answer === undefined) return nameOf(UNSUPPORTED_VERSION);
    return answer.errorCode === NONE ? answer.offset : nameOf(answer.errorCode);
  }

  /**
   * Waits until the offset for a special timestamp is at least this one, and returns the last answer for the
   * caller to check.
   */
  async untilOffset(timestamp: bigint, least: bigint): Promise<bigint | string> {
    return await untilTiered(
      this.#context,
      () => this.offset(timestamp),
      (offset) => isFinal(offset, least),
    );
  }

  /**
   * Waits until the log start offset is at least `least`, and returns the last one. A subject without
   * segments may delete in units of any size, so it is not failed for keeping more.
   */
  async untilLogStart(least: bigint): Promise<bigint | string> {
    const start = await this.untilOffset(offsetSpec.earliest, least);
    if (!isAtLeast(start, least) && tierBoundaryOf(this.#context) === 'none')
      this.#context.untestable(`retention has not moved the log start offset to ${least}`);
    return start;
  }

  /** Waits until the local log starts at this offset or later. */
  async untilLocalStart(offset: bigint, promisedBy: RequirementId = 'TIR-010'): Promise<void> {
    const awaited = promised(promisedBy, `the local log to start at offset ${offset} (ListOffsets −4)`);
    await this.#waitForOffset(awaited, offsetSpec.earliestLocal, offset);
  }

  /** Waits until the segment with this offset has been copied. */
  async untilCopied(offset: bigint): Promise<void> {
    await this.#waitForOffset(
      promised('TIR-006', `offset ${offset} to be copied (ListOffsets −5)`),
      offsetSpec.latestTiered,
      offset,
    );
  }

  /**
   * Waits until the records below this offset are only in the remote tier, and does `meanwhile` again and
   * again. A subject that describes its own tier may close segments elsewhere, so it may keep one segment
   * more.
   */
  async untilRemote(offset: bigint, meanwhile?: () => Promise<void>): Promise<void> {
    const context = this.#context;
    const { remoteTier, waits } = context.cluster;
    const boundary = tierBoundaryOf(context);
    if (boundary !== 'visible') {
      const waitMs = boundary === 'none' ? 0 : waits.tieringMs;
      await context.client.within(
        waitMs ?? backgroundTimeoutMs(undefined),
        async () => await meanwhile?.(),
        () => false,
        tieringPauses,
      );
      return;
    }
    const least = remoteTier && offset > batchesPerSegment ? offset - BigInt(batchesPerSegment) : offset;
    const hint = remoteTier
      ? '; check waits.tieringMs and remoteTier (topicConfig, segmentBytes, boundary) in the subject file'
      : '';
    const awaited = promised(
      'TIR-010',
      `the records below offset ${least} to leave the disk (ListOffsets −4${hint})`,
    );
    await this.#waitForOffset(awaited, offsetSpec.earliestLocal, least, meanwhile);
  }

  /**
   * Waits until the offset for a special timestamp is at least `least`. The case is untestable if the subject
   * does not answer this timestamp.
   */
  async #waitForOffset(
    awaited: AwaitedState,
    timestamp: bigint,
    least: bigint,
    meanwhile?: () => Promise<void>,
  ): Promise<void> {
    const { client, untestable } = this.#context;
    const read = async (): Promise<bigint | string> => {
      await meanwhile?.();
      return await this.offset(timestamp);
    };
    const found = await client.waitFor(
      awaited,
      read,
      (offset) => isFinal(offset, least),
      tieringLimits(this.#context),
    );
    if (typeof found === 'string') untestable(`ListOffsets ${timestamp} was answered with ${found}`);
  }

  /**
   * Fetches at an offset, again after a retriable error or an empty answer below the high watermark: the
   * remote tier may be slow.
   */
  async fetch(offset: bigint, options: FetchOptions = {}): Promise<FetchResult> {
    return await untilTiered(
      this.#context,
      async () => await this.#context.client.fetch(this.name, this.#partition, offset, options),
      ({ errorCode, batches, highWatermark }) =>
        errorCode === NONE ? batches.length > 0 || offset >= highWatermark : !isRetriableError(errorCode),
    );
  }

  /** The records from this offset to the high watermark. Where reading cannot go on, a last row says why. */
  async read(from = 0n, options: FetchOptions = {}): Promise<Row[]> {
    const rows: Row[] = [];
    for (let offset = from; ;) {
      const answer = await this.fetch(offset, options);
      if (answer.errorCode !== NONE) return [...rows, { offset, content: nameOf(answer.errorCode) }];
      rows.push(...recordRows(answer.batches).filter((row) => row.offset >= offset));
      const next = nextOffset(answer, offset);
      if (next >= answer.highWatermark) return rows;
      if (next <= offset) return [...rows, { offset, content: 'no records below the high watermark' }];
      offset = next;
    }
  }

  /** Expects that a consumer reads from this offset on what was written. */
  async expectRead(id: RequirementId, what: string, from = 0n, options: FetchOptions = {}): Promise<Outcome> {
    return expectRows(this.#context, id, what, await this.read(from, options), this.written(from));
  }
}

/** The name of an error code. */
const nameOf = (errorCode: number): string => errorName(errorCode) ?? `error ${errorCode}`;

/** Whether a wait can end: the offset has reached `least`, or it is the name of an error. */
const isFinal = (offset: bigint | string, least: bigint): boolean =>
  typeof offset === 'string' || offset >= least;

const isAtLeast = (offset: bigint | string, least: bigint): boolean =>
  typeof offset === 'bigint' && offset >= least;

/** Creates the usual topic of the cases: 23 records, of which the first 20 are only in the remote tier. */
export async function createMostlyRemote(
  context: CaseContext,
  options: TieredOptions = {},
): Promise<TieredTopic> {
  const topic = await TieredTopic.create(context, options);
  await topic.write(23);
  await topic.untilRemote(20n);
  return topic;
}

/**
 * Waits until the broker has had the time to copy and delete segments of the existing topics: it has done so
 * twice for a new one.
 */
export async function afterTiering(context: CaseContext, options: TopicOptions = {}): Promise<void> {
  const sentinel = await TieredTopic.create(context, {
    ...options,
    suffix: `sentinel-${context.random(1_000_000_000)}`,
  });
  await sentinel.write(11);
  await sentinel.untilRemote(10n);
  await sentinel.write(10);
  await sentinel.untilRemote(20n);
}
