/**
 * Interprets the calls that ktck has made to the adapter: which are faults and which are repairs, which
 * faults still last, and which had no effect.
 */
import { boundaryFaults } from '../../../driver/subject/boundary-faults.ts';
import type { ControlCall } from './cluster-watch.ts';

/** The faults that still last. A node that was stopped is no longer paused. */
export function lastingFaults(calls: readonly ControlCall[]): ControlCall[] {
  const performed = calls.filter((call) => call.error === undefined || isRepair(call));
  const last = new Map(performed.map((call) => [targetOf(call), call]));
  return [...last].flatMap(([target, call]) => (target === undefined || isRepair(call) ? [] : call));
}

const faultNames: Partial<Record<ControlCall['operation'], string>> = {
  'node.pause': 'pause',
  'node.wipe': 'wipe',
  'node.isolate': 'partition',
  'link.set': 'partition',
  'remote.set': 'outage of the remote tier',
};

export const isFault = (call: ControlCall): boolean => !isRepair(call) && kindOf(call) !== undefined;

/** Returns the kind of a fault as a subject file names it, such as `kill` or `power loss`. */
export function kindOf({
  operation,
  args: { how, powerLoss, isCut, kind },
}: ControlCall): string | undefined {
  if (kind) return boundaryFaults[kind].name;
  if (powerLoss) return 'power loss';
  if (operation === 'link.set' && !isCut) return 'slow link';
  return how === 'clean' ? 'restart' : (how ?? faultNames[operation]);
}

/** Whether the call counts as one fault. A fault at a boundary counts at its end, which tells its effect. */
const isCounted = (call: ControlCall): boolean => (call.args.kind ? isRepair(call) : isFault(call));

const hadNoEffect = ({ operation, effect, noEffect, lost }: ControlCall): boolean =>
  operation === 'fault.end' ? effect === undefined : noEffect !== undefined || lost?.length === 0;

/**
 * The kinds of faults that have happened, and those that found nothing to remove. Such a power loss is a
 * kill, like a clean stop that took too long.
 */
export function faultKinds(calls: readonly ControlCall[]): Record<'faults' | 'withoutEffect', string[]> {
  const performed = calls.filter((call) => isCounted(call) && call.error === undefined);
  const happened = performed.flatMap((call) => {
    if (!hadNoEffect(call) && !call.wasKilled) return kindOf(call)!;
    return call.operation === 'node.stop' ? 'kill' : [];
  });
  const withoutEffect = new Set(performed.filter(hadNoEffect).map((call) => kindOf(call)!));
  return {
    faults: [...new Set(happened)],
    withoutEffect: [...withoutEffect].filter((kind) => !happened.includes(kind)),
  };
}

/**
 * Returns the calls whose faults have met data that was written at this time: the later ones, and those that
 * still lasted. A stop or a wipe meets only the data from before it.
 */
export function faultsSince(calls: readonly ControlCall[], sinceMs: number): ControlCall[] {
  if (sinceMs === Infinity) return [];
  const earlier = calls.filter(({ atMs }) => atMs <= sinceMs);
  const lasting = lastingFaults(earlier).filter(({ operation }) => operation !== 'node.stop');
  return [...lasting, ...calls.filter(({ atMs }) => atMs > sinceMs)];
}

/** A fault that the adapter has performed. */
export interface PerformedFault {
  readonly kind: string;
  /** The nodes that it has stopped, paused or cut off. Of a link these are both ends. */
  readonly away: readonly number[];
  readonly stopped: number | undefined;
  readonly fromMs: number;
  /** When its repair began; `Infinity` if it was not undone. */
  readonly untilMs: number;
}

/** Returns the nodes that the fault takes away from their peers. */
function nodesTakenAway({ operation, args: { node, from, to, isCut, apiKey } }: ControlCall): number[] {
  if (operation === 'link.set') return isCut && apiKey === undefined ? [from!, to!] : [];
  return ['node.stop', 'node.pause', 'node.isolate'].includes(operation) ? [node!] : [];
}

/**
 * Lists the faults among the calls. A clean stop that took too long counts as a kill, and so does a power
 * loss that cannot remove data. A wipe that cannot do that is left out.
 */
export function performedFaults(calls: readonly ControlCall[]): PerformedFault[] {
  const nextCallMs = new Map<string | undefined, number>();
  const latestFirst = calls.toReversed().flatMap((call): PerformedFault[] => {
    const { operation, args, atMs, error, noEffect, wasKilled } = call;
    const target = targetOf(call);
    const untilMs = nextCallMs.get(target) ?? Infinity;
    if (target !== undefined) nextCallMs.set(target, atMs);

    const stopped = operation === 'node.stop' ? args.node : undefined;
    if (!isFault(call) || error !== undefined || (noEffect !== undefined && stopped === undefined)) return [];
    const kind = wasKilled || noEffect !== undefined ? 'kill' : kindOf(call)!;
    return [{ kind, away: nodesTakenAway(call), stopped, fromMs: atMs, untilMs }];
  });
  return latestFirst.reverse();
}

/** Returns the kind of the last fault among the calls, as the runner has asked for it. */
export function lastFaultIn(calls: readonly ControlCall[]): string | undefined {
  const last = calls.findLast(isFault);
  return last && kindOf(last);
}

/** The first fault that the adapter could not perform. */
export const failedFault = (calls: readonly ControlCall[]): ControlCall | undefined =>
  calls.find((call) => isFault(call) && call.error !== undefined);

/** Returns the first fault of a kind whose every call has reported that it cannot remove data. */
export const faultWithoutEffect = (calls: readonly ControlCall[]): ControlCall | undefined =>
  calls.find(
    (call) =>
      call.noEffect !== undefined &&
      calls.every((each) => kindOf(each) !== kindOf(call) || each.noEffect !== undefined),
  );

/**
 * Describes the faults that were not performed as requested, for the list of parts that a result leaves out.
 */
export function incompleteFaults(calls: readonly ControlCall[]): string[] {
  const parts = calls.flatMap((call) => {
    const { noEffect, skipped = [], wasKilled } = call;
    if (noEffect !== undefined) return `a ${kindOf(call)} that removes data: ${noEffect}`;
    if (skipped.length > 0)
      return `the power loss of ${skipped[0]}: it has another owner, a hard link outside the data directory, or a line break in its name`;
    return wasKilled ? 'a clean stop: it took too long, and the node was killed' : [];
  });
  return [...new Set(parts)];
}

/** Returns a key that a lasting fault shares with its repair, or `undefined` for a call that is neither. */
export function targetOf({
  operation,
  args: { node, from, to, kind, service },
}: ControlCall): string | undefined {
  if (kind) return `${kind} ${node} ${service}`;
  if (['node.stop', 'node.start', 'node.pause', 'node.resume'].includes(operation)) return `process ${node}`;
  if (operation === 'disk.fail' || operation === 'disk.mend') return `disk ${node}`;
  return isSwitch(operation) ? `${operation} ${node ?? from} ${to}` : undefined;
}

/** Whether the same operation both begins a fault and ends it. */
const isSwitch = (operation: string): boolean =>
  ['link.set', 'node.isolate', 'remote.set'].includes(operation);

export const isRepair = ({ operation, args: { isCut, isDown, delayMs } }: ControlCall): boolean =>
  isSwitch(operation)
    ? !(isCut || isDown || delayMs)
    : ['node.start', 'node.resume', 'disk.mend', 'fault.end'].includes(operation);
