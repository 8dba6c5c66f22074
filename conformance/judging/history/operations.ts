/**
 * Defines a history: what the clients of a broker did and saw, in the order in which the operations ended.
 * Each client is a *process*, and does one operation at a time. Within a partition every value is sent once,
 * and topics are not compacted.
 *
 * Source  spec/schemas/history.schema.json
 * Units   offsets count records; ends are exclusive.
 */
interface Place {
  readonly topic: string;
  readonly partition: number;
}

/** A write. Its result is `unknown` without a response, or after an error that leaves the outcome open. */
export interface Send extends Place {
  readonly op: 'send';
  readonly process: string;
  readonly values: readonly string[];
  readonly result: 'ok' | 'failed' | 'unknown';
  /** The offset of the first value. The others follow it. */
  readonly offset?: number;
  readonly acks?: 'all' | 'leader' | 'none';
  readonly idempotent?: boolean;
  readonly transaction?: string;
}

export interface Poll extends Place {
  readonly op: 'poll';
  readonly process: string;
  readonly records: readonly (readonly [offset: number, value: string])[];
  readonly isolation?: 'read_committed' | 'read_uncommitted';
  /** All faults are over, and the process has read to the end. */
  readonly final?: boolean;
  readonly transaction?: string;
  readonly leaderEpoch?: number;
  readonly logStartOffset?: number;
  readonly lastStableOffset?: number;
  readonly highWatermark?: number;
}

/** The process reads on from another position; without an offset it is not known from where. */
export interface Seek extends Place {
  readonly op: 'seek';
  readonly process: string;
  readonly offset?: number;
}

export interface End {
  readonly op: 'end';
  readonly transaction: string;
  readonly result: 'committed' | 'aborted' | 'unknown';
}

/** Records below the offset may be gone from now on, or earlier. */
export interface Delete extends Place {
  readonly op: 'delete';
  readonly before: number;
}

/** The process has the partition in this generation of the group. */
export interface Own extends Place {
  readonly op: 'own';
  readonly process: string;
  readonly group: string;
  readonly generation: number;
}

export interface Commit extends Place {
  readonly op: 'commit';
  readonly process: string;
  readonly group: string;
  readonly offset: number;
  readonly result: 'ok' | 'failed' | 'unknown';
}

/** The group has committed this offset, as the broker says. */
export interface Committed extends Place {
  readonly op: 'committed';
  readonly process: string;
  readonly group: string;
  readonly offset: number;
}

export type Operation = Send | Poll | Seek | End | Delete | Own | Commit | Committed;

export const placeOf = ({ topic, partition }: Place): string => `${topic}-${partition}`;

/**
 * Whether it was acknowledged with acks=all. A new leader may truncate other records, and reuse their
 * offsets.
 */
export const isDurable = ({ result, acks = 'all' }: Send): boolean => result === 'ok' && acks === 'all';

/** Every transactional producer is idempotent. */
export const isIdempotent = ({ idempotent, transaction }: Send): boolean =>
  idempotent ?? transaction !== undefined;
