/**
 * Counts the requests, connections and starts of nodes that the runner asks of a subject. Unlike times, these
 * counts hardly depend on the machine, so a test can put a ceiling on them. The adapter's own requests, such
 * as its polls of a starting node, are not included.
 */
import type { Operations } from '../../driver/subject/operations.ts';
import type { Subject } from '../../driver/subject/subject.ts';
import type { Work } from '../../judging/result.ts';

export type WorkCounter = { -readonly [Count in keyof Work]: Work[Count] };

export const noWork = (): WorkCounter => ({ requests: 0, connections: 0, nodeStarts: 0 });

/** Returns the subject, with its requests, connections and starts of nodes added to `work`. */
export function countedIn(work: WorkCounter, subject: Subject): Subject {
  /** The nodes of the running cluster, by which a reused one is recognised. */
  let running: string | undefined;
  const start = async (args: Operations['cluster.start']['args']): ReturnType<Subject['call']> => {
    const answer = await subject.call('cluster.start', args);
    if (!('ok' in answer) || !subject.capabilities.has('restart')) return answer;

    const { nodes, controller, controllers = controller === undefined ? [] : [controller] } = answer.ok;
    const started = JSON.stringify([args, nodes]);
    if (!subject.reusesClusters || started !== running) work.nodeStarts += nodes.length + controllers.length;
    running = started;
    return answer;
  };

  const call: Subject['call'] = (operation, args) => {
    if (operation === 'wire.send') work.requests++;
    else if (operation === 'wire.open') work.connections++;
    else if (operation === 'node.start') work.nodeStarts++;
    else if (operation === 'cluster.stop') running = undefined;
    else if (operation === 'cluster.start') return start(args as never) as never;
    return subject.call(operation, args);
  };
  return { ...subject, call };
}
