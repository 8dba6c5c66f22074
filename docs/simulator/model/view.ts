/**
 * What the page shows of a simulated cluster. Plain data, because it goes from the worker to the page.
 *
 * Units   virtual milliseconds since the cluster was ready; ends of logs are exclusive.
 */

export interface RecordView {
  readonly offset: number;
  readonly leaderEpoch: number;
  readonly key: string | undefined;
  /** The value of a record, or `ABORT` or `COMMIT` for a marker. */
  readonly value: string;
  readonly kind: 'plain' | 'transactional' | 'marker';
  /** The position of its batch, in bytes from the start of the segment or the response. */
  readonly position: number;
}

/** The marker that ends the transaction at this offset. The page has only one transactional producer. */
export const markerOf = (records: readonly RecordView[], offset: number): RecordView | undefined =>
  records.find((record) => record.kind === 'marker' && record.offset > offset);

export interface SegmentView {
  readonly baseOffset: number;
  readonly sizeBytes: number;
  readonly index: readonly { readonly offset: number; readonly position: number }[];
}

/** Partition 0 as one broker has it. */
export interface ReplicaView {
  readonly isLeader: boolean;
  readonly leaderEpoch: number;
  readonly highWatermark: number;
  readonly lastStableOffset: number;
  readonly logEndOffset: number;
  readonly records: readonly RecordView[];
  readonly segments: readonly SegmentView[];
  /** Produce requests in the purgatory. */
  readonly waitingProduces: number;
}

/** A voter of the metadata quorum. */
export interface VoterView {
  readonly role: string;
  readonly epoch: number;
  readonly highWatermark: number;
  readonly logEndOffset: number;
}

export interface NodeView {
  readonly id: number;
  readonly kind: 'broker' | 'controller' | 'ZooKeeper';
  readonly state: 'starting' | 'running' | 'stopping' | 'paused' | 'down';
  readonly isCutOff: boolean;
  /** The nodes to which its bytes are held back. */
  readonly cutLinks: readonly number[];
  /** The node acts as the controller. After a pause, two may do so. */
  readonly isActiveController: boolean;
  /** The highest one that the broker has accepted in a request; only if the probe for epochs runs. */
  readonly controllerEpoch: number | undefined;
  /** The broker's replica. While the broker is down, this is its last state. */
  readonly replica: ReplicaView | undefined;
  readonly voter: VoterView | undefined;
}

/** What ZooKeeper or the quorum has stored. */
export interface MetadataView {
  readonly controller: number | undefined;
  readonly controllerEpoch: number;
  readonly brokers: readonly { readonly id: number; readonly epoch: number; readonly isFenced: boolean }[];
  readonly leader: number;
  readonly leaderEpoch: number;
  readonly isr: readonly number[];
  readonly eligibleLeaders: readonly number[];
}

/** The id of the client among the nodes. */
export const CLIENT = 0;

export interface MessageView {
  readonly id: number;
  readonly from: number;
  readonly to: number;
  readonly sentMs: number;
  /** `undefined` while a cut link holds it back. */
  readonly arrivesMs: number | undefined;
  readonly api: string;
  readonly isRequest: boolean;
  /** The name of the first error in a response. */
  readonly error: string | undefined;
  /** Heartbeats, and Fetch without records. */
  readonly isRoutine: boolean;
}

/** One line of what has happened. */
export interface EventView {
  readonly atMs: number;
  readonly text: string;
  readonly requirement: string | undefined;
}

/** Adds an event. */
export type Note = (text: string, requirement?: string) => void;

/** A record that the client has sent. */
export interface WriteView {
  readonly key: string | undefined;
  readonly value: string;
  readonly outcome: 'waiting' | 'acknowledged' | 'failed';
  /** Once it is acknowledged. */
  readonly offset?: number;
}

/** What the client has learned. */
export interface ClientView {
  readonly writes: readonly WriteView[];
  readonly isWaiting: boolean;
  readonly namedController: number | undefined;
  /** The values that the last read has returned. */
  readonly readValues: readonly string[] | undefined;
}

/** A consumer of the group, as it sees itself. */
export interface MemberView {
  readonly number: number;
  readonly state: 'joining' | 'stable' | 'crashed';
  readonly generation: number | undefined;
  readonly partitions: readonly number[];
}

/** A broker has compared the controller epoch of a request with the one that it knows. */
export interface EpochCheck {
  /** Identifies the broker. */
  readonly brokerEpoch: number;
  readonly requestEpoch: number;
  /** After the check. */
  readonly knownEpoch: number;
  readonly error: string | undefined;
}

/** What a probe has seen inside a broker. */
export interface Findings {
  /** The last one in an offset index. */
  readonly lookup?: { readonly baseOffset: number; readonly target: number; readonly position: number };
  /** The offset map of the last cleaning. */
  readonly offsetMap?: Readonly<Record<string, number>>;
  /** The last one of each broker, and the last one of a request with an old epoch. */
  readonly epochChecks?: Readonly<Record<number, EpochCheck>>;
  readonly staleCheck?: EpochCheck;
}

export interface ClusterView {
  readonly nowMs: number;
  readonly nodes: readonly NodeView[];
  readonly metadata: MetadataView;
  readonly client: ClientView;
  readonly members: readonly MemberView[];
  readonly findings: Findings;
  readonly messages: readonly MessageView[];
  readonly events: readonly EventView[];
}

/** The acknowledged records that the leader does not have, unless a later record has the same key. */
export function lostWrites({ nodes, metadata, client: { writes } }: ClusterView): WriteView[] {
  const records = nodes[metadata.leader - 1]?.replica?.records;
  if (records === undefined) return [];
  return writes.filter(
    ({ key, value, outcome }, at) =>
      outcome === 'acknowledged' &&
      !records.some((record) => record.value === value) &&
      (key === undefined || writes.findLastIndex((write) => write.key === key) === at),
  );
}

/**
 * The values of the last read that the leader does not have. Records with a key do not count: compaction may
 * remove them.
 */
export function lostReads({ nodes, metadata, client }: ClusterView): string[] {
  const records = nodes[metadata.leader - 1]?.replica?.records;
  if (records === undefined) return [];
  return client.writes
    .filter(({ key, value }) => key === undefined && client.readValues?.includes(value))
    .map(({ value }) => value)
    .filter((value) => !records.some((record) => record.value === value));
}

/** The values that were acknowledged or read, and that the leader does not have. */
export const lostValues = (view: ClusterView): string[] => [
  ...new Set([...lostWrites(view).map(({ value }) => value), ...lostReads(view)]),
];

export const nodeName = ({ kind, id }: Pick<NodeView, 'kind' | 'id'>): string =>
  kind === 'ZooKeeper' ? kind : `${kind} ${id}`;
