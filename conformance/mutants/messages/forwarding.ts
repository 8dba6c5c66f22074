/**
 * Imitates a broker that forwards a request to the leader or coordinator, where Apache Kafka would redirect
 * the client.
 *
 * Shape   a request is forwarded once, and only if the node has refused all of its entries. If that fails,
 *         the client gets the refusal.
 */
import { NOT_COORDINATOR, NOT_LEADER_OR_FOLLOWER } from '../../../spec/protocol/generated/error-codes.ts';
import { asList, destinationOf, hasError, keyOf } from '../../driver/client/destinations.ts';
import type { Sent } from '../../driver/security/refusals.ts';
import { framed } from '../../driver/subject/session.ts';
import type { Subject } from '../../driver/subject/subject.ts';
import type { Api, Request, ResponseOf } from '../../wire/messages.ts';
import { decodeResponse, encodeRequest } from '../../wire/request.ts';
import type { Tree } from '../../wire/tree.ts';
import { unlessInvalid } from './limitation.ts';

const timeoutMs = 5_000;
const clientId = 'forwarding-node';
const redirections: ReadonlySet<unknown> = new Set([NOT_COORDINATOR, NOT_LEADER_OR_FOLLOWER]);

async function exchange(
  cluster: Subject,
  node: number,
  request: Uint8Array,
): Promise<Uint8Array | undefined> {
  const opened = await cluster.call('wire.open', { node });
  if (!('ok' in opened)) return undefined;
  const { connection } = opened.ok;
  await cluster.call('wire.send', { connection, bytes: framed(request).toBase64() });
  const received = await cluster.call('wire.receive', { connection, timeoutMs });
  await cluster.call('wire.close', { connection });
  return 'ok' in received && 'frame' in received.ok ? Uint8Array.fromBase64(received.ok.frame) : undefined;
}

async function ask<Name extends Api>(
  cluster: Subject,
  node: number,
  [api, version, body]: Request<Name>,
): Promise<ResponseOf<Name> | undefined> {
  const payload = await exchange(
    cluster,
    node,
    encodeRequest(api, version, body as Tree, { correlationId: 0, clientId }),
  );
  return payload && (decodeResponse(api, version, payload).body as ResponseOf<Name>);
}

/** The node that serves the first entry, as far as `node` knows. */
async function ownerOf(cluster: Subject, node: number, { api, body }: Sent): Promise<number | undefined> {
  const to = destinationOf(api, body);
  if (to.kind === 'leader') {
    const { topic, partition } = to.partitions[0]!;
    const metadata = await ask(cluster, node, ['Metadata', 12, { topics: null }]);
    const found = metadata?.topics.find(({ name, topicId }) => name === topic || topicId === topic);
    return found?.partitions.find(({ partitionIndex }) => partitionIndex === partition)?.leaderId;
  }
  if (to.kind !== 'coordinator' && to.kind !== 'coordinators') return undefined;
  const key = to.kind === 'coordinator' ? to.key : String(keyOf(asList(body[to.asked])[0]!));
  const keyType = to.keyType === 'group' ? 0 : 1;
  return (await ask(cluster, node, ['FindCoordinator', 3, { key, keyType }]))?.nodeId;
}

function isRefused(row: Tree): boolean {
  // A former leader that names an offset has appended the records, and its successor may have them.
  if (redirections.has(row.errorCode ?? row.partitionErrorCode)) return (row.baseOffset ?? -1n) === -1n;
  const entries = Object.values(row).find((value) => hasError(value, redirections));
  return Array.isArray(entries) && asList(entries).every(isRefused);
}

/** Takes the payload with which `node` has answered the request, and returns that for the client. */
export async function forwarded(
  cluster: Subject,
  node: number,
  sent: Sent,
  payload: Buffer,
): Promise<Buffer> {
  const { api, version, body } = sent;
  const response = unlessInvalid(() => decodeResponse(api, version, new Uint8Array(payload)).body);
  // A fetch session exists on one node.
  if (!response || !isRefused(response) || Number(body.sessionEpoch) >= 0) return payload;
  const owner = (await ownerOf(cluster, node, sent)) ?? -1;
  if (owner < 0 || owner === node) return payload;
  const request = encodeRequest(api, version, body, { correlationId: payload.readInt32BE(0), clientId });
  return Buffer.from((await exchange(cluster, owner, request)) ?? payload);
}
