/**
 * Produce, Fetch and ListOffsets each say where a partition ends. If they disagree, either one field or the
 * log itself is wrong. This file finds out which, for a partition that the case has created.
 *
 * Shape   the end lies between the number of records that were acknowledged and the number that were sent. A
 *         field outside these bounds is wrong if another one is within them, and no other is outside on the
 *         same side: if two agree, the log itself is wrong. If it ends inside a batch, it counts offsets
 *         wrongly; otherwise the checks of records report a loss. For example, after 10 acknowledged records,
 *         a high watermark of 9 is a wrong field if ListOffsets returns 10, and shows a wrong log if
 *         ListOffsets returns 9 too.
 */
import type { Value } from '../../wire/tree.ts';
import type { BatchHeader } from './batch-headers.ts';
import type { LogContradiction } from './contradictions.ts';
import { type WrongResponse, wrongLog } from './wrong-response.ts';

export interface Bounds {
  readonly least: number;
  readonly most: number;
}

/** What a response says about the end. */
interface Claim extends Bounds {
  readonly field: string;
  readonly value: number;
  /** Absent for a value that only confirms or contradicts others. */
  readonly wrong?: Omit<WrongResponse, 'field' | 'actual' | 'expected'> | undefined;
}

const mostClaims = 50;

export class LogEnd implements Bounds {
  /** The lower bound of the end: the number of records that are acknowledged and visible. */
  least = 0;
  /** The upper bound of the end: the offsets that all sent batches and possible markers can take. */
  most = 0;
  /** The node that has acknowledged the records. Other replicas may lag. */
  leader: number | undefined;
  /** By producer id, the base offsets of its transactional batches. */
  readonly transactional = new Map<Value | undefined, Set<Value | undefined>>();
  /** By producer id, when its open transaction began. */
  readonly #open = new Map<Value | undefined, number>();
  /** How often each idempotent batch was sent. */
  readonly #sent = new Map<string | undefined, number>();
  readonly #acknowledged = new Set<string>();
  /** The claims that were out of their bounds. */
  readonly #outside: Claim[] = [];
  /** The offsets of the first acknowledged batches with several records. */
  readonly #batches: Bounds[] = [];
  /** By field, the bounds against which it was last found right. */
  readonly #within = new Map<string, Bounds>();
  /** The fields that have been below the lower bound, and those that have been above the upper one. */
  readonly #sides = { low: new Set<string>(), high: new Set<string>() };

  /**
   * Raises the upper bound for batches that are being sent, and returns the number of offsets that they may
   * take. Unless `isWhole` is set, both become infinite.
   */
  sending(headers: readonly BatchHeader[], isWhole: boolean): number {
    const spans = headers.map(({ span, recordCount }) => Math.max(span, recordCount, 0));
    const count = isWhole ? spans.reduce((sum, each) => sum + each, 0) : Number.POSITIVE_INFINITY;
    this.most += count;
    for (const { identity } of headers)
      if (identity) this.#sent.set(identity, (this.#sent.get(identity) ?? 0) + 1);
    return count;
  }

  get hasTransactions(): boolean {
    return this.transactional.size > 0;
  }

  /** Notes that the producer has an open transaction in this partition. */
  beginning(producerId: Value | undefined, atMs = 0): void {
    this.transactional.getOrInsert(producerId, new Set());
    this.#open.getOrInsert(producerId, atMs);
  }

  /**
   * Closes the open transactions that `mayEnd` accepts, and raises the upper bound by one marker for each.
   */
  ending(mayEnd: (producerId: Value | undefined, beganMs: number) => boolean): void {
    for (const [producerId, beganMs] of this.#open)
      if (mayEnd(producerId, beganMs) && this.#open.delete(producerId)) this.most++;
  }

  /**
   * Raises the lower bound for an acknowledged batch that consumers can see. Returns false for a batch that
   * was sent several times, because any of these requests may have stored it.
   */
  acknowledged({ identity, span, recordCount }: BatchHeader, isVisible: boolean): boolean {
    if (identity !== undefined && this.#acknowledged.has(identity)) return false;
    if (identity !== undefined) this.#acknowledged.add(identity);
    if (isVisible && span === recordCount) this.least += Math.max(0, span);
    return (this.#sent.get(identity) ?? 1) === 1;
  }

  /** Remembers the offsets of a batch with several records that was acknowledged at the right offset. */
  placed(baseOffset: number, { span, recordCount }: BatchHeader): void {
    if (span > 1 && span === recordCount && this.#batches.length < mostClaims)
      this.#batches.push({ least: baseOffset, most: baseOffset + span - 1 });
  }

  /**
   * Records what one field of a response says about the end, and returns whether that is within its bounds.
   */
  claim(claim: Claim): boolean {
    const { field, value, least, most, wrong } = claim;
    const isWithin = least <= value && value <= most;
    if (isWithin)
      this.#within.set(field, { least: Math.max(least, this.#within.get(field)?.least ?? 0), most });
    else this.#sides[value < least ? 'low' : 'high'].add(field);
    if (!isWithin && wrong && this.#outside.length < mostClaims) this.#outside.push(claim);
    return isWithin;
  }

  /**
   * The first response that puts the end inside a batch, or else the fields that alone disagree about the
   * end.
   */
  get wrongResponses(): WrongResponse[] {
    const [inside] = this.#endsInsideBatches;
    return inside ? [inside] : this.#loneFields;
  }

  /**
   * Says whether batches overlap or leave a gap. It takes a wrong base offset in Produce, and another field
   * that errs on the same side.
   */
  get contradiction(): LogContradiction | undefined {
    const logIsWrong = (side: ReadonlySet<string>): boolean => side.has('baseOffset') && side.size > 1;
    if (logIsWrong(this.#sides.low) || this.#endsInsideBatches.length > 0) return 'overlap';
    // The number of transaction markers is not known exactly.
    return logIsWrong(this.#sides.high) && !this.hasTransactions ? 'gap' : undefined;
  }

  /**
   * The responses that put the end inside an acknowledged batch, if base offsets show that the log is wrong.
   */
  get #endsInsideBatches(): WrongResponse[] {
    // The high watermark and the latest offset can both be wrong while the log is right.
    const { low } = this.#sides;
    const logIsWrong =
      low.has('baseOffset') && (low.size > 1 || this.#loneFields.every((each) => each.needsFailure));

    return this.#outside.flatMap(({ field, value, least, wrong }) => {
      const batch = this.#batches.find((each) => each.least < value && value <= each.most);
      if (!batch || value >= least || !logIsWrong) return [];
      const expected = `at least ${batch.most + 1}, because a batch was acknowledged at the offsets ${batch.least} to ${batch.most}`;
      const { exchange, partition } = wrong!;
      return [
        {
          ...wrongLog,
          exchange,
          partition: partition!,
          rule: 'PRD-007.1',
          field,
          actual: BigInt(value),
          expected,
        },
      ];
    });
  }

  /** The responses with a field that is out of bounds while no other field errs on the same side. */
  get #loneFields(): WrongResponse[] {
    return this.#outside.flatMap(({ field, value, least, most, wrong }) => {
      const isLow = value < least;
      const isConfirmed = [...this.#within].some(
        ([other, bounds]) => other !== field && (isLow ? bounds.least >= least : bounds.most >= most),
      );
      // Earlier acknowledgements contradict a low base offset, but only another field could show that the log
      // is right.
      const mayMislead = isConfirmed || (isLow && field === 'baseOffset');
      if (!mayMislead || this.#sides[isLow ? 'low' : 'high'].size > 1) return [];

      const bound = least === most ? `${least}` : isLow ? `at least ${least}` : `at most ${most}`;
      return [
        {
          ...wrong!,
          ...(!isConfirmed && { needsFailure: true }),
          field,
          actual: BigInt(value),
          expected: `${bound}, as other responses show`,
        },
      ];
    });
  }
}
