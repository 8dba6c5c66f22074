/**
 * The format of a deliberate bug, which replaces a text in the source of the reference broker to show that
 * some case fails on it. `spec/schemas/mutants.schema.json` describes the same for the files.
 */
import type { VariantName } from '../../../spec/model-checker/replication/variants.ts';

/** The text `from`, which occurs exactly once in `file`, becomes `to`. */
export interface Replacement {
  /** The path in the clone, such as `reference/storage/log/segment.ts`. */
  readonly file: string;
  readonly from: string;
  readonly to: string;
}

export interface SourceChange extends Replacement {
  /** Further changes of the same bug. */
  readonly also?: readonly Replacement[];
}

/** Why the entries of a file were written. Only those for a `requirement` decide which cases can meet it. */
export const origins = ['requirement', 'safety', 'public-fix', 'known', 'held-out', 'planted'] as const;
export type Origin = (typeof origins)[number];

/**
 * The clusters on which the cases are run in search of one that fails on a bug, in the order in which they
 * are tried. The last is the cluster of the example, if it also claims the profile `apache`.
 */
export const clusters = ['equalNodes', 'exampleCluster', 'apacheProfile'] as const;
export type Cluster = (typeof clusters)[number];

/** An entry of any origin. */
export interface Bug extends SourceChange {
  /** The id, which is never reused. */
  readonly id: string;
  readonly symptom?: string;
  /** Why the entry is written in this way. */
  readonly note?: string;
  readonly mechanism?: string;
  /** The public fix after which it was written. */
  readonly fix?: string;
  /** The release that runs the changed code, such as `3.9`; by default the newest. */
  readonly release?: string;
  /** `zk`: the changed code runs only in ZooKeeper mode. `combined`: every broker is a controller too. */
  readonly mode?: 'zk' | 'combined';
  /** The requirement that it violates. */
  readonly requirement?: string;
  /** The clause of that requirement, from 1: one of its sentences that have its level, such as MUST. */
  readonly clause?: number;
  /** For the origin `safety`: the section of `spec/text` that has the rule, such as `13-index.md#entries`. */
  readonly step?: string;
  /** The case that must fail on it, or, if no case can, a file of `spec/vectors` or of unit tests. */
  readonly killedBy?: string;
  /** The only part of that case that runs, such as `held=Fetch-response`. */
  readonly axis?: string;
  /** Another case that must fail: for brokers that cannot run the first, or a short one for `npm start`. */
  readonly secondCase?: string;
  /** Why many other cases fail too, if they do. */
  readonly fundamental?: string;
  /**
   * The case that a search has found, or `null` if none failed. A cluster that is missing was not searched.
   */
  readonly foundBy?: Partial<Record<Cluster, string | null>>;
  /** Why no client can tell a broker with this bug from a correct one. */
  readonly invisible?: string;
  /** What a case would need to find this bug, which a client can see. */
  readonly gap?: string;
  readonly simulation?: Simulation;
  /**
   * The replication rules with the same mistake. Their counterexample must lose a record in the reference
   * too.
   */
  readonly model?: VariantName;
}

/** How the simulator finds a bug. */
export interface Simulation {
  /** The kinds of faults that show it soonest. */
  readonly kinds: readonly string[];
  /** So many seeds find it, whichever they are. */
  readonly within: number;
  /** A seed that finds it at once, for `npm run test:long`. */
  readonly seed?: number;
  /**
   * Seeds without this client are skipped, but count. If none is named, the clients of groups are left out,
   * which saves half of the time.
   */
  readonly client?: string;
  readonly mode?: 'zk' | 'quorum';
  readonly isTiered?: boolean;
}

/** An entry of the origin `requirement`. Its id is that of the requirement with a letter: `PRD-002-a`. */
export interface Mutant extends Bug {
  readonly requirement: string;
  readonly killedBy: string;
}
