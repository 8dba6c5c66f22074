/**
 * A request from one node of a cluster to another, with its response. Times are milliseconds since the start
 * of the recording.
 */
import type { Tree } from '../../wire/tree.ts';

export interface Exchange {
  readonly from: number;
  readonly to: number;
  readonly atMs: number;
  readonly api: string;
  readonly version: number;
  readonly request: Tree;
  response?: Tree;
  answeredAtMs?: number;
}
