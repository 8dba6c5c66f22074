/**
 * States the facts that help to find the bug behind a failure, such as "Node 2 became the leader from outside
 * the last known ISR". Each fact has a sentence that says only what was observed, and a name by which
 * `reports/suggestions/rules.ts` suggests a mechanism. A fact that does not hold is absent.
 *
 * A *scope* is the partition or group of the failure, and a *view* the leader, epoch and ISR that one node
 * has described. `wrong` is a response (`event`) that contradicts an earlier one (`earlier`).
 */
import type { Contradiction, TimelineEvent } from '../acknowledged/state/events.ts';
import type { View } from '../acknowledged/state/partition-roles.ts';
import { PartitionScope } from '../acknowledged/state/partition-scope.ts';
import type { Scope } from '../acknowledged/state/scope.ts';
import type { Scopes } from '../acknowledged/state/scopes.ts';
import { earlyJoin } from './early-join.ts';
import { lostElection } from './lost-election.ts';
import type { NodeStates } from './node-states.ts';
import { replicaHistory } from './replica-history.ts';
import { deletionFacts, endBelowStart, producerEpochFacts, retryFacts } from './special-facts.ts';

/** In the order in which they are printed. */
export const factNames = [
  'exited',
  'lostTopic',
  'lostElection',
  'acknowledgedAlone',
  'retried',
  'acknowledgedRetry',
  'onlyRetry',
  'newProducerEpoch',
  'acknowledgedWhenReplaced',
  'epochWentBack',
  'replacedLeaderLeads',
  'leaderOutsideIsr',
  'leaderLostDisk',
  'leaderMissedRecord',
  'missedRecord',
  'servesUnreplicated',
  'servesAlone',
  'endBelowStart',
  'lostInRestart',
  'lostAtSuccessor',
  'skippedAtStart',
  'joinedEarly',
  'notMember',
  'lostLeaderStays',
  'leaderless',
  'notRejoined',
  'hadUnreplicated',
  'restarted',
  'wasReplaced',
  'tookOver',
  'onlyReplicaRestarted',
  'onlyCompactedIsWrong',
  'compacted',
  'recreated',
  'hadProducer',
  'recordsDeleted',
  'sameTest',
  'controller',
  'controllerLost',
  'controllerReturned',
  'lastFault',
] as const;
export type FactName = (typeof factNames)[number];

/** The sentence of each fact that holds. */
export type Facts = Readonly<Partial<Record<FactName, string>>>;

type PossibleFacts = Partial<Record<FactName, string | false | undefined>>;

export interface Recorded {
  readonly brokers: readonly number[];
  readonly controllers: Scopes['controllers'];
  readonly scopes: Scopes;
  readonly nodes: NodeStates;
  nameOf(node: TimelineEvent['node']): string;
}

/** Returns the facts at the time of the wrong response, or else of the checked one, or else at the end. */
export function factsOf(
  scope: Scope | undefined,
  wrong: Contradiction | undefined,
  checked: TimelineEvent | undefined,
  recorded: Recorded,
): Facts {
  const { nodes } = recorded;
  // A process closes its connections before its exit is seen.
  const last = checked && (nodes.nextExit(checked.node, checked.atMs) ?? checked);
  const atMs = wrong?.event.atMs ?? last?.atMs ?? Number.MAX_VALUE;
  const facts = clusterFacts(atMs, wrong, recorded);
  if (!wrong) Object.assign(facts, membershipFacts(atMs, recorded), formerControllerFacts(atMs, recorded));

  // A topic that is lost after a fault is reported even for another topic's failure, because that fault may
  // have taken the leaders and the ISRs of all topics.
  const lostTopic =
    (scope && lostTopicIn(scope)) ??
    recorded.scopes.all.map(lostTopicIn).find((lost) => lost && nodes.nextFaultMs(lost.earlier.atMs) <= atMs);
  if (lostTopic)
    facts.lostTopic = `Node ${lostTopic.event.node} lacks a topic or partition that was acknowledged.`;

  if (scope instanceof PartitionScope && !lostTopicIn(scope)) {
    const response = wrong?.event ?? checked;
    const write = wrong?.earlier ?? checked;
    Object.assign(facts, partitionFacts(scope, atMs, recorded), deletionFacts(scope, atMs, write));
    if (write) Object.assign(facts, retryFacts(scope, write, nodes));
    if (wrong?.replacement && !facts.lastFault) Object.assign(facts, producerEpochFacts(scope, wrong));
    if (response && response.kind !== 'role') Object.assign(facts, replicaHistory(scope, response, nodes));
    if (checked?.kind === 'read') Object.assign(facts, readFacts(scope, checked, nodes));
    if (wrong) facts.endBelowStart = endBelowStart(scope, wrong);
    facts.joinedEarly = earlyJoin(scope, atMs, nodes);
    if (!wrong) Object.assign(facts, stallFacts(scope, atMs, nodes));
    else if (isOfLostRecord(wrong))
      Object.assign(facts, recordFacts(scope, wrong, nodes), electionFacts(scope, wrong, nodes), {
        // The facts of the election say more about the new leader.
        tookOver: false,
      });
  }
  return Object.fromEntries(Object.entries(facts).filter(([, sentence]) => sentence));
}

const lostTopicIn = ({ violations }: Scope): Contradiction | undefined =>
  violations.find(({ violates }) => violates === 'topic' || violates === 'disputed');

const isOfLostRecord = ({ violates, isAbsence, isCopy, replacement }: Contradiction): boolean =>
  !isCopy && (violates === 'missing' || isAbsence === true || replacement !== undefined);

const listText = (nodes: readonly number[]): string => `[${nodes.join(', ')}]`;

/**
 * States the controller, the last fault, a forgotten election and an exit.
 * Only an earlier exit can explain a wrong response.
 */
function clusterFacts(
  atMs: number,
  wrong: Contradiction | undefined,
  { scopes, nodes, nameOf, controllers }: Recorded,
): PossibleFacts {
  const exit = nodes.lastingExit(wrong ? atMs : Number.MAX_VALUE) ?? nodes.lastingExit(atMs);
  const fault = nodes.lastFault(atMs);
  const controller = controllers.findLast((each) => each.atMs <= atMs);
  const former = controllers.findLast((each) => each.atMs <= (wrong?.earlier.atMs ?? atMs));
  // Nobody may have asked for the metadata between the fault and the failure.
  const untilMs = nodes.nextFaultMs(atMs);
  return {
    lostElection: scopes.all
      .filter((each) => each instanceof PartitionScope)
      .map((partition) => lostElection(partition, untilMs))
      .find(Boolean),
    exited: exit && `The process of ${nameOf(exit.node)} has exited by itself: it ${exit.text}.`,
    controller: controller && `The last known controller is node ${controller.node}.`,
    controllerLost:
      former &&
      nodes.wasAway(former.node, former.atMs, atMs) &&
      `Node ${former.node} was lost or cut off after it had become the controller.`,
    lastFault: fault && `Last fault: ${nameOf(fault.node)} ${fault.text}.`,
  };
}

/**
 * States that a controller was replaced while it was paused or cut off, and runs on in the same process. It
 * may not know of its successor, and still name itself in Metadata.
 */
function formerControllerFacts(atMs: number, { controllers, nodes }: Recorded): PossibleFacts {
  const seen = controllers.filter((each) => each.atMs <= atMs);
  const at = seen.findLastIndex((former, index) => {
    const next = seen[index + 1];
    return next && next.node !== former.node && nodes.wasAway(former.node, former.atMs, next.atMs);
  });
  if (at < 0) return {};

  const { node, atMs: sinceMs } = seen[at]!;
  return {
    controllerReturned:
      !nodes.isAway(node, atMs) &&
      !nodes.wasStopped(node, sinceMs, atMs) &&
      `Node ${node} was the controller when it was paused or cut off, and has returned without a restart. Node ${seen[at + 1]!.node} has replaced it.`,
  };
}

/** States that a running broker is missing from Metadata long after the last fault or repair. */
function membershipFacts(atMs: number, { scopes, nodes, brokers }: Recorded): PossibleFacts {
  const changedMs = nodes.lastChangeMs(atMs);
  const listing = scopes.listings.findLast((each) => each.atMs <= atMs);
  if (!listing || Math.min(atMs, scopes.listedMs) < changedMs + longestRegistrationMs) return {};

  const absent = brokers.find((node) => !listing.brokers.includes(node) && !nodes.isLost(node, atMs));
  return {
    notMember: absent !== undefined && `Node ${absent} runs, but Metadata does not list it as a broker.`,
  };
}

/** A node that has just returned may need so long to register. */
const longestRegistrationMs = 10_000;

/** States a restart of the only replica, and whether the partition is compacted. */
function partitionFacts(
  scope: PartitionScope,
  atMs: number,
  { scopes: { all }, nodes }: Recorded,
): PossibleFacts {
  const view = scope.roles.viewAt(atMs);
  const isCompacted = scope.topic.removals.byCompaction;
  const plain = all.filter(
    (each) =>
      each instanceof PartitionScope &&
      !each.topic.removals.byCompaction &&
      (each.lastRead?.atMs ?? 0) > atMs,
  );
  const isAlone = plain.length > 0 && plain.every(({ violations }) => violations.length === 0);
  return {
    onlyReplicaRestarted:
      view &&
      scope.replicas?.length === 1 &&
      nodes.wasStopped(view.leader, scope.roles.views[0]!.atMs, atMs) &&
      'The only replica has been stopped before.',
    onlyCompactedIsWrong:
      isCompacted && isAlone && 'The topic is compacted, and no uncompacted topic has wrong records.',
    compacted: isCompacted && !isAlone && 'The topic is compacted.',
  };
}

/**
 * States whether the checked read came from a leader that was cut off, and had writes that only it can have.
 */
function readFacts(
  { roles, replicas = [] }: PartitionScope,
  { node, atMs }: TimelineEvent,
  nodes: NodeStates,
): PossibleFacts {
  const sinceMs = nodes.lastChangeMs(atMs);
  const hasWrites = roles.unconfirmedWritesTo(node).some(({ sentMs }) => sinceMs < sentMs && sentMs < atMs);
  return {
    servesAlone:
      replicas.length > 1 &&
      hasWrites &&
      nodes.isAway(node, atMs) &&
      `Node ${node} served this read while it was cut off and had unreplicated writes.`,
  };
}

/** States what a partition lacks: a running leader, or a running replica in its ISR. */
export function stallFacts(
  { roles, replicas = [] }: PartitionScope,
  atMs: number,
  nodes: NodeStates,
): PossibleFacts {
  const view = roles.viewAt(atMs);
  // An older description says nothing about the state after the last fault or repair.
  if (!view || roles.describedMs < nodes.lastChangeMs(atMs)) return {};

  const { leader, isr } = view;
  const runs = (node: number): boolean => !nodes.isLost(node, atMs);
  if (leader < 0) {
    const candidate = isr.find(runs);
    return {
      leaderless:
        candidate !== undefined &&
        `The partition has no leader, although node ${candidate} runs and is in sync.`,
    };
  }
  if (!runs(leader)) return { lostLeaderStays: `Node ${leader} is lost, and is still named as the leader.` };

  const absent = replicas.find(
    (node) => runs(node) && !isr.includes(node) && !nodes.areApart(leader, node, atMs),
  );
  if (absent === undefined) return {};

  // It has dropped all older writes if it was in sync as a follower after them.
  const followedMs =
    roles.views.findLast(
      (each) =>
        each.atMs <= atMs && each.askedNode !== absent && each.leader !== absent && each.isr.includes(absent),
    )?.atMs ?? 0;
  const hadWrites = roles
    .unconfirmedWritesTo(absent)
    .some(
      ({ sentMs }) =>
        followedMs < sentMs && sentMs < nodes.lastChangeMs(atMs) && !nodes.isStopped(absent, sentMs),
    );
  return {
    notRejoined: `Node ${absent} runs, and does not get in sync.`,
    hadUnreplicated:
      hadWrites && 'It is a former leader, and got writes that were not acknowledged as replicated.',
  };
}

/** States how a record was acknowledged, and how the node that lacks it differs. */
function recordFacts(
  { roles, replicas = [] }: PartitionScope,
  wrong: Contradiction,
  nodes: NodeStates,
): PossibleFacts {
  const { earlier, event, offset, replacement = '', isSkipped } = wrong;
  const isAlone = ({ node, atMs }: TimelineEvent): boolean =>
    replicas.length > 1 &&
    replicas.every((other) => other === node || nodes.areApart(Number(node), other, atMs));
  const isSameNode = earlier.node === event.node;
  const hasOneLeader = roles.views.every(({ leader }) => leader < 0 || leader === event.node);

  // A leader may acknowledge alone once the controller has removed all others from the ISR.
  const isUnconfirmed = ({ node, atMs }: TimelineEvent): boolean =>
    roles.viewAt(atMs)?.isr.join() !== `${node}`;
  const lone = [earlier, ...(event.kind === 'write' ? [event] : [])].find(
    (each) => isAlone(each) && isUnconfirmed(each),
  );

  const isOwnWrite = roles
    .unconfirmedWritesTo(event.node)
    .some(({ values, sentMs: ms }) => ms < event.atMs && values.includes(replacement));
  return {
    acknowledgedAlone:
      lone &&
      `Node ${lone.node} ${lone.kind === 'write' ? 'acknowledged' : 'served'} offset ${offset} while it could reach no other replica.`,
    servesUnreplicated:
      !isSameNode &&
      event.kind === 'read' &&
      isOwnWrite &&
      `At offset ${offset} node ${event.node} serves a write that it got as a former leader, and did not acknowledge as replicated.`,
    lostInRestart:
      isSameNode &&
      hasOneLeader &&
      nodes.wasStopped(event.node, earlier.atMs, event.atMs) &&
      `Node ${event.node} had offset ${offset} before its restart, and no other node has led.`,
    skippedAtStart:
      isSkipped && wrong.isAtFetchOffset && `A Fetch of offset ${offset} began with a later record.`,
  };
}

/** States how the node that lacks a record has become the leader after another node had this record. */
function electionFacts(scope: PartitionScope, wrong: Contradiction, nodes: NodeStates): PossibleFacts {
  const { earlier, event, offset } = wrong;
  const { roles, replicas = [], mayElectUncleanly } = scope;
  const node = Number(event.node);
  const before = roles.viewAt(earlier.atMs);
  if (!before || replicas.length < 2 || mayElectUncleanly) return {};

  // A node may write before anybody asks for its role. A replaced leader may still name itself.
  const untilMs = event.kind === 'write' ? nodes.nextFaultMs(event.atMs) : event.atMs;
  const later = roles.views.filter(({ atMs }) => earlier.atMs < atMs && atMs <= untilMs);
  const isElection = ({ leader, epoch, askedNode }: View): boolean =>
    leader === node && (epoch > before.epoch || askedNode !== node);
  const elected =
    later.find((each) => isElection(each) && each.epoch > before.epoch) ?? later.findLast(isElection);

  const hasMissed = nodes.isAway(node, earlier.atMs);
  const hasRejoined = later.some(
    ({ leader, epoch, isr }) => leader !== node && epoch >= before.epoch && isr.includes(node),
  );
  const missedRecord =
    hasMissed &&
    !hasRejoined &&
    node !== earlier.node &&
    `Node ${node} was lost or cut off when offset ${offset} was written, and was not seen in sync since.`;

  if (!elected) {
    const isReplaced =
      event.kind === 'write' &&
      hasMissed &&
      before.epoch > 0 &&
      before.leader !== node &&
      roles.describedMs > event.atMs;
    return {
      missedRecord,
      acknowledgedWhenReplaced:
        isReplaced &&
        `Node ${node} acknowledged offset ${offset} after node ${before.leader} had replaced it.`,
    };
  }
  if (elected.epoch <= before.epoch) {
    const hasGoneBack = event.kind === 'write' && before.epoch > 0 && before.leader !== node;
    return {
      missedRecord,
      epochWentBack:
        hasGoneBack &&
        `Node ${node} leads in epoch ${elected.epoch}, after node ${before.leader} in epoch ${before.epoch}.`,
    };
  }
  return newLeaderFacts(scope, wrong, { before, elected }, nodes);
}

/**
 * States what had happened to a new leader between the view in which a record was written and its election.
 */
function newLeaderFacts(
  { roles }: PartitionScope,
  { earlier, event, offset }: Contradiction,
  { before, elected }: Record<'before' | 'elected', View>,
  nodes: NodeStates,
): PossibleFacts {
  const node = elected.leader;
  const hasMissed = nodes.isAway(node, earlier.atMs);
  const last =
    roles.views.findLast(
      ({ atMs, epoch, leader }) =>
        atMs < elected.atMs && epoch >= before.epoch && leader >= 0 && leader !== node,
    ) ?? before;
  // The node has had the record itself, and needed no other one to get it.
  const hadRecord = node === earlier.node;
  const isOutside = !last.isr.includes(node);
  const isReplacedLeader =
    roles.views.findLast(
      ({ atMs, epoch, leader }) => atMs < earlier.atMs && epoch < before.epoch && leader >= 0,
    )?.leader === node &&
    !nodes.wasStopped(node, earlier.atMs, elected.atMs) &&
    !nodes.wasAway(earlier.node, earlier.atMs, elected.atMs);
  const hasLostDisk = isOutside && nodes.hasLostData(node, earlier.atMs, elected.atMs);
  const isPlainFailover = !hadRecord && !isOutside && !nodes.wasAway(node, earlier.atMs, event.atMs);
  return {
    replacedLeaderLeads:
      isOutside &&
      !hadRecord &&
      isReplacedLeader &&
      `Node ${node} was replaced as the leader, and leads again without offset ${offset}, although its successor had no fault.`,
    leaderOutsideIsr:
      isOutside &&
      !hadRecord &&
      `Node ${node} became the leader from outside the last known ISR ${listText(last.isr)}.`,
    leaderLostDisk:
      hasLostDisk &&
      `Node ${node} became the leader after a wipe or a power loss, before it was seen in sync.`,
    leaderMissedRecord:
      hasMissed && !hadRecord && `Node ${node} was lost or cut off when offset ${offset} was written.`,
    lostAtSuccessor:
      isPlainFailover && `Node ${node} was in sync and had no fault, and leads without offset ${offset}.`,
  };
}
