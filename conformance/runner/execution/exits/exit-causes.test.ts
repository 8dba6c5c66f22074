/** Tests that an exit is excused only by a cause that came before it, and that reached its node. */
import { expect, test } from 'vitest';
import type { CaseDefinition } from '../../../case.ts';
import type { Subject } from '../../../driver/subject/subject.ts';
import { ClusterWatch, type ControlCall } from '../../../judging/acknowledged/state/cluster-watch.ts';
import { Journal } from '../../../judging/acknowledged/state/journal.ts';
import { ExitCauses } from './exit-causes.ts';

const exitMs = 100_000;
const exit = { node: 1, how: 'ended with code 2', isAtStart: false, atMs: exitMs };
const subject = { clock: 'real', exits: { take: () => [exit] } } as unknown as Subject;

const call = (operation: ControlCall['operation'], args: ControlCall['args'], atMs = 1): ControlCall => ({
  operation,
  args,
  atMs,
  doneMs: atMs,
});
const pause = { kind: 'service-pause', service: 'etcd', node: 2 } as const;
const cutOf = (node: number) => ({ kind: 'held-bytes', service: 'etcd', node }) as const;

/** Returns the cause by which the exit is excused, and checks that it is either excused or passed on. */
function causeOf(causes: ExitCauses): string | undefined {
  const passedOn = causes.subject.exits!.take();
  const [excused] = causes.takeExcused();
  expect(passedOn).toEqual(excused ? [] : [exit]);
  return excused?.cause;
}

test.each<[string, ControlCall[]]>([
  ['a log directory of node 1', [call('disk.fail', { node: 1 })]],
  ['of node 2', [call('disk.remove', { node: 2, path: '__cluster_metadata-0' })]],
  ['remote tier', [call('remote.remove', {})]],
  ['settings: node.id', [call('node.start', { node: 1, config: { 'node.id': '7' } })]],
  ['service pause', [call('fault.begin', pause)]],
  ['held service link', [call('fault.begin', cutOf(1)), call('fault.end', cutOf(1), exitMs - 1_000)]],
])('an exit is excused with a cause that has "%s"', (text, calls) =>
  expect(causeOf(new ExitCauses(subject, () => calls, 1))).toContain(text),
);

test.each<[string, ControlCall[]]>([
  ['a kill of another node', [call('node.stop', { node: 2, how: 'kill' })]],
  ['the disk of another node', [call('disk.fail', { node: 2 })]],
  ['a later damage', [call('disk.fail', { node: 1 }, exitMs + 1)]],
  ['the settings of another node', [call('node.start', { node: 2, config: { 'node.id': '7' } })]],
  ['a start without settings', [call('node.start', { node: 1, config: {} })]],
  ['the link of another node to a service', [call('fault.begin', cutOf(2))]],
  ['a service that has long returned', [call('fault.begin', pause), call('fault.end', pause, 2)]],
  ['a fault that has not begun', [{ ...call('fault.begin', pause), error: 'COMMAND_FAILED' }]],
])('%s excuses no exit', (_, calls) =>
  expect(causeOf(new ExitCauses(subject, () => calls, 1))).toBeUndefined(),
);

test('a test that may change znodes excuses an exit only after it has done so, and on its cluster', () => {
  const causes = new ExitCauses(subject, () => [], 1);
  const journal = new Journal(new ClusterWatch(subject));
  causes.noteBegun(
    { id: 'a/b', destructive: true, needs: ['zookeeper'] } as unknown as CaseDefinition,
    journal,
  );
  expect(causeOf(causes)).toBeUndefined();

  journal.hasChangedZooKeeper = true;
  expect(causeOf(causes)).toBe('a/b had changed znodes');
  causes.endCluster();
  expect(causeOf(causes)).toBeUndefined();
});
