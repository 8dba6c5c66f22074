/**
 * How a broker of KRaft mode joins and leaves the cluster. Its heartbeats move it through these states:
 *
 *     registers → FENCED ──has caught up──→ UNFENCED ──asks to stop──→ CONTROLLED_SHUTDOWN → SHUTDOWN_NOW
 *                    ↑                          │
 *                    └──── session expires ─────┘
 *
 * A new process first registers (`register-broker.ts`). The offset of that record in the metadata log is its
 * *broker epoch*, so each process of a broker has a higher one. It begins *fenced*: clients are not told of
 * it, and it cannot be elected. Its heartbeats say how far it has read the metadata log, and it is unfenced
 * once it has read its own registration. Each heartbeat renews its *session* for broker.session.timeout.ms.
 * The timer is in `membership.ts`, which fences the broker again when that expires, and its partitions get
 * new leaders. A broker that asks to stop hands its partitions over first.
 *
 * The invariant: a broker is elected only while it has a session and has caught up with the metadata, and
 * only its newest process is heard. The rules are in `spec/text/20-membership.md`.
 *
 * Errors  STALE_BROKER_EPOCH for a broker that is not registered with this epoch.
 * Source  kafka@4.3.1:metadata/src/main/java/org/apache/kafka/controller/BrokerHeartbeatManager.java#calculateNextBrokerState,
 *         ReplicationControlManager.java#processBrokerHeartbeat; KIP-631
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { Messages } from '../../core/protocol/codec.ts';
import type { ClusterView } from '../controller/cluster-view.ts';
import type { Decision } from '../controller/decision.ts';
import type { BrokerImage } from '../metadata/image.ts';
import type { MetadataRecord } from '../metadata/records.ts';
import { controlledShutdownRecords, fenceRecords, unfenceRecords } from './registration.ts';

export type HeartbeatRequest = Messages['BrokerHeartbeatRequest'];

export interface HeartbeatAnswer {
  readonly errorCode: number;
  readonly isCaughtUp: boolean;
  readonly isFenced: boolean;
  readonly shouldShutDown: boolean;
}

/** `SHUTDOWN_NOW` ends the session: the process may end. */
export type BrokerState = 'FENCED' | 'UNFENCED' | 'CONTROLLED_SHUTDOWN' | 'SHUTDOWN_NOW';

interface HeartbeatInput {
  readonly wantFence: boolean;
  readonly wantShutDown: boolean;
  /** It has applied the record of its own registration. */
  readonly isCaughtUp: boolean;
  readonly leads: boolean;
  /** Every active broker has applied the records that moved this broker's leaderships. */
  readonly othersKnow: boolean;
}

/** The state of a broker after a heartbeat. */
export function nextState(state: BrokerState, input: HeartbeatInput): BrokerState {
  const { wantFence, wantShutDown, isCaughtUp, leads, othersKnow } = input;
  switch (state) {
    case 'FENCED':
      if (wantShutDown) return 'SHUTDOWN_NOW'; // REG-033
      // With old metadata the broker could act as the leader of partitions that have moved.
      return !wantFence && isCaughtUp ? 'UNFENCED' : 'FENCED'; // REG-004
    case 'UNFENCED':
      // REG-006, REG-033
      if (wantShutDown) return wantFence || !leads ? 'SHUTDOWN_NOW' : 'CONTROLLED_SHUTDOWN';
      return wantFence ? 'FENCED' : 'UNFENCED'; // REG-032
    default:
      return leads || !othersKnow ? 'CONTROLLED_SHUTDOWN' : 'SHUTDOWN_NOW'; // REG-006, REG-034
  }
}

const stateOf = ({ fenced, inControlledShutdown }: BrokerImage): BrokerState => {
  if (fenced) return 'FENCED';
  return inControlledShutdown ? 'CONTROLLED_SHUTDOWN' : 'UNFENCED';
};

export interface HeartbeatDecision {
  readonly next: BrokerState | undefined;
  readonly answer: HeartbeatAnswer;
}

/**
 * Decides the broker's next state, the records of that change, and the response to its heartbeat.
 * `othersKnow`: every active broker has applied the record at which this one began its controlled shutdown.
 */
export function decideHeartbeat(
  { brokerId, brokerEpoch, currentMetadataOffset, wantFence, wantShutDown }: HeartbeatRequest,
  view: ClusterView,
  othersKnow: boolean,
): Decision<HeartbeatDecision> {
  const errorCode = view.checkBrokerEpoch(brokerId, brokerEpoch);
  const broker = view.image.brokers.get(brokerId);
  if (broker === undefined || errorCode !== errorCodes.NONE) {
    const answer = { errorCode, isCaughtUp: false, isFenced: true, shouldShutDown: false };
    return { result: { next: undefined, answer }, records: [] };
  }

  const isCaughtUp = currentMetadataOffset >= broker.epoch; // REG-035
  const input = { wantFence, wantShutDown, isCaughtUp, leads: leads(view, brokerId), othersKnow };
  const next = nextState(stateOf(broker), input);

  const answer = {
    errorCode,
    isCaughtUp, // RSP-014
    isFenced: next === 'FENCED' || next === 'SHUTDOWN_NOW',
    shouldShutDown: next === 'SHUTDOWN_NOW',
  };
  return { result: { next, answer }, records: recordsOf(next, view, brokerId) };
}

/** Whether the broker is the leader of any partition. */
function leads(view: ClusterView, broker: number): boolean {
  for (const { partition } of view.partitionsOf(broker)) if (partition.leader === broker) return true;
  return false;
}

/** The records that bring the broker into the state `next`. There are none if it is in that state already. */
function recordsOf(next: BrokerState, view: ClusterView, broker: number): MetadataRecord[] {
  if (next === 'UNFENCED') return unfenceRecords(view, broker);
  return next === 'CONTROLLED_SHUTDOWN'
    ? controlledShutdownRecords(view, broker)
    : fenceRecords(view, broker);
}
