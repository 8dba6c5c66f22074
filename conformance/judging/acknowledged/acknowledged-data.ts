/**
 * Derives from the journal of a test what the cluster must still have: the topics, records and committed
 * offsets that it has acknowledged, without those that a correct cluster may have lost. It also lists the
 * responses that have already contradicted this data. `check-data.ts` reads it back.
 *
 * The *journal* is the record of the test's requests, responses and faults. A *scope* is one partition, group
 * or transactional id in it.
 */

import type { Observation } from '../../driver/checks/expectations.ts';
import type { Session } from '../../driver/subject/session.ts';
import { answerChecks } from './answers.ts';
import {
  type Conditions,
  mayLoseCommit,
  mayLoseCommits,
  mayLoseRecords,
  mayRepeatRecords,
  whyAnythingMayBeLost,
} from './permitted-losses.ts';
import type { CommittedOffset } from './state/committed-offset.ts';
import type { CoordinatedScope } from './state/coordinated-scope.ts';
import type { Sign } from './state/disturbances.ts';
import type { Contradiction } from './state/events.ts';
import type { Journal } from './state/journal.ts';
import { PartitionScope } from './state/partition-scope.ts';
import type { Scope } from './state/scope.ts';
import type { TopicState } from './state/topic-state.ts';

export interface Violation extends Contradiction {
  readonly scope: Scope;
  /** An election that the runner has not asked for is a fault too. */
  readonly isAfterFault: boolean;
  readonly isLoss: boolean;
}

export interface AcknowledgedData {
  readonly topics: readonly TopicState[];
  readonly partitions: readonly PartitionScope[];
  readonly groups: readonly {
    readonly group: CoordinatedScope;
    readonly offsets: readonly CommittedOffset[];
  }[];
  readonly violations: readonly Violation[];
  /**
   * In rounds of faults: returns the checks of what leaders and coordinators have answered between the
   * faults.
   */
  readonly answers?: () => Observation[];
  /**
   * In rounds of faults: whether a wipe or a power loss may have taken a commit, which is therefore not
   * required.
   */
  readonly hasExcusedCommits?: () => boolean;
  /** Why nothing is required, although the case has topics. */
  readonly whyOff?: string;
}

/** What a case demands of the cluster. */
export interface Demands {
  readonly isJudged: (topic: string) => boolean;
  /** The reason for which the case says that it may lose its data. */
  readonly statedLoss?: string | undefined;
  /** The case runs rounds of faults. Its clients only send, and a node loses only data that others have. */
  readonly runsRounds?: boolean;
}

type Cluster = Pick<Session, 'nodes' | 'config' | 'design'>;

/**
 * Derives from the journal the topics, partitions and committed offsets that the cluster must still have, and
 * the violations seen so far. Data that the faults or settings of the case may have removed is left out.
 */
export function acknowledgedData(
  journal: Journal,
  cluster: Cluster,
  { isJudged, statedLoss, runsRounds }: Demands,
): AcknowledgedData {
  const scopes = journal.scopes();
  const conditions = conditionsOf(journal, cluster);
  const own = [...scopes.topics.states.values()].filter(({ name }) => isJudged(name));
  const all = own.flatMap(({ name }) => scopes.topics.partitionsOf(name));

  const whyOff = statedLoss ?? whyAnythingMayBeLost(conditions, all);
  const hasTopics = own.some(({ acknowledged }) => acknowledged !== undefined);
  if (whyOff !== undefined)
    return { topics: [], partitions: [], groups: [], violations: [], ...(hasTopics && { whyOff }) };

  const partitions = all.filter((each) => !mayLoseRecords(conditions, each));
  const keepsAllCommits = !mayLoseCommits(conditions);
  const groups =
    keepsAllCommits || runsRounds ? scopes.coordinated.filter((each) => each.mustKeepOffsets) : [];
  const topics = own.filter(({ acknowledged }) => acknowledged !== undefined);
  // The deletion of a topic removes its committed offsets.
  const isKept = ({ topic, partition, offset = -1 }: CommittedOffset): boolean =>
    offset >= 0 &&
    topics.some(
      (each) => each.name === topic && !each.wasDeleted && partition < (each.acknowledged?.count ?? 0),
    );
  // The state of transactions has other replicas than the committed offsets.
  const survives = ({ holders }: CoordinatedScope, { isTransactional, sentMs }: CommittedOffset): boolean =>
    keepsAllCommits ||
    (!isTransactional && !mayLoseCommit(conditions, [holders, scopes.offsetsHolders], sentMs));

  const moves = scopes.disturbances
    .find(conditions.brokers, conditions.calls)
    .filter(({ kind }) => kind === 'move');
  const judged = new Set<Scope>([...partitions, ...(keepsAllCommits ? groups : [])]);

  return {
    topics,
    partitions,
    groups: groups
      .map((group) => ({
        group,
        offsets: group.offsets.filter((each) => isKept(each) && survives(group, each)),
      }))
      .filter(({ offsets }) => offsets.length > 0),
    violations: [...all, ...groups]
      .flatMap((scope) => violationsIn(scope, conditions, moves))
      // A scope that may lose its data still must not lose its topic, or return a wrong committed offset.
      .filter(
        ({ scope, violates }) => judged.has(scope) || ['topic', 'disputed', 'commit'].includes(violates!),
      )
      .filter(({ violates }) => violates !== 'repeated' || !mayRepeatRecords(conditions)),
    ...(runsRounds && {
      answers: () => answerChecks([...all, ...scopes.coordinated], scopes, conditions),
      hasExcusedCommits: () =>
        groups.some((group) => group.offsets.some((each) => isKept(each) && !survives(group, each))),
    }),
  };
}

/** Collects the faults, settings and unusual requests of the case that may permit a loss. */
export const conditionsOf = (journal: Journal, { nodes, config = {}, design }: Cluster): Conditions => ({
  calls: journal.calls,
  brokers: nodes.map(({ id }) => id),
  settings: Object.keys(config),
  hasFakeNode: journal.scopes().hasFakeNode || journal.hasChangedZooKeeper,
  hasSentRawBytes: journal.hasSentRawBytes,
  syncsEveryWrite: design?.syncsEveryWrite,
  elapsedMs: journal.nowMs(),
});

/**
 * Returns the violations of a scope, each marked with whether it follows a fault and whether it is a loss.
 */
function violationsIn(scope: Scope, { calls }: Conditions, moves: readonly Sign[]): Violation[] {
  return scope.violations.map((violation) => {
    const { event, violates, isLoss = false } = violation;
    const isAfterFault =
      event.atMs > (calls[0]?.atMs ?? Infinity) ||
      moves.some((move) => move.scope === scope && event.atMs > move.sinceMs(event.node));
    const isLostState =
      violates === 'topic' || (isAfterFault && (violates === 'commit' || violates === 'disputed'));
    const isOverwritten =
      violates === 'replaced' && scope instanceof PartitionScope && scope.log.hasOverwritten;
    return { ...violation, scope, isAfterFault, isLoss: isLoss || isLostState || isOverwritten };
  });
}
