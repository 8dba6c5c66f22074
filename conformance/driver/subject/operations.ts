/**
 * The operations that every adapter implements: the only way from a case to its subject. Also for subjects in
 * the same process, arguments and results are converted to JSON and back, so the reference broker gets no
 * special access.
 *
 * Shape   `noun.verb`; int64 is a decimal string, bytes are base64. JSON Schemas:
 *         spec/schemas/operation.schema.json, answer.schema.json.
 * Errors  an answer is `ok`, `error {code, definite, message}` or `unsupported {feature, reason}`.
 * Source  OURS; `definite` is taken from Maelstrom, `unsupported` from Bowtie.
 */
import type { Access, SecuredProtocol } from '../security/access.ts';
import type { BoundaryFault, OfferedFault } from './boundary-faults.ts';

export const capabilities = [
  'wire',
  'lifecycle',
  'config',
  'disk',
  'time',
  /** `node.stop` can kill a node. */
  'crash',
  /** `node.stop` takes `powerLoss`. */
  'powerLoss',
  /** Clusters of several brokers. */
  'nodes',
  /** `cluster.start` takes `controllers`. */
  'controllers',
  /** `node.pause` and `node.resume`. */
  'pause',
  /** `node.wipe`. */
  'wipe',
  /** `node.isolate`. A subject with `links` does not need it. */
  'isolate',
  /** `link.set`. */
  'links',
  /** ZooKeeper mode: `cluster.start` names ZooKeeper. */
  'zookeeper',
  /** ZooKeeper mode: `cluster.start` takes `controllers`, and a node can be started in KRaft mode. */
  'migration',
  /** `wire.listen` and `wire.accept`. */
  'listen',
  /** `account.take`, and `wire.open` with an account. */
  'accounts',
  /** Accounts, and an authorizer that refuses what no ACL allows. */
  'acls',
  /** Accounts, and `wire.open` on a SASL listener without a login. */
  'sasl',
  /** `wire.open` on a TLS listener. */
  'tls',
  /**
   * A remote tier for topics. Unless the subject describes it in `remoteTier`, `cluster.start` gets
   * `remote.log.storage.system.enable=true`, and supplies an empty one.
   */
  'remote',
  /** `remote.*`: the objects of the remote tier. */
  'objects',
] as const;
/**
 * Something that an adapter can do with its broker, such as a restart. A case runs only if the subject has
 * those that it needs.
 */
export type Capability = (typeof capabilities)[number];

/** A case that needs one of these runs on a secured cluster. */
export const securityCapabilities: readonly Capability[] = ['accounts', 'acls', 'sasl', 'tls'];

export interface Account {
  /** The user name of SASL, and the name that `wire.open` takes. */
  readonly name: string;
  /** As ACLs name it: `User:ann`. */
  readonly principal: string;
  readonly password?: string;
  /** Those with which a case can log in itself. OAUTHBEARER means unsecured tokens. */
  readonly mechanisms: readonly string[];
}

/** A listener of a secured cluster, and the TLS handshake with it. */
export interface ListenerChoice {
  /** `SASL` is any listener with SASL. */
  readonly protocol: SecuredProtocol | 'SASL';
  /**
   * The client shows a certificate that is made for this subject (RFC 2253). A `foreign` one is of an
   * authority that is not trusted.
   */
  readonly certificate?: { readonly subject: string; readonly flaw?: 'expired' | 'foreign' };
  readonly tlsVersion?: 'TLSv1.2' | 'TLSv1.3';
  /** No handshake: the bytes of the case go to the port as they are. */
  readonly withoutTls?: boolean;
}

/** The id of a node, and the host and port at which clients reach it. */
export interface NodeAddress {
  readonly id: number;
  readonly host: string;
  readonly port: number;
}

/** A node or service that the runner has started, for a user who debugs it. */
export interface NodeDescription {
  readonly name: string;
  readonly address: NodeAddress;
  readonly pid?: number | undefined;
  readonly state: 'running' | 'paused' | 'stopped';
  readonly dataDir: string;
}

/** A path in a log directory of a node. */
export interface DiskPath {
  node: number;
  path: string;
  /** Index in the node's `log.dirs`, by default 0. */
  directory?: number;
}

export interface RemoteObject {
  /** Its path in the remote tier, with `/` between the parts. */
  readonly key: string;
  readonly sizeBytes: number;
}

/** A request or response on a connection between two nodes. `atMs` counts from the start of the recording. */
export interface LinkFrame {
  from: number;
  to: number;
  connection: number;
  isRequest: boolean;
  atMs: number;
  frame: string;
}

/** What becomes of unsynced data at the end of a file: the file is shorter, or has zeros there. */
export const powerLosses = ['cut', 'zeros'] as const;
export type PowerLoss = (typeof powerLosses)[number];

/** Bytes of a node's file that a power loss has taken. The end is exclusive. */
export interface LostRange {
  readonly path: string;
  readonly start: number;
  readonly end: number;
}

/** Arguments and answers of each operation. */
export interface Operations {
  /**
   * Starts the cluster, or connects to a running one, which rejects a non-empty `config`. `config` has
   * Kafka's broker configurations. The subject creates `log.dirs` and `metadata.log.dir` below a directory of
   * its own. `nodes` is the number of brokers, by default 1, and `controllers` the number of nodes that are
   * only controllers; without it the subject decides. The answer names their ids, which `wire.open`,
   * `link.set` and the operations on nodes take too: `controllers`, or `controller` where there is one. In
   * ZooKeeper mode `zookeeper` is ZooKeeper's address; the same operations take its id. There `controllers`
   * are KRaft controllers, which are not started: `node.start` starts them, and starts brokers in the mode
   * that `process.roles` and `zookeeper.metadata.migration.enable` say. `secured` asks for the accounts,
   * authorizer and listeners that the subject lists in `capabilities`. Answer when the Metadata of each
   * broker lists all brokers.
   */
  'cluster.start': {
    args: { config: Record<string, string>; nodes?: number; controllers?: number; secured?: boolean };
    ok: { nodes: NodeAddress[]; controller?: number; controllers?: number[]; zookeeper?: NodeAddress };
  };
  'cluster.stop': { args: Record<never, never>; ok: Record<never, never> };
  /**
   * `kill` is SIGKILL or its simulation. Returns when the process has ended; `bySignal` says whether a signal
   * ended it. A kill with `powerLoss` also takes data that was not synced; `lost` may list it. `noEffect`
   * says why nothing could be taken, and `skipped` names the files that were left as they were.
   */
  'node.stop': {
    args: { node: number; how: 'clean' | 'kill'; powerLoss?: PowerLoss };
    ok: { bySignal: boolean; lost?: LostRange[]; noEffect?: string; skipped?: string[] };
  };
  /** Starts a stopped node on the same data and address. */
  'node.start': { args: { node: number; config?: Record<string, string> }; ok: { node: NodeAddress } };
  'node.alive': { args: { node: number }; ok: { alive: boolean; exit?: string } };
  /**
   * Freezes the process (SIGSTOP, or its simulation): its connections stay open. Returns when it does nothing
   * any more.
   */
  'node.pause': { args: { node: number }; ok: Record<never, never> };
  'node.resume': { args: { node: number }; ok: Record<never, never> };
  /**
   * Empties the disk of a stopped node: it starts with the same id and without data. `noEffect` says why
   * nothing was removed.
   */
  'node.wipe': { args: { node: number }; ok: { noEffect?: string } };
  /** Cuts a node off from all other nodes, or ends that. Clients may still reach it. */
  'node.isolate': { args: { node: number; isCut: boolean }; ok: Record<never, never> };
  /**
   * Sets the link from one node to another: the bytes that `from` sends to `to`, on all connections between
   * them. A cut link holds them back and delivers them when it is open again; `delayMs` delays them. Without
   * these fields the link is normal. `apiKey` limits a cut to the connections that `to` has opened and whose
   * last request has this API key. An adapter may ignore it.
   */
  'link.set': {
    args: { from: number; to: number; isCut?: boolean; delayMs?: number; apiKey?: number };
    ok: Record<never, never>;
  };
  /**
   * Returns the frames that have arrived between nodes since the last call, in order. The first call begins
   * the recording.
   */
  'link.record': { args: Record<never, never>; ok: { frames: LinkFrame[] } };
  /**
   * Returns an account: a `user` without permissions that is not among `except`, or an `administrator`. If
   * possible it has the `mechanism`. `isScramSettable`: the runner may give it SCRAM credentials for its
   * password, and delete them.
   */
  'account.take': {
    args: { role: 'user' | 'administrator'; except: string[]; mechanism?: string };
    ok: { account: Account; isScramSettable?: boolean };
  };
  /**
   * Opens a connection that is ready for requests: the adapter does TLS and the login, as `account` if there
   * is one. With `listener` it does no SASL login, and after a refused TLS handshake it returns a connection
   * that is closed.
   */
  'wire.open': {
    args: { node: number; account?: string; listener?: ListenerChoice };
    ok: { connection: number };
  };
  'wire.send': { args: { connection: number; bytes: string }; ok: Record<never, never> };
  /**
   * Waits for one complete frame and returns its payload. `timedOut`: no frame came within `timeoutMs`, and
   * the connection is still open. A frame above `maxBytes`, by default 16 MiB, may be refused unread with the
   * error `FRAME_TOO_LARGE`.
   */
  'wire.receive': {
    args: { connection: number; timeoutMs: number; maxBytes?: number };
    ok: { frame: string } | { closed: true } | { timedOut: true };
  };
  /** Closes a connection or a listener. */
  'wire.close': { args: { connection: number }; ok: Record<never, never> };
  /** Opens a port to which the nodes of the cluster can connect. */
  'wire.listen': { args: Record<never, never>; ok: { listener: number; host: string; port: number } };
  /** Waits for a connection to the port. The operations on connections take it like one from `wire.open`. */
  'wire.accept': {
    args: { listener: number; timeoutMs: number };
    ok: { connection: number } | { timedOut: true };
  };
  /**
   * Advances a virtual clock, or waits on a real one. A real clock may tell the time afterwards, by which
   * waits notice slow reads.
   */
  'time.advance': { args: { ms: number }; ok: { monotonicMs?: number } };
  'time.now': { args: Record<never, never>; ok: { monotonicMs: number; wallMs: number } };
  /**
   * Paths are relative to one log directory of the node: the first of `log.dirs`, or the one with this index.
   * Only on a stopped node, except `disk.list` and `disk.read`. `disk.write` creates missing parent
   * directories.
   */
  'disk.list': {
    args: DiskPath;
    ok: { entries: { name: string; directory: boolean; sizeBytes: number }[] };
  };
  'disk.read': {
    args: DiskPath & { position?: number; length?: number };
    ok: { bytes: string };
  };
  'disk.write': { args: DiskPath & { bytes: string }; ok: Record<never, never> };
  'disk.truncate': { args: DiskPath & { sizeBytes: number }; ok: Record<never, never> };
  'disk.remove': { args: DiskPath; ok: Record<never, never> };
  /**
   * Simulates a disk failure: files of the directory can no longer be opened, created or renamed. Works on a
   * running node too.
   */
  'disk.fail': { args: { node: number; directory?: number }; ok: Record<never, never> };
  /** Ends the simulated failure; all files are as before. */
  'disk.mend': { args: { node: number; directory?: number }; ok: Record<never, never> };
  /**
   * The objects of the remote tier whose keys begin with `prefix`. Like the other `remote.*` operations it
   * works while the nodes run.
   */
  'remote.list': { args: { prefix: string }; ok: { objects: RemoteObject[] } };
  'remote.read': { args: { key: string }; ok: { bytes: string } };
  'remote.write': { args: { key: string; bytes: string }; ok: Record<never, never> };
  'remote.remove': { args: { key: string }; ok: Record<never, never> };
  /**
   * While the remote tier is down, the nodes can neither read nor write it. Afterwards all objects are as
   * before.
   */
  'remote.set': { args: { isDown: boolean }; ok: Record<never, never> };
  /** Says why one of the `offeredFaults` cannot reach the nodes of this cluster, if it cannot. */
  'fault.probe': { args: OfferedFault; ok: { whyUnused?: string } };
  /** Begins one of the `offeredFaults` of the subject, at the connections, services or disk of a node. */
  'fault.begin': { args: BoundaryFault; ok: Record<never, never> };
  /**
   * Says whether a fault at the disk has met its moment. The runner then kills the node, and ends the fault.
   */
  'fault.poll': { args: BoundaryFault; ok: { hasStruck: boolean } };
  /** Ends a fault. `effect` is absent if it had none. */
  'fault.end': { args: BoundaryFault; ok: { effect?: string } };
}

/** The name of an operation on a broker, such as `cluster.start`. */
export type OperationName = keyof Operations;
export type OperationError = { code: string; definite: boolean; message: string };
/** The answer to an operation on a broker: its result, an error, or that it is unsupported. */
export type Answer<Name extends OperationName> =
  | { ok: Operations[Name]['ok'] }
  | { error: OperationError }
  | { unsupported: { feature: string; reason: string } };

/** The longest times that a subject states for its background work, in milliseconds of its clock. */
export interface Waits {
  /** Until a lost leader or coordinator is replaced. */
  readonly failoverMs?: number;
  /** Until retention has been applied to a log. */
  readonly retentionMs?: number;
  /** Until a log that can be compacted has been cleaned. */
  readonly compactionMs?: number;
  /**
   * Until a closed segment is only in the remote tier, and until retention has been applied to a tiered
   * topic.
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

/** What a subject or its account is limited to. */
export interface Limits {
  /** How the names of all topics, groups and transactional ids begin; by default `ktck-`. */
  readonly prefix?: string;
  /** The only one that topics may have. */
  readonly replicationFactor?: number;
  /** At a time. */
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

/** The default of `maxBytes` in `wire.receive`. */
export const usualFrameBytes: number = 16 * 1024 * 1024;

export interface OutputLine {
  /** By `performance.now()`. */
  readonly atMs: number;
  readonly text: string;
  /** The text says how the process ended. */
  readonly isExit?: boolean;
}

/** What a node or a service has printed, without the runner's secrets. */
export interface NodeOutput {
  /** The id of a node, the name of a service, or `wholeSubject`. */
  readonly node: number | string;
  /** Its KTCK_NODE_ID. */
  readonly startedAs?: number;
  /** Of a process that is no node itself: the nodes with which the runner has stopped it. */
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
   * With the capability `config`: why the subject cannot be given this broker configuration, or `undefined`.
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
  /** With it, the exit of a node is reported as a crash even if no case asks for that node. */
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
  /** Of a proxy: opens a cluster like the one behind it, on which the runner repeats failed cases. */
  readonly openUpstream?: () => Promise<Subject>;
  /** Of a proxy: the brokers behind it. No response may have their addresses. */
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
