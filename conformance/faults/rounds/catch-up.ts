/**
 * Kills a follower while it catches up, and so perhaps while it installs a snapshot. The follower is first
 * paused during a *burst*: enough writes to cause a snapshot. It is then resumed, and killed when it creates
 * a file. That moment is short, so the attempt is repeated if the kill has missed it.
 */
import { noteMissedCatchUp } from '../workload/burst.ts';
import type { BoundaryActions } from './boundary-actions.ts';

const attempts = 2;

/**
 * The ways to miss the moment that also occur with a correct broker on an idle machine. They are noted as
 * gaps, but do not make the run undecided.
 */
const toleratedMisses = {
  'no file': 'a kill during a catch-up, because the node created no new kind of file',
  'other leader': 'a write by the leader of an interrupted catch-up, because another node took over',
} as const;

type Miss = 'short burst' | keyof typeof toleratedMisses;

/**
 * Kills the node during its catch-up, and then requires a write that needs its acknowledgement. Notes a miss
 * as a gap.
 */
export async function killInCatchUp(actions: BoundaryActions, node: number, choice: number): Promise<void> {
  const { progress, session } = actions;
  for (let attempt = 1; ; attempt++) {
    const miss = await tryOnce(actions, node, choice);
    if (miss === undefined || progress.hasWrongData) return;

    // Lack of time comes from the user's time budget, and is no sign of a busy machine.
    if (progress.isShortOfTime() || !actions.clients.producers.mayBurst)
      return session.context.noteGap('time', 'the repetition of a kill that has missed a catch-up', []);
    if (attempt === attempts)
      return miss === 'short burst'
        ? noteMissedCatchUp(session.context)
        : session.context.noteGap('not-occurred', toleratedMisses[miss], []);

    await actions.settle();
    await progress.recover();
  }
}

/** Injects the fault once, and returns how it has missed its moment, if it has. */
async function tryOnce(actions: BoundaryActions, node: number, choice: number): Promise<Miss | undefined> {
  const { cluster, clients, faults, progress } = actions;
  const others = cluster.nodes.filter((each) => each !== node);
  const leader = async (): Promise<number> => (await actions.session.partition.untilLed()).leader;

  await faults.pause([node]);
  await actions.serveWithout([node]);
  const isBehind = clients.producers.mayBurst && (await progress.writeBurst(others));
  // The burst may have outlasted the leader.
  // The node catches up from this leader.
  const sender = isBehind && (await actions.serveWithout([node])) ? await leader() : undefined;

  const hasStruck = await actions.killAt({ kind: 'file-event', node, choice }, { load: 'requests' });
  await actions.dependOnFollower(node);

  if (!isBehind) return 'short burst';
  if (!hasStruck) return 'no file';
  return (await leader()) === sender ? undefined : 'other leader';
}
