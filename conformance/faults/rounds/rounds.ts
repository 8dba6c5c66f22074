/**
 * The rounds: many faults in quick succession on one cluster. `../run-situation.ts` examines a single fault
 * thoroughly instead, which finds other bugs.
 *
 * A node that has recovered wrongly does no harm while the others have the data. Its bug shows only when the
 * next fault makes the cluster depend on it, before it has had time to heal. So a round does not wait for a
 * full recovery. It leaves one node out, and brings back the node of the round before at the same moment.
 * The next round begins as soon as the cluster shows progress.
 *
 *                 round 1             round 2             round 3
 *     node 1      cut off             returns, follows    restarted
 *     node 2      elected, leads      killed              returns, follows
 *     node 3      follows             elected, leads      paused
 *     clients     ─ write, read, commit and create topics, at every node and all the time ─▶
 *
 * The invariant is: whatever a node has acknowledged or served stays true, in any order of faults. The runner
 * checks that for records and offsets (`judging/acknowledged`), and `compare-state.ts` for the other state.
 * So a round destroys a node's data only while the other nodes have all of it.
 *
 * No response is due during the rounds, because the next fault may already have begun. The producers and
 * groups are those of a situation, but they give up after a few attempts (`round-brokers.ts`). Progress is
 * required only after all faults have ended.
 *
 * A round is data (`round.ts`), so a failing sequence can be saved and shrunk as a scenario. A full run has
 * one long sequence, in which the state grows old (`sequence.ts`), and `--quick` has several short ones. A
 * new fault is a row in `fault-table.ts`, and a new client is a row in `client-table.ts`.
 */
import { ofMetadataLog } from '../../testkit/cluster/controllers.ts';
import type { PartitionView } from '../../testkit/cluster/durable-topics.ts';
import { followerFetchMs } from '../../testkit/cluster/held-followers.ts';
import type { DelayOf } from '../../testkit/cluster/lasting-faults.ts';
import { situations } from '../situation-table.ts';
import { type BoundaryRoles, boundaryRow } from './boundary-table.ts';
import { type AfterFault, faultTable, offeredRound, type Roles } from './fault-table.ts';
import { type Round, simplestRound } from './round.ts';
import type { RoundState } from './round-state.ts';
import type { BoundaryRound, SituationRound } from './sequence.ts';

/** Runs one round, or the nearest one that the subject offers. */
export async function runRound(state: RoundState, drawn: Round): Promise<void> {
  const { context, clients, faults, progress } = state;
  const { canCut, hasLinks } = faults;
  const round = offeredRound(drawn, {
    offers: context.offers,
    canCut,
    hasLinks,
    showsReplicas: progress.showsReplicas,
  });
  const { needsAllInSync, laterCut, afterwards } = faultTable[round.how];

  // No node may have crashed since the last round. A fault that needs all replicas in sync, such as a wipe,
  // first repairs the cluster, and becomes a kill if they do not catch up.
  await faults.expectRunning();
  if (needsAllInSync && !(await progress.recover(progress.isShortOfTime())))
    return await runRound(state, { ...drawn, how: 'kill' });

  // 1. The round names its nodes by their roles, such as the leader. Find the nodes that have them now.
  const roles = await chooseRoles(state, round);
  state.onRound?.(round.how, roles);

  // 2. Give the fault something to hit: requests in flight, or records that only one node has.
  if (round.busy > 0) await clients.keepBusy(progress.leader, round.busy);
  if (round.aloneMs > 0) await leaveAlone(state, round, roles);

  // 3. Replace the fault of the round before by this one.
  await inject(state, round, roles);
  if (laterCut) await cutLater(state, laterCut(roles, round), round, roles);

  // 4. Wait for a write or a new leader. A correct cluster may instead wait for the node that is out. All
  // faults then end, and a write is required.
  const hasProgress = await progress.awaitProgress(round, roles);
  await afterwards?.(afterFault(state, roles, hasProgress));
  if (!hasProgress) await progress.repair();

  // 5. Compare the clients' state at the serving nodes before the next fault can heal it, and add new state.
  await progress.finishRound(round, roles.others);
}

// ── 1. The roles of the nodes ──

/**
 * Gives each node its role in the round. Of five nodes, those with a replica come first. A node that is
 * only a controller restarts instead of staying out.
 */
async function chooseRoles(state: RoundState, round: Round): Promise<Roles> {
  const { context, nodes, clients, progress } = state;
  const { controllers } = context.cluster;
  const all = [...new Set([progress.leader, ...state.replicas, ...nodes])].filter((id) => nodes.includes(id));
  const controller = await findController(state);
  const { coordinator } = clients;
  const [leader, next, last] = all;
  const voter = all.find((node) => node !== controller);
  const wanted = { leader, next, last, controller, coordinator, 'not-controller': voter }[round.out];

  const first = all.find((node) => node === wanted) ?? all[0]!;
  const others = all.filter((node) => node !== first);
  const out = round.isPair && all.length >= 5 ? [first, others.pop()!] : [first];
  const current = others.filter((node) => !state.lastOut.includes(node));
  state.lastOut = out;

  const brokers = { none: [], next: [others[0]!], last: [others[1]!], all: others, 'up-to-date': current }[
    round.restart
  ];
  const isHit = (node: number): boolean => round.restart === 'all' || (node === wanted && brokers.length > 0);
  return {
    out,
    others,
    restarted: [...brokers, ...controllers.filter(isHit)],
    alone: round.out === 'not-controller' ? (others.find((node) => node === controller) ?? first) : first,
    controller,
  };
}

/** Finds the active controller. It prefers DescribeQuorum, because KRaft's Metadata names any broker. */
async function findController({
  context,
  session,
  clients,
  progress,
}: RoundState): Promise<number | undefined> {
  const { client, cluster } = context;
  if (cluster.controllers.length === 1) return cluster.controller;
  if (!session.offers({ DescribeQuorum: 1 }))
    return (await clients.topics.describe(progress.leader))?.controllerId;
  const version = client.version('DescribeQuorum', 1);
  const response = await session.ask(progress.leader, ['DescribeQuorum', version, ofMetadataLog], 500);
  return response?.topics[0]?.partitions[0]?.leaderId;
}

// ── 2. Records that only one node has ──

/** Gives the node writes while no other one runs, after the waiting Fetch of each follower has ended. */
async function leaveAlone(
  state: RoundState,
  { writes, aloneMs }: Round,
  { out, others, restarted, alone, controller }: Roles,
): Promise<void> {
  const { session, clients, faults } = state;
  const running = out.includes(alone) ? out : [alone];
  await faults.stop(restarted);
  await faults.pause([...out, ...others].filter((node) => !running.includes(node)));
  clients.watch(running, []);
  await session.sleep(followerFetchMs);
  sendUnreplicated(state, alone, writes, alone === controller);
  await session.sleep(aloneMs);
}

/** Sends writes to the node that is left out. Several writes also go to the partitions in other states. */
function sendUnreplicated(
  { session, clients }: RoundState,
  node: number,
  writes: number,
  isController = false,
): void {
  clients.send(node, writes, isController);
  if (writes > 1) session.spawn(() => clients.producers.writeUnreplicated(node));
}

// ── 3. The fault ──

/** Replaces the fault of the round before by this one, and sends the writes that meet it. */
async function inject(state: RoundState, round: Round, roles: Roles): Promise<void> {
  const { session, clients, faults, progress } = state;
  const { out, others, controller } = roles;
  const fault = faultTable[round.how];
  const delayOf: DelayOf = (from, to) => (others.includes(from) && others.includes(to) ? round.delayMs : 0);

  session.phase++;
  await fault.inject(faults, roles, round);
  await faults.cutOff(fault.isCutOff ? out : [], delayOf);
  await progress.bringBackExcept(fault.returnsAtOnce ? [] : out);

  if (round.aloneMs === 0 && !fault.laterCut)
    sendUnreplicated(state, out[0]!, round.writes, out[0] === controller);
  for (const node of others) clients.send(node, round.otherWrites);
}

/** Cuts links for as long as an election takes. It waits for all starts, which may need these links. */
async function cutLater(
  state: RoundState,
  delayOf: DelayOf,
  { writes }: Round,
  { out: [node] }: Roles,
): Promise<void> {
  const { nodes, session, clients, faults, progress } = state;
  await session.within(Infinity, () => faults.haveStarted);
  await faults.cutOff([], delayOf);
  sendUnreplicated(state, node!, writes);
  await session.sleep(Math.ceil(progress.patienceMs / 2));
  clients.watch(nodes, nodes);
}

// ── 4. After the wait for progress ──

/** Builds the actions with which a fault goes on, such as the wipe of a node that has been replaced. */
function afterFault(state: RoundState, roles: Roles, hasProgress: boolean): AfterFault {
  const { context, session, clients, progress } = state;
  const { others } = roles;
  const node = roles.out[0]!;
  const lacksNode = ({ leader, isr }: PartitionView): boolean =>
    others.includes(leader) && !isr.includes(node);

  return {
    expectController: async () => {
      if (!hasProgress) await progress.expectController(roles);
    },
    isReplaced: async () => {
      const hasLeft = progress.allShow(others, lacksNode, lacksNode);
      const isReplaced = (): boolean => hasLeft() && clients.areGroupsServed;
      return hasProgress && (await session.within(progress.patienceMs, isReplaced));
    },
    setDegraded: (isDegraded) => {
      progress.isDegraded = isDegraded;
    },
    wipe: () => {
      clients.small.keepOnlyDurable();
      return context.cluster.wipe(node);
    },
    recover: () => {
      clients.releaseUnservedGroups();
      return progress.recover();
    },
  };
}

// ── Other kinds of rounds ──

/**
 * Whether the time suffices for a boundary round or a situation, which wait for progress up to four times.
 */
const hasTimeForLongRound = ({ progress }: RoundState): boolean =>
  progress.leftMs() > 4 * progress.patienceMs;

/** Kills all nodes under load, and starts them. It is the round of a cluster without failover. */
export async function restartAll(
  state: RoundState,
  { busy, hasBurst }: Pick<Round, 'busy' | 'hasBurst'>,
): Promise<void> {
  const { context, nodes, clients, faults, progress } = state;
  await faults.expectRunning();
  await clients.keepBusy(progress.leader, busy + 5);
  await faults.stop([...nodes, ...context.cluster.controllers]);
  await progress.repair();
  await progress.finishRound({ until: 'clients', hasBurst }, nodes);
}

/**
 * Runs a round with a fault at the connections, the services or the disk of a node (`boundary-table.ts`). It
 * becomes a plain kill if no such fault is possible in the time that is left.
 */
export async function runBoundaryRound(
  state: RoundState,
  { fault, at, choice }: BoundaryRound,
): Promise<void> {
  const plain: Round = { ...simplestRound, out: at, until: 'clients' };
  const rolesFor = async (name: string): Promise<BoundaryRoles> => {
    const roles = await chooseRoles(state, plain);
    state.onRound?.(name, roles);
    return {
      node: roles.out[0]!,
      partners: roles.others.filter((_, position) => position % 2 === 0),
      spares: roles.others.filter((_, position) => position % 2 === 1),
      choice,
      afterPowerLoss: (hasProgress) => faultTable.power.afterwards!(afterFault(state, roles, hasProgress)),
    };
  };

  const hasTime = boundaryRow(fault).isShort || hasTimeForLongRound(state);
  if (hasTime && (await state.boundaries.inject(fault, rolesFor))) return;
  noteKillInPlaceOf(state, fault);
  await (state.progress.hasFailover ? runRound(state, plain) : restartAll(state, plain));
}

/**
 * Repairs the cluster and runs a situation on it, after which its victim leads again. A pause replaces a
 * cut that the subject does not offer, and a plain kill any situation that is impossible now.
 */
export async function runSituationRound(
  state: RoundState,
  { situation: wanted }: SituationRound,
): Promise<void> {
  const { context, nodes, session, clients, faults, progress } = state;
  const name = wanted === 'isolated' && !faults.canCut ? 'truncated' : wanted;
  const isOffered = nodes.length === 3 && (name === 'isolated' || context.offers('pause'));
  const { states } = clients;

  await faults.expectRunning();
  if (
    !isOffered ||
    states.logs.length === 0 ||
    !hasTimeForLongRound(state) ||
    !(await progress.recover(true))
  ) {
    noteKillInPlaceOf(state, name);
    return await runRound(state, { ...simplestRound, until: 'clients' });
  }
  if (progress.hasWrongData) return;

  await clients.rest();
  const show = (victim: number): void => state.onRound?.(name, { out: [victim], restarted: [] });
  for (const node of await states.runSituation(situations[name], show)) {
    clients.consumers.rewind(node);
    await session.disconnect(node);
  }

  await progress.repair();
  await progress.finishRound({ until: 'clients', hasBurst: false }, nodes);
}

/** Says in the result that a round did not have the fault of its step. */
function noteKillInPlaceOf({ context }: RoundState, fault: string): void {
  context.noteGap('not-occurred', `a round with the fault ${fault}, which became a plain kill`, []);
}
