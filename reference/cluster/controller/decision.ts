/**
 * The outcome of a request to the controller: its result, and the records that must be committed before the
 * response.
 */
import type { Now } from '../../core/base/actor.ts';
import type { MetadataRecord } from '../metadata/records.ts';
import type { ClusterView } from './cluster-view.ts';

export interface Decision<Result> {
  readonly result: Result;
  readonly records: readonly MetadataRecord[];
}

/**
 * Decides on a view that includes the records of all earlier decisions. `nextOffset` is the offset of its
 * first record.
 */
export type Decide<Result> = (view: ClusterView, now: Now, nextOffset: number) => Decision<Result>;
