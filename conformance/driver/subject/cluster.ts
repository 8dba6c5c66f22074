import type { BoundaryFault, OfferedFault } from './boundary-faults.ts';
import type { Design } from './design.ts';
import type { KnownBugId } from './known-bugs.ts';
import type { PowerLoss, RemoteObject } from './operations.ts';
import type { Limits, RemoteTier, Waits } from './subject.ts';

/**
 * Stops, starts and damages the subject's nodes. A call for which the subject lacks the capability ends the
 * case as untestable.
 */
export interface Cluster {
  /** The ids of the brokers. In ZooKeeper mode the controller is the first, so they are not always sorted. */
  readonly nodes: readonly number[];
  /** The nodes that are only controllers. They can be stopped, started and paused like the others. */
  readonly controllers: readonly number[];
  /** The first of `controllers`, if there is one. */
  readonly controller?: number;
  /**
   * The controllers have a protocol of their own. A case that connects to one is untestable, so it cannot
   * tell which is active.
   */
  readonly hasOwnControllers?: boolean;
  /**
   * The brokers keep the metadata themselves: it changes only while a majority of them runs and is connected.
   */
  readonly linksCarryMetadata?: boolean;
  /** ZooKeeper, in ZooKeeper mode. It can be stopped, started, paused and cut off like the others. */
  readonly zookeeper?: number;
  /** @internal Applies `--timeout-scale` to a time. */
  scaled(ms: number): number;
  /** The times that the subject states, not yet scaled. One that it does not state is absent. */
  readonly waits: Waits;
  /** What the subject states about its storage, and the faults that `beginFault` takes. */
  readonly design: Design;
  /** The writes after which the subject has taken a snapshot and begun a segment, if it states them. */
  readonly burst?: Limits['burst'];
  /** What the subject states about its remote tier; absent if it has Kafka's, or none. */
  readonly remoteTier?: RemoteTier;
  /** The objects of the remote tier. It needs the capability `objects`. */
  readonly remote: RemoteObjects;
  /**
   * Whether the subject is a release of Apache Kafka with this known bug. Only then may a case leave out
   * `part`, which the result then lists with the bug.
   */
  avoidsKnownBug(id: KnownBugId, part: string): boolean;
  /**
   * Stops a node. A kill with `powerLoss` also takes unsynced data. `bySignal` is true after a kill: the case
   * ends if a clean stop needed a kill, or if the node ended by itself before its kill.
   */
  stop(node: number, how: 'clean' | 'kill', powerLoss?: PowerLoss): Promise<{ bySignal: boolean }>;
  /**
   * Starts a stopped node, with `config` added to its configuration. It waits until a broker answers, unless
   * the cluster may lack a majority.
   */
  start(node: number, config?: Readonly<Record<string, string>>): Promise<void>;
  /**
   * Stops and starts the node, and waits until it answers. `between` can read and change the files of the
   * stopped node.
   */
  restart(node: number, how: 'clean' | 'kill', between?: (disk: NodeDisk) => Promise<void>): Promise<void>;
  /** Whether the node's process (or its simulation) is running. */
  isAlive(node: number): Promise<boolean>;
  /** Freezes a node: its connections stay open, but it does nothing until `resume`. */
  pause(node: number): Promise<void>;
  resume(node: number): Promise<void>;
  /**
   * Empties the disk of a stopped node: it starts with the same id and without data. `noEffect` says why
   * nothing was removed.
   */
  wipe(node: number): Promise<{ noEffect?: string }>;
  /** Cuts a node off from all others, by `partition` or `isolate`; `rejoin` ends that. */
  isolate(node: number): Promise<void>;
  rejoin(node: number): Promise<void>;
  /** Holds back all bytes that `from` sends to `to`. */
  cut(from: number, to: number): Promise<void>;
  /**
   * Holds back the responses of one API that `from` sends to `to`. An adapter may cut the whole link instead.
   */
  holdResponses(from: number, to: number, apiKey: number): Promise<void>;
  /** Delays all bytes that `from` sends to `to`. */
  slow(from: number, to: number, delayMs: number): Promise<void>;
  /** Ends a cut or delay; held bytes arrive now. */
  mend(from: number, to: number): Promise<void>;
  /** Says why an offered fault cannot reach these nodes, as when they have no files. */
  whyUnused(fault: OfferedFault): Promise<string | undefined>;
  /** Begins a fault at the connections, the services or the disk of a node. */
  beginFault(fault: BoundaryFault): Promise<void>;
  /**
   * Whether the event that a disk fault waits for, such as the rename of a file, has occurred. Kill the node
   * before you end such a fault.
   */
  hasStruck(fault: BoundaryFault): Promise<boolean>;
  /** Ends a fault, and returns whether it had an effect. */
  endFault(fault: BoundaryFault): Promise<boolean>;
  /** The files below one entry of `log.dirs`, by default the first. */
  disk(node: number, directory?: number): NodeDisk;
  /**
   * Makes a log directory inaccessible, also under a running node; `mendDirectory` makes it accessible again.
   */
  failDirectory(node: number, directory: number): Promise<void>;
  mendDirectory(node: number, directory: number): Promise<void>;
}

/** The objects of the remote tier, by their keys. */
export interface RemoteObjects {
  list(prefix?: string): Promise<RemoteObject[]>;
  read(key: string): Promise<Uint8Array>;
  write(key: string, bytes: Uint8Array): Promise<void>;
  remove(key: string): Promise<void>;
  /** Begins or ends an outage of the whole remote tier. */
  setDown(isDown: boolean): Promise<void>;
}

/** Files of one node, by path relative to one of its log directories. */
export interface NodeDisk {
  list(path: string): Promise<{ name: string; directory: boolean; sizeBytes: number }[]>;
  read(path: string): Promise<Uint8Array>;
  /** Writes a file, and creates missing parent directories. */
  write(path: string, bytes: Uint8Array): Promise<void>;
  truncate(path: string, sizeBytes: number): Promise<void>;
  remove(path: string): Promise<void>;
}
