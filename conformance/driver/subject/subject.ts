/**
 * What the runner knows about the broker under test. Brokers differ in what ktck can do with them, in how
 * long their background work takes, and in their limits. An `Adapter` opens a `Subject`, which states these
 * facts and performs the operations of operations.ts.
 */
import type { Access } from '../security/access.ts';
import type { OfferedFault } from './boundary-faults.ts';
import type { Capability } from './capabilities.ts';
import type { Answer, NodeAddress, OperationName, Operations } from './operations.ts';

/** The longest times that a subject states for its background work, in milliseconds of its clock. */
export interface Waits {
  /** The time until a lost leader or coordinator is replaced. */
  readonly failoverMs?: number;
  /** The time until retention has been applied to a log. */
  readonly retentionMs?: number;
  /** The time until a log that can be compacted has been cleaned. */
  readonly compactionMs?: number;
  /**
   * The time until a closed segment is only in the remote tier, and until retention has been applied to a
   * tiered topic.
   */
  readonly tieringMs?: number;
}

/** The remote tier of a subject that has it without broker settings from the runner. */
export interface RemoteTier {
  /** The topic settings with which records move there as soon as possible; by default Kafka's. */
  readonly topicConfig?: Readonly<Record<string, string>>;
  /**
   * With these settings, a segment is closed after at most so many bytes. Without it the runner sets
   * `segment.bytes`.
   */
  readonly segmentBytes?: number;
  /**
   * `visible`, the default: ListOffsets −4 shows where the local records begin. `hidden`: it does not.
   * `none`: all records are remote.
   */
  readonly boundary?: 'visible' | 'hidden' | 'none';
}

/** The broker setting by which a case asks for a remote tier. */
export const remoteTierSetting = 'remote.log.storage.system.enable';

/** The limits of a subject or of its account. */
export interface Limits {
  /** How the names of all topics, groups and transactional ids begin; by default `ktck-`. */
  readonly prefix?: string;
  /** The only replication factor that topics may have. */
  readonly replicationFactor?: number;
  /** The most topics that may exist at a time. */
  readonly maxTopics?: number;
  /** The most bytes of records for one partition in one Produce request. */
  readonly maxRecordBytes?: number;
  /** Smaller segments are accepted, but not used. Cases then use segments of 1 MiB. */
  readonly minSegmentBytes?: number;
  /**
   * After so many Produce requests, with so many bytes in all, the subject has taken a snapshot and begun a
   * segment.
   */
  readonly burst?: { readonly writes?: number; readonly bytes?: number };
  readonly maxConnectionsPerSecond?: number;
}

/** The feature that is unsupported while cases hold all the topics that the subject allows. */
export const topicLimit = 'limits.maxTopics';

export const prefixOf = (limits: Limits | undefined): string => limits?.prefix ?? 'ktck-';

/** A node or service that the runner has started, for a user who debugs it. */
export interface NodeDescription {
  readonly name: string;
  readonly address: NodeAddress;
  readonly pid?: number | undefined;
  readonly state: 'running' | 'paused' | 'stopped';
  readonly dataDir: string;
}

export interface OutputLine {
  /** When the line was printed, by `performance.now()`. */
  readonly atMs: number;
  readonly text: string;
  /** The text says how the process ended. */
  readonly isExit?: boolean;
}

/** What a node or a service has printed, without the runner's secrets. */
export interface NodeOutput {
  /** The id of a node, the name of a service, or `wholeSubject`. */
  readonly node: number | string;
  /** The KTCK_NODE_ID with which the node was started. */
  readonly startedAs?: number;
  /** If the process is no node itself, the nodes with which the runner has stopped it. */
  readonly stoppedWith?: readonly number[];
  readonly lines: readonly OutputLine[];
}

/** The end of a node that the runner had not stopped. */
export interface NodeExit {
  readonly node: number;
  /** How the process ended, with the line of its output that says why. */
  readonly how: string;
  /** The node had not answered since its last start. */
  readonly isAtStart: boolean;
  /** When the adapter has noticed it, by `performance.now()`. */
  readonly atMs?: number;
  /** What the adapter has seen or done that lets a correct node exit. */
  readonly cause?: string | undefined;
}

/** The nodes of the current cluster that have ended by themselves. */
export interface ExitReports {
  /** Returns the exits since the last call, oldest first. */
  take(): readonly NodeExit[];
  /** Waits until the adapter knows of every node that has ended so far. */
  settle(): Promise<void>;
}

/** The source of output that is not told apart by node. */
export const wholeSubject = 'the subject';

/** The broker or cluster under test, as its adapter provides it. */
export interface Subject {
  readonly name: string;
  readonly version: string;
  readonly address: string;
  readonly capabilities: ReadonlySet<Capability>;
  /** `virtual`: simulated, waiting takes no real time. */
  readonly clock: 'virtual' | 'real';
  /**
   * The address whose known bugs it has, such as `apache-kafka@4.3.1`, or `none`. By default a broker has
   * those of the release whose APIs and versions it advertises.
   */
  readonly knownAs?: string;
  /** Topics outlive a cluster that the runner stops, so each case deletes its own. */
  readonly keepsTopics?: boolean;
  /** The stores of a cluster are discarded with it, so no topic is left over. `openAnother` implies this. */
  readonly discardsStorage?: boolean;
  readonly waits?: Waits;
  /** The waits that follow from the broker's settings, but are longer than the run allows. */
  readonly excessiveWaits?: Waits;
  readonly limits?: Limits;
  readonly remoteTier?: RemoteTier;
  /**
   * `cluster.start` keeps a running cluster if it is healthy, so the runner stops only one that a case has
   * harmed.
   */
  readonly reusesClusters?: boolean;
  /** The runner starts its clusters, but may not stop a node cleanly and start it again. */
  readonly refusesRestart?: boolean;
  /**
   * The `commands` of a subject file start the nodes, so the runner has neither their processes nor their
   * files.
   */
  readonly startsByCommands?: boolean;
  /** The runner has put the data of the nodes on a file system that ignores letter case. */
  readonly hasCaseInsensitiveFiles?: boolean;
  /** `node.stop` and `node.start` act on all nodes at once, because one process runs them. */
  readonly stopsAllNodes?: boolean;
  /**
   * `true`: the brokers may be their own controllers, so that a cut between two of them can disturb more than
   * replication, and they need a majority. `false`: the subject states that the metadata is kept elsewhere.
   */
  readonly linksCarryMetadata?: boolean;
  /** The numbers that `cluster.start` takes as `controllers`, if it does not take all. */
  readonly controllerCounts?: readonly number[];
  /** Its controllers have a protocol of their own: cases can disturb them, but cannot connect to them. */
  readonly hasOwnControllers?: boolean;
  /** The brokers of its largest cluster, if that is known. */
  readonly mostBrokers?: number;
  /** The faults that `fault.begin` takes. */
  readonly offeredFaults?: readonly OfferedFault[];
  /** Sentences for the summary about faults that this machine or this setup leaves out. */
  readonly faultLimits?: readonly string[];
  /** Whether a partition with one replica survives the loss of its leader, if the subject states that. */
  readonly hasSharedStorage?: boolean;
  /** The subject claims that a node which has lost its disk helps no outdated node to win an election. */
  readonly survivesWipedVoter?: boolean;
  /**
   * The subject claims that it syncs every write before it acknowledges it, so that no power loss takes one.
   */
  readonly syncsEveryWrite?: boolean;
  /**
   * Says why a subject with the capability `config` cannot be given this broker configuration, if it cannot.
   */
  readonly configFault?: (name: string) => string | undefined;
  /** Performs one operation, and returns its result, its error, or that it is unsupported. */
  call<Name extends OperationName>(operation: Name, args: Operations[Name]['args']): Promise<Answer<Name>>;
  /** The subject's standard error output since the last call, at most 64 KiB. */
  diagnostics(): string;
  /**
   * The output of the current cluster since this time of `performance.now()`, for the report of a failure.
   */
  readonly outputs?: (sinceMs: number) => readonly NodeOutput[];
  /** Reports the exits of nodes, so that one counts as a crash even if no case asks for that node. */
  readonly exits?: ExitReports;
  /** Reads a virtual clock without an operation, for the times in reports. */
  readonly virtualMs?: () => number;
  /** The nodes and services of the running cluster, for `--hold` and `--keep-data`. */
  readonly describeNodes?: () => NodeDescription[];
  /** Stops what the adapter has started, and closes its connections. */
  stop(): Promise<void>;
  /**
   * Opens another subject of the same kind, whose cluster runs at the same time. Absent if only one cluster
   * is possible.
   */
  readonly openAnother?: () => Promise<Subject>;
  /** Opens a cluster like the one behind a proxy, on which the runner repeats failed cases. */
  readonly openUpstream?: () => Promise<Subject>;
  /** Lists the brokers behind a proxy. No response may have their addresses. */
  readonly hiddenBrokers?: () => readonly NodeAddress[];
}

/** Opens a subject by its address; throws `SubjectUnavailable` (exit code 69) if that fails. */
export interface Adapter<Opened = Subject> {
  readonly scheme: string;
  open(address: string, options: AdapterOptions): Promise<Opened>;
}

/** Sends the connections for an advertised address to another address. */
export interface AddressMapping {
  /** A missing part matches every host or port. */
  readonly from: { readonly host?: string; readonly port?: number };
  /** A missing part stays as it is advertised. */
  readonly to: { readonly host?: string; readonly port?: number };
}

/** The settings of a run that an adapter gets when it opens its subject. */
export interface AdapterOptions {
  readonly seed: number;
  /** The Kafka release to test against, for subjects that support several. */
  readonly release?: string | undefined;
  readonly allowRemote: readonly string[];
  /** The mappings of `--connect-to`. The first one that matches applies. */
  readonly connectTo?: readonly AddressMapping[];
  /** The login of `--command-config` or of the subject file. */
  readonly access?: Access;
  /** The limits that the subject file states. */
  readonly limits?: Limits | undefined;
  /** The topics that the subject file names as the broker's own. A `*` at the end stands for any text. */
  readonly internalTopics?: readonly string[] | undefined;
  /** Multiplies the time limits of the adapter. */
  readonly timeoutScale?: number;
  readonly workDirectory: string;
  /**
   * Creates a file for the whole output of a node, a service or a command, and returns its path, if it can.
   */
  readonly outputFile?: (name: string) => string | undefined;
  readonly progress: (line: string) => void;
  /**
   * Is aborted when `--fail-fast` ends the run. From then on the adapter should not wait for nodes to stop in
   * good order.
   */
  readonly hurry?: AbortSignal | undefined;
}

/** An adapter throws this if its subject cannot be started or reached. The run ends with the message. */
export class SubjectUnavailable extends Error {
  override readonly name = 'SubjectUnavailable';
}
