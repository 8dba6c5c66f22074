/**
 * What the page shows of a simulated cluster. Plain data, because it goes from the worker to the page.
 *
 * Units   virtual milliseconds since the cluster was ready; ends of logs are exclusive.
 */

export interface RecordView {
  readonly offset: number;
  readonly leaderEpoch: number;
  readonly key: string | undefined;
  readonly value: string;
}

export interface SegmentView {
  readonly baseOffset: number;
  readonly sizeBytes: number;
  readonly index: readonly { readonly offset: number; readonly position: number }[];
}

/** The partition as one broker has it. */
export interface ReplicaView {
  readonly isLeader: boolean;
  readonly leaderEpoch: number;
  readonly highWatermark: number;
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
  /** The node acts as the controller. After a pause, two may do so. */
  readonly isActiveController: boolean;
  /** Of a broker that is down: as it was last. */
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

/** A record that the client has sent. */
export interface WriteView {
  readonly value: string;
  readonly outcome: 'waiting' | 'acknowledged' | 'failed';
}

/** What the client has learned. */
export interface ClientView {
  readonly writes: readonly WriteView[];
  readonly isWaiting: boolean;
  readonly namedController: number | undefined;
  readonly readValues: readonly string[];
}

export interface ClusterView {
  readonly nowMs: number;
  readonly nodes: readonly NodeView[];
  readonly metadata: MetadataView;
  readonly client: ClientView;
  readonly messages: readonly MessageView[];
  readonly events: readonly EventView[];
}

export const nodeName = ({ kind, id }: Pick<NodeView, 'kind' | 'id'>): string =>
  kind === 'ZooKeeper' ? kind : `${kind} ${id}`;
