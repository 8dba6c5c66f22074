/**
 * Ends the faults that tests have left on a cluster, so that its data can be read back: it repairs links,
 * resumes paused nodes and starts stopped ones.
 *
 * Errors  a repair that fails is not repeated; the read after it shows what is unavailable.
 */
import type { BoundaryFault } from '../../driver/subject/boundary-faults.ts';
import { perform } from '../../driver/subject/perform.ts';
import type { Session } from '../../driver/subject/session.ts';
import type { Subject } from '../../driver/subject/subject.ts';
import { withoutResult } from './reader.ts';
import type { ClusterWatch, ControlCall } from './state/cluster-watch.ts';
import { lastingFaults } from './state/faults.ts';

/**
 * Repairs the lasting faults, except a failed disk, and starts the stopped nodes, also those in
 * `mayHaveEnded` whose process has ended. Returns why a node has not started, if one has not. Cases that have
 * shared their faults may call it at the same time.
 */
export const endFaults = async (
  watch: ClusterWatch,
  session: Session,
  mayHaveEnded: readonly number[],
): Promise<string | undefined> =>
  await watch.whenIdle(async () => {
    const lasting = lastingFaults(watch.calls);
    for (const fault of lasting) await repair(session.subject, fault)?.catch(withoutResult);

    const stopped = lasting
      .filter(({ operation }) => operation === 'node.stop')
      .map(({ args }) => args.node!);
    // A node may exit when it loses a service.
    const hasLostService = lasting.some(({ args }) => args.service !== undefined);
    for (const node of hasLostService ? session.nodes.map(({ id }) => id) : mayHaveEnded)
      if (!stopped.includes(node) && (await hasEnded(session.subject, node))) stopped.push(node);

    const brokers = stopped.filter((node) => session.nodes.some(({ id }) => id === node));
    const others = stopped.filter((node) => !brokers.includes(node));
    return (await startAll(session.subject, others)) ?? (await startAll(session.subject, brokers));
  });

/** Whether the adapter reports that the node's process has ended. False if it cannot tell. */
export const hasEnded = async (subject: Subject, node: number): Promise<boolean> =>
  (await perform(subject, 'node.alive', { node }).catch(withoutResult))?.alive === false;

/** Undoes a lasting fault. For a stopped node or a failed disk it does nothing, and returns `undefined`. */
function repair(subject: Subject, { operation, args }: ControlCall): Promise<unknown> | undefined {
  const { node = 0, from = 0, to = 0 } = args;
  if (operation === 'fault.begin') return subject.call('fault.end', args as BoundaryFault);
  if (operation === 'node.pause') return subject.call('node.resume', { node });
  if (operation === 'node.isolate') return subject.call(operation, { node, isCut: false });
  if (operation === 'link.set') return subject.call(operation, { from, to });
  return operation === 'remote.set' ? subject.call(operation, { isDown: false }) : undefined;
}

/**
 * Starts the nodes, and returns the message of the first failure, if any. They start in parallel, because a
 * node may not get ready without a majority.
 */
async function startAll(subject: Subject, nodes: readonly number[]): Promise<string | undefined> {
  const outcomes = await Promise.allSettled(
    nodes.map(async (node) => await perform(subject, 'node.start', { node })),
  );
  const failed = outcomes.find((outcome) => outcome.status === 'rejected');
  return failed && (withoutResult(failed.reason) ?? (failed.reason as Error).message);
}
