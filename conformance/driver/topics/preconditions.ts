/**
 * A subject may not set up what a case asks for: it ignores an assignment, or uses larger segments. This file
 * records that, so that the case can start again in a way that fits, and later cases know it from the start.
 *
 * Shape   a case sees what was learnt before it began, and what it learns itself, but not what concurrent
 *         cases learn. Otherwise it could not be replayed on its recorded responses.
 */

import { untestable } from '../endings.ts';
import type { UnservedVersions } from '../subject/ranges.ts';

/**
 * What cases have found out about a cluster. A control topic is one that is created only to find that out.
 */
export interface Learnt {
  /** Metadata creates the topics that it names, even if the request forbids that (META-006). */
  createsNamedTopics?: true;
  /** It accepts manual assignments and does not follow them. */
  ignoresAssignments?: true;
  /** A setting of a control topic has taken effect (CFG-054). */
  heedsSettings?: true;
  /** It accepts segments below 1 MiB and uses larger ones. */
  hasLargeSegments?: true;
  /** It advertises versions with topic ids, and Metadata returns the zero id. */
  lacksTopicIds?: true;
  /** It admits a new member of a group without MEMBER_ID_REQUIRED. */
  admitsAtOnce?: true;
  /**
   * The advertised versions that get no readable response. Only runner/execution/version-probe.ts reads them.
   */
  unserved?: UnservedVersions;
  /** Whether compaction, and whether retention, has removed records from a control topic. */
  compaction?: boolean;
  retention?: boolean;
}

/**
 * A topic that the cluster has placed itself, and the order of the brokers in which they have the roles that
 * the case expects.
 */
export interface Roles {
  readonly topic: string;
  readonly nodes: readonly number[];
  /** The settings that the subject has accepted for the topic. */
  readonly accepted: Readonly<Record<string, string>>;
}

export interface UnmetSetting {
  readonly name: string;
  /** Whether the broker refused the setting. If not, it accepted it, but the topic has another value. */
  readonly isRefused: boolean;
}

export class Preconditions {
  readonly learnt: Readonly<Learnt>;
  readonly unmetSettings: UnmetSetting[] = [];
  /** The settings that the case has given a topic, and can do without. */
  readonly optionalSettings = new Set<string>();
  /** Set if the case should start again: with these roles, or else with new topics. */
  again: { readonly roles?: Roles | undefined } | undefined;
  readonly #ofCluster: Learnt;

  constructor(clusterFacts: Learnt = {}, known = clusterFacts) {
    this.#ofCluster = clusterFacts;
    this.learnt = { ...known };
  }

  /** Records facts about the cluster, for this case and for later ones. */
  learn(facts: Learnt): void {
    Object.assign(this.learnt, facts);
    Object.assign(this.#ofCluster, facts);
  }

  /**
   * Records that the subject ignores small segment sizes, and starts the case again. With large segments,
   * most cases miss the bugs at the border of two segments.
   */
  useLargeSegments(): never {
    this.learn({ hasLargeSegments: true });
    return this.startAgain(
      'the subject accepts small segments and uses larger ones; state limits.minSegmentBytes in the subject file',
    );
  }

  /** Ends this run of the case. If the runner cannot start it again, it is untestable for this reason. */
  startAgain(reason: string, roles?: Roles): never {
    this.again = { roles };
    return untestable('declined', reason);
  }
}
