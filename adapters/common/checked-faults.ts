/**
 * Checks that a node which was stopped, killed or paused no longer answers. A signal may reach only a wrapper, such as the client of a
 * container runtime, and a case would then pass on a broker that never went away.
 *
 * Units   times are real milliseconds.
 * Errors  `STILL_ANSWERS`, which makes the case inconclusive.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Subject } from '../../conformance/driver/operations.ts';

/** ApiVersions v0 as a whole frame: key 18, version 0, correlation id 1, client id "ktck". */
const question = Buffer.from('0000000e001200000000000100046b74636b', 'hex').toString('base64');
const pollMs = 100;

/** `silenceMs`: a node that accepts a connection and is silent for so long does not answer. `withinMs`: the time until that must be so. */
const checks = {
  'node.stop': { silenceMs: 2_000, withinMs: 3_000, what: 'stopped' },
  'node.pause': { silenceMs: 200, withinMs: 1_000, what: 'paused' },
} as const;

export function withCheckedFaults(subject: Subject, timeoutScale = 1): Subject {
  const call: Subject['call'] = async (operation, args) => {
    const answer = await subject.call(operation, args);
    if (!('ok' in answer) || !(operation in checks)) return answer;
    const { node } = args as { readonly node: number };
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
    return answer;
  };
  return { ...subject, call };
}

/** An adapter may throw for a node that it has stopped. */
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
