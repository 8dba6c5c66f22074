/**
 * Injects faults at given times, also several at once, for a case that repeats what happened in a simulation.
 *
 *     await performScript(cluster, [{ kind: 'pause', node: 2, fromMs: 500, untilMs: 2_000 }], wait, tell);
 *
 * Shape   the steps run in order, so a node that starts slowly delays the next ones. A node has one fault at
 *         a time; another one is left out.
 * Units   real milliseconds since the call.
 */
import type { Cluster } from '../../conformance/driver/subject/cluster.ts';

interface Span {
  readonly fromMs: number;
  readonly untilMs: number;
}

type NodeFault = Span & { readonly node: number } & (
    | { readonly kind: 'stop'; readonly how: 'clean' | 'kill' }
    | { readonly kind: 'pause' }
  );
/** One direction between two nodes. */
type LinkFault = Span & { readonly from: number; readonly to: number } & (
    | { readonly kind: 'cut' }
    | { readonly kind: 'slow'; readonly delayMs: number }
  );
export type ScriptedFault = NodeFault | LinkFault;

export async function performScript(
  cluster: Cluster,
  script: readonly ScriptedFault[],
  wait: (ms: number) => Promise<void>,
  tell: (what: string) => void,
): Promise<void> {
  const beganMs = performance.now();
  const active = new Set<ScriptedFault>();
  const steps = script
    .flatMap((fault) => [
      { fault, atMs: fault.fromMs, isBegin: true },
      { fault, atMs: fault.untilMs, isBegin: false },
    ])
    .sort((one, other) => one.atMs - other.atMs);
  for (const { fault, atMs, isBegin } of steps) {
    await wait(Math.max(0, Math.round(beganMs + atMs - performance.now())));
    const isBusy = 'node' in fault && [...active].some((one) => 'node' in one && one.node === fault.node);
    if (isBegin ? isBusy : !active.has(fault)) continue;
    if (isBegin) active.add(fault);
    else active.delete(fault);
    if ('node' in fault) await changeNode(cluster, fault, isBegin);
    else await changeLink(cluster, fault, [...active]);
    tell(`${isBegin ? 'begins' : 'ends'}: ${textOf(fault)}`);
  }
}

async function changeNode(cluster: Cluster, fault: NodeFault, isBegin: boolean): Promise<void> {
  const { node } = fault;
  if (fault.kind === 'pause') await (isBegin ? cluster.pause(node) : cluster.resume(node));
  else if (isBegin) await cluster.stop(node, fault.how);
  else await cluster.start(node);
}

/** Sets the state of a link by all its active faults, whose delays add up. */
async function changeLink(
  cluster: Cluster,
  { from, to }: LinkFault,
  active: readonly ScriptedFault[],
): Promise<void> {
  const here = active.filter((one) => 'from' in one && one.from === from && one.to === to);
  const delayMs = here.reduce((sum, fault) => sum + (fault.kind === 'slow' ? fault.delayMs : 0), 0);
  if (here.some(({ kind }) => kind === 'cut')) await cluster.cut(from, to);
  else if (delayMs > 0) await cluster.slow(from, to, delayMs);
  else await cluster.mend(from, to);
}

function textOf(fault: ScriptedFault): string {
  if ('node' in fault) return `node ${fault.node} ${fault.kind === 'pause' ? 'is paused' : fault.how}`;
  const link = `link ${fault.from}→${fault.to}`;
  return fault.kind === 'cut' ? `${link} is cut` : `${link} is slower by ${fault.delayMs} ms`;
}
