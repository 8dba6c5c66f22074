/**
 * The faults of a simulation as data: one that is left out changes none of the others.
 *
 * Shape   `planFaults` chooses them before the run. Each kind has its own random numbers.
 * Units   virtual milliseconds since the beginning.
 */
import type { ApiName } from '../../spec/protocol/api-keys.ts';
import type { Random } from '../core/ports/random.ts';
import type { LinkName, Span } from '../hosts/sim/faults.ts';
import type { RemoteState } from '../hosts/sim/sim-remote-store.ts';
import { FAILING_DIRECTORIES } from './config-of-run.ts';
import { type DerivedFiles, derivedFiles, type Harm } from './derived-files.ts';
import { type Layout, layoutOf, type Mode, type Size } from './layout.ts';

export const faultKinds = ['crash', 'pause', 'cut', 'slow', 'late', 'hold', 'disk', 'directory'] as const;
/** The kinds of faults in a simulation with tiered storage. */
export const tieredFaultKinds = [...faultKinds, 'remote', 'files', 'start'] as const;
export type FaultKind = (typeof tieredFaultKinds)[number];

export type PlannedFault = Span &
  (
    | { readonly kind: 'crash'; readonly node: number; readonly how: 'clean' | 'kill' | 'crash' }
    | { readonly kind: 'pause'; readonly node: number }
    | { readonly kind: 'cut'; readonly links: readonly LinkName[] }
    | { readonly kind: 'slow'; readonly links: readonly LinkName[]; readonly delayMs: number }
    /**
     * Each request and response of one API takes up to `delayMs` longer, so that those of other APIs overtake
     * it.
     */
    | {
        readonly kind: 'late';
        readonly links: readonly LinkName[];
        readonly api: ApiName;
        readonly delayMs: number;
      }
    /** The connections of one API deliver nothing until the end: all of them, or only the first. */
    | {
        readonly kind: 'hold';
        readonly links: readonly LinkName[];
        readonly api: ApiName;
        readonly isSingle: boolean;
      }
    /** The disk answers `code` to some calls, after `after` calls that succeed. */
    | {
        readonly kind: 'disk';
        readonly node: number;
        readonly code: 'EIO' | 'ENOSPC';
        readonly call: string;
        readonly after: number;
        readonly times: number;
      }
    /**
     * One log directory of a running broker fails. At the end it is repaired, and the broker is restarted.
     */
    | {
        readonly kind: 'directory';
        readonly node: number;
        readonly path: string;
        readonly after: number;
        readonly how: 'clean' | 'kill';
      }
    /**
     * The remote tier is slow, fails, or carries out a write or a removal after it has reported a failure.
     */
    | ({ readonly kind: 'remote' } & RemoteState)
    /** A broker ends, and starts again without these files or with damaged ones. */
    | {
        readonly kind: 'files';
        readonly node: number;
        readonly how: 'clean' | 'kill';
        readonly files: readonly DerivedFiles[];
        readonly harm: Harm;
      }
    /** A broker starts later than the others, with these further settings in its file. */
    | { readonly kind: 'start'; readonly node: number; readonly config: Readonly<Record<string, string>> }
  );

type RepeatedKind = Exclude<FaultKind, 'start'>;

/** Between the beginnings of two faults of one kind, on average. */
const PAUSE_MS: Readonly<Record<RepeatedKind, number>> = {
  crash: 3_000,
  pause: 6_000,
  cut: 4_000,
  slow: 8_000,
  late: 4_000,
  hold: 5_000,
  disk: 8_000,
  directory: 8_000,
  remote: 4_000,
  files: 4_000,
};
/** Some runs have few faults of a kind and some have many, since each mixture finds other bugs. */
const PACES = [0.4, 1, 2];
const LEAST_MS = 50;
const MOST_MS: Readonly<Record<FaultKind, number>> = {
  crash: 3_000,
  pause: 4_000,
  cut: 5_000,
  slow: 8_000,
  late: 8_000,
  hold: 10_000,
  disk: 2_000,
  directory: 6_000,
  remote: 4_000,
  files: 1_000,
  start: 6_000,
};
const MOST_DELAY_MS = 300;
/** Longer than a request waits for its response, so that some are sent again before they arrive. */
const MOST_LATE_MS = 4_000;
const LEAST_LATE_MS = 500;
export const DISK_CALLS = ['write', 'sync', 'rename', 'open', 'remove', 'syncDirectory', 'truncate'];
const REMOTE_OPERATIONS = [['put', 'get', 'remove'], ['put', 'remove'], ['put'], ['get']] as const;
/** Longer than a Fetch waits for the remote tier. */
const MOST_REMOTE_DELAY_MS = 1_500;
const REMOTE_FAIL_PERCENTS = [0, 10, 40, 100];
/**
 * Some runs begin no fault in the first part of each period: clients need a cluster that works to get into
 * new states.
 */
const PERIOD_MS = 20_000;
const CALM_MS = [0, 5_000, 10_000];

export interface FaultOptions extends Size {
  readonly kinds: readonly FaultKind[];
  readonly durationMs: number;
  /** Below 1 the faults are shorter, and come as much more often. */
  readonly scale?: number;
  /** Whether the crash of a broker may lose what it has not flushed; by default yes. */
  readonly brokersLoseBytes?: boolean;
}

/** The faults in the order in which they begin. */
export function planFaults(options: FaultOptions, random: Random): PlannedFault[] {
  const { kinds, durationMs, mode, scale = 1 } = options;
  const calmMs = mode === 'quorum' ? 0 : CALM_MS[random.draw('calm', CALM_MS.length)]!;
  const faults = kindsIn(mode, kinds).flatMap((kind) => {
    const draw = (what: string, bound: number): number => random.draw(`${kind} ${what}`, bound);
    if (kind === 'start') return planStart(options, draw);
    const pauseMs = scale * PAUSE_MS[kind] * PACES[draw('pace', PACES.length)]!;
    const found: PlannedFault[] = [];
    for (let at = draw('pause', 2 * pauseMs); at < durationMs; at += 1 + draw('pause', 2 * pauseMs)) {
      const span = { fromMs: at, untilMs: at + LEAST_MS + draw('time', scale * MOST_MS[kind]) };
      const planned = kind === 'files' ? planFiles(options, draw) : [planOne(kind, options, draw)];
      for (const fault of planned) found.push({ ...span, ...fault } as PlannedFault);
    }
    return found;
  });
  return faults
    .filter(({ kind, fromMs }) => kind === 'start' || fromMs % PERIOD_MS >= calmMs)
    .sort((one, other) => one.fromMs - other.fromMs);
}

/**
 * The late and held APIs are those of brokers. A migration begins with all of its brokers. Directories fail
 * in KRaft mode.
 */
export const kindsIn = (mode: Mode, kinds: readonly FaultKind[]): readonly FaultKind[] =>
  kinds.filter(
    (kind) =>
      !(mode === 'quorum' && (kind === 'late' || kind === 'hold')) &&
      !(mode === 'migration' && kind === 'start') &&
      !(mode !== 'kraft' && kind === 'directory'),
  );

type Draw = (what: string, bound: number) => number;

function planOne(kind: Exclude<RepeatedKind, 'files'>, options: FaultOptions, draw: Draw): object {
  const { brokers, brokersLoseBytes = true } = options;
  const layout = layoutOf(options);
  if (kind === 'cut') return { kind, links: planLinks(layout.nodes, draw) };
  if (kind === 'slow')
    return { kind, links: planLinks(layout.nodes, draw), delayMs: 1 + draw('delay', MOST_DELAY_MS) };
  if (kind === 'late') return planLate(layout, draw);
  if (kind === 'hold') return planHold(layout, draw);
  if (kind === 'remote') return { kind, ...planRemote(draw) };
  if (kind === 'directory') return planDirectory(options, draw);
  const node = 1 + draw('node', layout.servers.length);
  if (kind === 'pause') return { kind, node };
  if (kind === 'crash') {
    const worst = node > brokers || brokersLoseBytes ? 'crash' : 'kill';
    return { kind, node, how: ['clean', 'kill', worst, worst][draw('how', 4)] };
  }
  const code = draw('code', 3) === 0 ? 'ENOSPC' : 'EIO';
  const call = DISK_CALLS[draw('call', DISK_CALLS.length)]!;
  return { kind, node, code, call, after: draw('after', 5), times: 1 + draw('times', 3) };
}

/**
 * One broker gets its messages in time, so that it is ahead of the others. Half of the faults delay the news
 * about leaders: LeaderAndIsr of whichever node is the controller in ZooKeeper mode, and otherwise what
 * brokers fetch from controllers.
 */
function planLate({ brokers, controllers, zookeeper, nodes }: Layout, draw: Draw): object {
  const all = nodes.filter((node) => node !== zookeeper); // ZooKeeper has requests of its own.
  const ofControllers = ['Fetch', controllers] as const;
  const senders: readonly (readonly [ApiName, readonly number[]])[] = [
    zookeeper === undefined ? ofControllers : ['LeaderAndIsr', all],
    controllers.length > 0 ? ofControllers : ['LeaderAndIsr', all],
    ['Fetch', [1 + draw('from', brokers.length)]],
    ['AlterPartition', all],
  ];
  const [api, from] = senders[draw('api', senders.length)]!;
  const inTime = 1 + draw('in time', brokers.length);
  const links = from.flatMap((sender) =>
    all.filter((to) => to !== sender && to !== inTime).map((to): LinkName => `${sender}→${to}`),
  );
  return { kind: 'late', links, api, delayMs: LEAST_LATE_MS + draw('delay', MOST_LATE_MS - LEAST_LATE_MS) };
}

/** Holds one kind of connection of one broker. Its metadata can be late while its other requests pass. */
function planHold({ brokers, controllers }: Layout, draw: Draw): object {
  const broker = 1 + draw('broker', brokers.length);
  const others = brokers.filter((node) => node !== broker);
  const deciders = controllers.length > 0 ? controllers : others;
  const from = (nodes: readonly number[]): LinkName[] => nodes.map((node): LinkName => `${node}→${broker}`);
  const to = (nodes: readonly number[]): LinkName[] => nodes.map((node): LinkName => `${broker}→${node}`);

  const isKraft = controllers.length > 0;
  // Half of the holds keep a leader from its metadata and its followers at once, so that it changes its ISR.
  if (isKraft && draw('all fetches', 2) === 0)
    return { kind: 'hold', api: 'Fetch', links: from([...controllers, ...others]), isSingle: false };

  const kinds = [
    { api: isKraft ? 'Fetch' : 'LeaderAndIsr', links: from(deciders) },
    { api: 'Fetch', links: from(others) },
    { api: 'Fetch', links: to(others) },
    { api: 'AlterPartition', links: from(deciders) },
    { api: 'AlterPartition', links: to(deciders) },
    { api: isKraft ? 'BrokerHeartbeat' : 'UpdateMetadata', links: to(deciders) },
  ];
  return { kind: 'hold', ...kinds[draw('api', kinds.length)], isSingle: draw('is single', 2) === 0 };
}

function planDirectory({ brokers }: Size, draw: Draw): object {
  const path = FAILING_DIRECTORIES[draw('path', FAILING_DIRECTORIES.length)];
  const how = ['clean', 'kill'][draw('how', 2)];
  return { kind: 'directory', node: 1 + draw('node', brokers), path, after: draw('after', 5), how };
}

/** Every other run has one. */
function planStart({ brokers }: FaultOptions, draw: Draw): PlannedFault[] {
  if (draw('happens', 2) === 0) return [];
  const span = { fromMs: 0, untilMs: LEAST_MS + draw('time', MOST_MS.start) };
  const config = draw('settings', 3) === 0 ? { 'log.cleanup.policy': 'compact,delete' } : {};
  return [{ ...span, kind: 'start', node: 1 + draw('node', brokers), config }];
}

/**
 * Plans the loss of derived files on one broker, or on all, so that no replica can give a leader what it has
 * lost.
 */
function planFiles(size: Size, draw: Draw): object[] {
  const { brokers } = layoutOf(size);
  const nodes = draw('all', 4) === 0 ? brokers : [1 + draw('node', brokers.length)];
  const surely = draw('file', derivedFiles.length);
  const files = derivedFiles.filter((_, at) => draw('also', 3) === 0 || at === surely);
  const [how, harm] = [['clean', 'kill', 'kill'][draw('how', 3)], ['lose', 'damage'][draw('harm', 2)]];
  return nodes.map((node) => ({ kind: 'files', node, how, files, harm }));
}

function planRemote(draw: Draw): RemoteState {
  const only = REMOTE_OPERATIONS[draw('operations', REMOTE_OPERATIONS.length)]!;
  const delayMs = draw('is slow', 2) * draw('delay', MOST_REMOTE_DELAY_MS);
  const failPercent = REMOTE_FAIL_PERCENTS[draw('failures', REMOTE_FAIL_PERCENTS.length)]!;
  return { only, delayMs, failPercent, latePercent: 50 };
}

/** One direction, both, or all links of one node. */
function planLinks(among: readonly number[], draw: Draw): LinkName[] {
  const nodes = [...among];
  const from = nodes.splice(draw('from', nodes.length), 1)[0]!;
  const to = nodes[draw('to', nodes.length)]!;
  const shape = (['one way', 'both ways', 'whole node'] as const)[draw('shape', 3)]!;
  if (shape === 'one way') return [`${from}→${to}`];
  return (shape === 'both ways' ? [to] : nodes).flatMap((other): LinkName[] => [
    `${from}→${other}`,
    `${other}→${from}`,
  ]);
}
