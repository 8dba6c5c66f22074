/**
 * Checks that a node which was stopped, killed or paused no longer answers. A signal may reach only a
 * wrapper, such as the client of a container runtime, and a case would then pass on a broker that never went
 * away. A stopped node is checked again by `node.alive`, and before it is wiped or started: something else
 * may have started it.
 *
 * Units   times are real milliseconds.
 * Errors  `STILL_ANSWERS` and `ANSWERS_AGAIN`, which make the case inconclusive.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { intercepting } from '../../conformance/driver/subject/intercepting.ts';
import type { OperationName } from '../../conformance/driver/subject/operations.ts';
import type { Subject } from '../../conformance/driver/subject/subject.ts';

/** ApiVersions v0 as a whole frame: key 18, version 0, correlation id 1, client id "ktck". */
const question = Buffer.from('0000000e001200000000000100046b74636b', 'hex').toString('base64');
const pollMs = 100;

/**
 * `silenceMs`: a node that accepts a connection and is silent for so long does not answer. `withinMs`: the
 * time until that must be so.
 */
const checks = {
  'node.stop': { silenceMs: 2_000, withinMs: 3_000, what: 'stopped' },
  'node.pause': { silenceMs: 200, withinMs: 1_000, what: 'paused' },
} as const;

const rechecking: readonly OperationName[] = ['node.alive', 'node.wipe', 'node.start'];

/**
 * Wraps a subject, so that each stop, kill and pause is checked. `servesOtherwise` says whether a stopped
 * node answers in another protocol than Kafka's.
 */
export function withCheckedFaults(
  subject: Subject,
  timeoutScale = 1,
  servesOtherwise?: (node: number) => Promise<boolean>,
): Subject {
  const stopped = new Set<number>();
  const answersAgain = async (node: number): Promise<boolean> =>
    (await servesOtherwise?.(node)) || (await answers(subject, node, checks['node.stop'].silenceMs));
  const call: Subject['call'] = async (operation, args) => {
    const { node } = args as { readonly node: number };
    // The runner itself may start the node during the check.
    if (
      stopped.has(node) &&
      rechecking.includes(operation) &&
      (await answersAgain(node)) &&
      stopped.has(node)
    ) {
      const message =
        `node ${node} answers again, although the runner has stopped it. Turn automatic restarts off, ` +
        'and let the start command start one node only (with Docker Compose: up --no-deps). ' +
        'Nodes that always return, such as those of a StatefulSet, can be tested only by a tcp: address';
      return { error: { code: 'ANSWERS_AGAIN', definite: true, message } };
    }
    if (operation === 'node.start') stopped.delete(node);
    if (operation.startsWith('cluster.') || (operation === 'node.start' && subject.stopsAllNodes))
      stopped.clear();
    const answer = await subject.call(operation, args);
    if (!('ok' in answer) || !(operation in checks)) return answer;
    const { silenceMs, withinMs, what } = checks[operation as keyof typeof checks];
    const deadline = performance.now() + withinMs * timeoutScale;
    while (await answers(subject, node, silenceMs)) {
      if (performance.now() > deadline) {
        const message =
          `node ${node} still answers after it was ${what}. If a wrapper starts it in another process group or in a container, ` +
          'name commands that reach it under "commands" in the subject file';
        return { error: { code: 'STILL_ANSWERS', definite: true, message } };
      }
      await sleep(pollMs);
    }
    if (operation === 'node.stop') stopped.add(node);
    return answer;
  };
  const changing = ['cluster.start', 'cluster.stop', 'node.stop', 'node.pause'] as const;
  return intercepting(subject, [...changing, ...rechecking], call);
}

/** Whether the node responds to ApiVersions. An adapter may throw for a node that it has stopped. */
async function answers(subject: Subject, node: number, timeoutMs: number): Promise<boolean> {
  const opened = await subject.call('wire.open', { node }).catch(() => undefined);
  if (opened === undefined || !('ok' in opened)) return false;
  const { connection } = opened.ok;
  try {
    await subject.call('wire.send', { connection, bytes: question });
    const received = await subject.call('wire.receive', { connection, timeoutMs });
    return 'ok' in received && 'frame' in received.ok;
  } finally {
    await subject.call('wire.close', { connection });
  }
}
