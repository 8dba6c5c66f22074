/**
 * One member of a classic group.
 *
 * Shape   a plain record; `group.ts` keeps the members, `rebalance.ts` answers those that wait.
 * Units   milliseconds.
 */
import type { Timer } from '../log/timers.ts';

/** A way to share out the partitions, with what the member wants its leader to know. */
export interface Protocol {
  readonly name: string;
  readonly metadata: Uint8Array;
}

export interface JoinedMember {
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  readonly metadata: Uint8Array;
}

export interface JoinAnswer {
  readonly errorCode: number;
  readonly generationId: number;
  readonly protocolType: string | null;
  readonly protocolName: string | null;
  readonly leader: string;
  readonly skipAssignment: boolean;
  readonly memberId: string;
  readonly members: readonly JoinedMember[];
}

export interface SyncAnswer {
  readonly errorCode: number;
  readonly protocolType: string | null;
  readonly protocolName: string | null;
  readonly assignment: Uint8Array;
}

export interface Member {
  readonly id: string;
  /** A static member keeps its place under this name when it starts again. */
  readonly instanceId: string | null;
  readonly clientId: string;
  readonly clientHost: string;
  sessionTimeoutMs: number;
  rebalanceTimeoutMs: number;
  protocols: readonly Protocol[];
  assignment: Uint8Array;
  /** Its first JoinGroup is not answered yet: it cannot send heartbeats. */
  isNew: boolean;
  /** The JoinGroup and the SyncGroup that wait for an answer. */
  join: ((answer: JoinAnswer) => void) | undefined;
  sync: ((answer: SyncAnswer) => void) | undefined;
  session: Timer | undefined;
}

export const NO_ASSIGNMENT = new Uint8Array(0);

export const joinError = (errorCode: number, memberId: string): JoinAnswer => ({
  errorCode,
  memberId,
  generationId: -1,
  protocolType: null,
  protocolName: null,
  leader: '',
  skipAssignment: false,
  members: [],
});

export const syncError = (errorCode: number): SyncAnswer => ({
  errorCode,
  protocolType: null,
  protocolName: null,
  assignment: NO_ASSIGNMENT,
});

/** What the member says for this protocol. */
export const metadataFor = (member: Member, protocolName: string | null): Uint8Array =>
  member.protocols.find(({ name }) => name === protocolName)?.metadata ?? NO_ASSIGNMENT;

/** Whether the member asks for the same as before. */
export function sameProtocols(one: readonly Protocol[], other: readonly Protocol[]): boolean {
  return (
    one.length === other.length &&
    one.every(({ name, metadata }, i) => name === other[i]!.name && sameBytes(metadata, other[i]!.metadata))
  );
}

const sameBytes = (one: Uint8Array, other: Uint8Array): boolean =>
  one.length === other.length && one.every((byte, i) => byte === other[i]);
