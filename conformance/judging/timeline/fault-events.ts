/**
 * Describes the faults and repairs of a test as events of its timeline, such as "node 2 is killed". Cutting a
 * node off takes one call for each of its links, and such a *row* of calls becomes one event.
 */

import { boundaryFaults } from '../../driver/subject/boundary-faults.ts';
import type { ControlCall } from '../acknowledged/state/cluster-watch.ts';
import type { TimelineEvent } from '../acknowledged/state/events.ts';
import { isRepair, targetOf } from '../acknowledged/state/faults.ts';

export interface FaultEvent extends TimelineEvent {
  /** The time of the repair of a fault that lasts, or `Infinity` if there was none. */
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
