/**
 * The requests of a member of a group with the classic protocol, in any version. `Member` sends them on a
 * connection of its own.
 */
import type { Request, RequestOf } from '../../wire/messages.ts';
import { topicsToCommit } from './commits.ts';

/** Encodes a text as UTF-8. */
export const encodeText = (text: string): Uint8Array => new TextEncoder().encode(text);

/** Encodes the metadata of a consumer: version 0, its topics, no user data. */
export function encodeSubscription(...topics: readonly string[]): Uint8Array {
  const names = topics.map(encodeText);
  const size = 2 + 4 + names.reduce((sum, name) => sum + 2 + name.length, 0) + 4;
  const view = new DataView(new ArrayBuffer(size));
  view.setInt32(2, names.length);
  let at = 6;
  for (const name of names) {
    view.setInt16(at, name.length);
    new Uint8Array(view.buffer).set(name, at + 2);
    at += 2 + name.length;
  }
  view.setInt32(at, -1);
  return new Uint8Array(view.buffer);
}

export interface MemberOptions {
  readonly instanceId?: string | undefined;
  readonly protocolType?: string;
  readonly protocols?: readonly { readonly name: string; readonly metadata: Uint8Array }[];
  readonly sessionTimeoutMs?: number;
  readonly rebalanceTimeoutMs?: number;
  readonly joinVersion?: number;
  /** The client id in the headers of its requests, in place of the runner's. */
  readonly clientId?: string;
}

/**
 * Builds the requests of one member, without sending them. In each method `changes` replace fields of the
 * request.
 */
export class ClassicRequests {
  /** The member id, once the coordinator has given one. */
  id = '';
  generation = -1;
  options: MemberOptions;
  readonly groupId: string;

  constructor(groupId: string, options: MemberOptions = {}) {
    this.groupId = groupId;
    this.options = options;
  }

  joinRequest(version: number, changes: RequestOf<'JoinGroup'> = {}): Request<'JoinGroup'> {
    const {
      protocolType = 'consumer',
      sessionTimeoutMs = 60_000,
      rebalanceTimeoutMs = 60_000,
    } = this.options;
    const body = {
      groupId: this.groupId,
      ...this.#member(true),
      protocolType,
      protocols: this.options.protocols ?? [{ name: 'range', metadata: encodeSubscription('ktck') }],
      sessionTimeoutMs,
      ...(version >= 1 ? { rebalanceTimeoutMs } : {}),
    };
    return ['JoinGroup', version, { ...body, ...changes }];
  }

  syncRequest(
    version: number,
    protocolName: string | null,
    changes: RequestOf<'SyncGroup'> = {},
  ): Request<'SyncGroup'> {
    const protocol =
      version >= 5 ? { protocolType: this.options.protocolType ?? 'consumer', protocolName } : {};
    return ['SyncGroup', version, { ...this.#name(version >= 3), ...protocol, assignments: [], ...changes }];
  }

  heartbeatRequest(version: number, changes: RequestOf<'Heartbeat'> = {}): Request<'Heartbeat'> {
    return ['Heartbeat', version, { ...this.#name(version >= 3), ...changes }];
  }

  /** Builds an OffsetCommit request for partition 0. */
  commitRequest(
    version: number,
    topic: string,
    offset: bigint,
    changes: RequestOf<'OffsetCommit'> = {},
  ): Request<'OffsetCommit'> {
    const { generationId: generationIdOrMemberEpoch, ...name } = this.#name(version >= 7);
    const topics = topicsToCommit(topic, 0, offset);
    return ['OffsetCommit', version, { ...name, generationIdOrMemberEpoch, topics, ...changes }];
  }

  leaveRequest(version: number, { byInstanceId = false } = {}): Request<'LeaveGroup'> {
    const member = this.#member(byInstanceId && version >= 3);
    return [
      'LeaveGroup',
      version,
      { groupId: this.groupId, ...(version >= 3 ? { members: [member] } : member) },
    ];
  }

  /** The member id as a field of a request, and the instance id if it is wanted and set. */
  #member(hasInstanceId: boolean): { memberId: string; groupInstanceId?: string } {
    const { instanceId: groupInstanceId } = this.options;
    return {
      memberId: this.id,
      ...(hasInstanceId && groupInstanceId !== undefined ? { groupInstanceId } : {}),
    };
  }

  /** The fields that name the group, the generation and the member. */
  #name(hasInstanceId: boolean) {
    return { groupId: this.groupId, generationId: this.generation, ...this.#member(hasInstanceId) };
  }
}
