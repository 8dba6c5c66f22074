/**
 * The control calls of the runner as events, each fault with the time at which it was undone.
 *
 * Shape   pure functions. Calls that set several links of one node in a row are one event.
 */
import { boundaryFaults } from '../../../driver/subject/boundary-faults.ts';
import type { ControlCall } from './cluster-watch.ts';
import type { TimelineEvent } from './events.ts';

export interface FaultEvent extends TimelineEvent {
  /** Of a fault that lasts; `Infinity` if it was not undone. */
  readonly untilMs?: number;
  readonly endsProcess?: boolean;
  /** It ends one of the processes behind a single address, so the broker itself goes on. */
  readonly endsHiddenProcess?: boolean;
}

/** Calls of one row follow each other within this time. */
const rowGapMs = 50;
const shownRanges = 3;

/** Turns the control calls into events of the timeline, each lasting fault with the time of its repair. */
export function faultEvents(calls: readonly ControlCall[], zookeeper?: number): FaultEvent[] {
  return groupIntoRows(calls).map((row) => {
    const call = row[0]!;
    const { operation, atMs, error } = call;
    const node = operation === 'link.set' ? commonNode(row)! : placeOf(call);
    const [text, caption] = operation === 'link.set' ? linkWords(row, node, zookeeper) : wordsOf(call);

    if (error !== undefined)
      return { atMs, node, kind: 'fault', text: `${operation} fails with ${error}`, caption: 'failed' };
    if (isRepair(call)) return { atMs, node, kind: 'repair', text, caption };

    const event = { atMs, node, kind: 'fault', text, caption } as const;
    const target = targetOf(call);
    if (target === undefined) return event;
    const next = calls.find((each) => each.atMs > row.at(-1)!.atMs && targetOf(each) === target);
    return {
      ...event,
      untilMs: next?.atMs ?? Infinity,
      endsProcess: operation === 'node.stop',
      ...(call.args.kind === 'hidden-kill' && { endsHiddenProcess: true }),
    };
  });
}

/** Returns the node or service in whose lane of the timeline the call stands. */
function placeOf({ args: { node, kind, service } }: ControlCall): number | string {
  const hitsService = kind !== undefined && boundaryFaults[kind].boundary === 'service';
  return hitsService ? `service-${service}` : (node ?? 'remote tier');
}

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
function targetOf({ operation, args: { node, from, to, kind, service } }: ControlCall): string | undefined {
  if (kind) return `${kind} ${node} ${service}`;
  if (['node.stop', 'node.start', 'node.pause', 'node.resume'].includes(operation)) return `process ${node}`;
  if (operation === 'disk.fail' || operation === 'disk.mend') return `disk ${node}`;
  return isSwitch(operation) ? `${operation} ${node ?? from} ${to}` : undefined;
}

/** Whether the same operation both begins a fault and ends it. */
const isSwitch = (operation: string): boolean =>
  ['link.set', 'node.isolate', 'remote.set'].includes(operation);

const isRepair = ({ operation, args: { isCut, isDown, delayMs } }: ControlCall): boolean =>
  isSwitch(operation)
    ? !(isCut || isDown || delayMs)
    : ['node.start', 'node.resume', 'disk.mend', 'fault.end'].includes(operation);

/**
 * Groups consecutive calls that change links of one node in the same way. Each other call is a row of its
 * own.
 */
function groupIntoRows(calls: readonly ControlCall[]): ControlCall[][] {
  const rows: ControlCall[][] = [];
  for (const call of calls) {
    const row = rows.at(-1);
    if (row && continuesRow(row, call)) row.push(call);
    else rows.push([call]);
  }
  return rows;
}

/** Whether the call makes the same change as the row to another link of the same node, directly after it. */
function continuesRow(row: readonly ControlCall[], call: ControlCall): boolean {
  const last = row.at(-1)!;
  return (
    [last, call].every(({ operation, error }) => operation === 'link.set' && error === undefined) &&
    call.atMs - (last.doneMs ?? last.atMs) < rowGapMs &&
    last.args.isCut === call.args.isCut &&
    last.args.delayMs === call.args.delayMs &&
    last.args.apiKey === call.args.apiKey &&
    commonNode([...row, call]) !== undefined
  );
}

const linkEndsOf = ({ args }: ControlCall): number[] => [args.from!, args.to!];

/** Returns a node that is an end of every link in the row. */
const commonNode = (row: readonly ControlCall[]): number | undefined =>
  linkEndsOf(row[0]!).find((node) => row.every((call) => linkEndsOf(call).includes(node)));

type Words = readonly [text: string, caption: string];

/** Returns the text and caption for a change of the links of `node`. */
function linkWords(row: readonly ControlCall[], node: number | string, zookeeper: number | undefined): Words {
  const { isCut, delayMs, apiKey } = row[0]!.args;
  const others = [...new Set(row.flatMap(linkEndsOf))].filter((each) => each !== node);
  const nodes = others.filter((each) => each !== zookeeper);
  const peers = [
    ...(nodes.length > 0 ? [`${nodes.length === 1 ? 'node' : 'nodes'} ${nodes.join(', ')}`] : []),
    ...(nodes.length < others.length ? ['ZooKeeper'] : []),
  ].join(' and ');
  if (delayMs && !isCut) return [`has a delay of ${delayMs} ms on its links with ${peers}`, 'slow link'];
  if (!isCut) return [`is connected with ${peers} again`, 'connected'];
  if (apiKey !== undefined)
    return [`has the responses of API ${apiKey} held back on its links with ${peers}`, 'held'];
  if (row.every(({ args }) => args.from === node)) return [`is cut off from sending to ${peers}`, 'link cut'];
  if (row.every(({ args }) => args.to === node))
    return [`is cut off from receiving from ${peers}`, 'link cut'];
  return [`is cut off from ${peers}`, 'cut off'];
}

function powerLossText(lost: ControlCall['lost']): string {
  if (lost === undefined) return 'loses power';
  if (lost.length === 0) return 'loses power; no unsynced data was found to remove';
  const largest = lost.toSorted((a, b) => b.end - b.start - (a.end - a.start)).slice(0, shownRanges);
  const more = lost.length > shownRanges ? `, and ${lost.length - shownRanges} smaller ranges` : '';
  const ranges = largest.map(({ path, start, end }) => `${end - start} bytes at ${start} of ${path}`);
  return `loses power, and with it ${ranges.join(', ')}${more}`;
}

/** Returns the text and caption for the beginning or the end of a fault at a boundary. */
function boundaryWords({
  operation,
  args: { kind, service },
  effect = 'it had no effect',
}: ControlCall): Words {
  const { boundary, name, text } = boundaryFaults[kind!];
  if (operation === 'fault.end') return [`has its fault ended (${name}): ${effect}`, 'fault ends'];
  return [boundary === 'service link' ? `${text} the service ${service}` : text, name];
}

/** Returns the text and caption for a fault or repair other than that of a link. */
function wordsOf(call: ControlCall): Words {
  const { operation, args, lost } = call;
  const { how, powerLoss, isCut, isDown, path, kind, config } = args;
  if (kind) return boundaryWords(call);
  if (powerLoss) return [powerLossText(lost), 'power loss'];
  const words: Partial<Record<ControlCall['operation'], Words>> = {
    'node.stop': how === 'kill' ? ['is killed', 'killed'] : ['is stopped cleanly', 'stopped'],
    'node.start': [startText(config), 'started'],
    'node.pause': ['is paused', 'paused'],
    'node.resume': ['is resumed', 'resumed'],
    'node.wipe': ['is wiped: its disk is empty', 'wiped'],
    'node.isolate': isCut ? ['is cut off from all nodes', 'cut off'] : ['is connected again', 'connected'],
    'disk.write': [`has its file ${path} written`, 'file written'],
    'disk.truncate': [`has its file ${path} truncated`, 'truncated'],
    'disk.remove': [`has ${path} removed`, 'file removed'],
    'disk.fail': ['has a log directory that fails', 'disk fails'],
    'disk.mend': ['has its log directory back', 'disk back'],
    'remote.write': ['has an object written', 'written'],
    'remote.remove': ['has an object removed', 'removed'],
    'remote.set': isDown ? ['is taken down', 'down'] : ['is back', 'back'],
  };
  return words[operation]!;
}

/** Describes a start with the settings that it changes. A setting that may hold a secret has no value. */
function startText(config: ControlCall['args']['config'] = {}): string {
  const settings = Object.entries(config).map(([name, value]) =>
    /password|secret|jaas|key/i.test(name) ? name : `${name}=${value}`,
  );
  return settings.length === 0 ? 'is started' : `is started with ${settings.join(', ')}`;
}
