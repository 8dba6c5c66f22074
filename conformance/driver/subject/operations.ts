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
import type { SecuredProtocol } from '../security/access.ts';
import type { BoundaryFault, OfferedFault } from './boundary-faults.ts';

export interface Account {
  /** The user name of SASL, and the name that `wire.open` takes. */
  readonly name: string;
  /** The principal as ACLs name it: `User:ann`. */
  readonly principal: string;
  readonly password?: string;
  /** The SASL mechanisms with which a case can log in itself. OAUTHBEARER means unsecured tokens. */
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

/** The default of `maxBytes` in `wire.receive`. */
export const usualFrameBytes: number = 16 * 1024 * 1024;
