/**
 * Builds requests as bytes, so that cases can send invalid ones.
 *
 * Shape   `validPayload(api, version)` is a valid request without effect; `sendOnNewConnection` sends a
 *         payload on a new connection.
 * Errors  a closed connection and a timeout are returned as values.
 */
import type { RequirementId } from '../../../spec/requirements/index.ts';
import type { Expect } from '../../driver/checks/expect.ts';
import type { Client, Connection } from '../../driver/client/client.ts';
import { encodeRequest, headerVersion, type RequestHeader } from '../../wire/request.ts';
import type { Tree } from '../../wire/tree.ts';

export type RawReply = Awaited<ReturnType<Connection['receiveFrame']>>;

export const clientId = 'ktck';
const protocols = [{ name: 'range', metadata: new Uint8Array(0) }];

/** Joins the parts of a frame. */
export function joinFrame(...parts: readonly (Uint8Array | readonly number[])[]): Uint8Array {
  return Uint8Array.from(parts.flatMap((part) => [...part]));
}

/** Builds a valid request body that changes nothing. */
export function validBody(api: string, version: number): Tree {
  if (api === 'ApiVersions')
    return version >= 3 ? { clientSoftwareName: 'ktck', clientSoftwareVersion: '1' } : {};
  if (api === 'Produce') return { acks: 1, timeoutMs: 1_000, topicData: [] };
  if (api === 'Fetch')
    return { replicaId: -1, maxWaitMs: 0, minBytes: 0, maxBytes: 1, sessionEpoch: -1, topics: [] };
  if (api === 'ListOffsets') return { replicaId: -1, topics: [] };
  if (api === 'OffsetForLeaderEpoch') return { replicaId: -1, topics: [] };
  if (api === 'CreateTopics') return { topics: [], timeoutMs: 1_000 };
  if (api === 'DeleteTopics') return { timeoutMs: 1_000 };
  if (api === 'InitProducerId') return { transactionalId: null, transactionTimeoutMs: 1_000 };
  if (api === 'FindCoordinator') return version >= 4 ? { coordinatorKeys: ['ktck'] } : { key: 'ktck' };
  // Apache Kafka 3.9 never answers a list without groups.
  if (api === 'OffsetFetch' && version >= 8) return { groups: [{ groupId: 'ktck', topics: [] }] };
  // Every broker answers a member with a valid session timeout, even one that accepts a group without a name.
  if (api === 'JoinGroup')
    return { sessionTimeoutMs: 10_000, rebalanceTimeoutMs: 10_000, protocolType: 'consumer', protocols };
  if (/Group|Heartbeat/.test(api)) return {}; // About the group without a name, which nobody coordinates.
  if (/Txn|Configs|DescribeCluster/.test(api)) return {}; // No transaction has the empty id.
  return { topics: [] };
}

/** The payload of a valid request; `header` replaces header fields. */
export function validPayload(api: string, version: number, header: Partial<RequestHeader> = {}): Uint8Array {
  return encodeRequest(api, version, validBody(api, version), { correlationId: 7, clientId, ...header });
}

/** The position of the body in a payload of `validPayload`. */
export function bodyStart(api: string, version: number): number {
  return 10 + clientId.length + (headerVersion(api, 'Request', version) === 2 ? 1 : 0);
}

/** Sends a payload on a new connection and returns the reply. */
export async function sendOnNewConnection(client: Client, payload: Uint8Array): Promise<RawReply> {
  const connection = await client.connect();
  await connection.sendFrame(payload);
  const reply = await connection.receiveFrame();
  await connection.close();
  return reply;
}

/**
 * Whether the broker rejected the request: it closed the connection, or the response has an error code
 * (AMB-WIRE-1).
 */
export function isRefusal(reply: RawReply): boolean {
  if (reply.kind !== 'frame') return reply.kind === 'closed';
  const view = new DataView(reply.frame.buffer, reply.frame.byteOffset, reply.frame.byteLength);
  // The error code follows the correlation id, an optional number of tagged fields and an optional throttle
  // time. 35 is UNSUPPORTED_VERSION, and 42 is INVALID_REQUEST.
  return [4, 5, 8, 9].some((at) => at + 2 <= view.byteLength && [35, 42].includes(view.getInt16(at)));
}

/**
 * Expects a rejection for requirement `id`, and a closed connection for WIRE-006. Returns whether the request
 * was rejected.
 */
export function expectMalformed(expect: Expect, id: RequirementId, reply: RawReply, about: string): boolean {
  expect('WIRE-006', reply, about).isClosed();
  const because = 'a closed connection, or a response with an error code';
  return expect(id, reply, about).holds(isRefusal, because).passed;
}
