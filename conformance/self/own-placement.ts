/**
 * Wraps a correct cluster so that it refuses to assign a topic to its first broker alone, as some products refuse all assignments. Topics then get the leaders that the cluster chooses,
 * and not the first broker.
 */
import type { Subject } from '../driver/operations.ts';
import { fromBase64, toBase64 } from '../driver/perform.ts';
import { framed } from '../driver/session.ts';
import { decodeRequest, encodeRequest } from '../wire/request.ts';
import type { Tree } from '../wire/tree.ts';
import { WireError } from '../wire/wire-error.ts';

const firstBroker = '1';
const unknownBroker = 999;

export function withOwnPlacement(inner: Subject): Subject {
  const call: Subject['call'] = async (operation, args) => {
    if (operation !== 'wire.send') return await inner.call(operation, args);
    const changed = onUnknownBroker(fromBase64((args as { readonly bytes: string }).bytes));
    return await inner.call(operation, changed ? { ...args, bytes: toBase64(changed) } : args);
  };
  return { ...inner, call };
}

/** Such a CreateTopics, changed so that the controller refuses them; otherwise `undefined`. */
function onUnknownBroker(bytes: Uint8Array): Uint8Array | undefined {
  try {
    const { api, version, header, body } = decodeRequest(bytes.subarray(4));
    const asked = api === 'CreateTopics' ? (body.topics as readonly Tree[]) : [];
    const rows = asked.flatMap(({ assignments }) => assignments as readonly Tree[]);
    if (rows.length === 0 || rows.some(({ brokerIds }) => String(brokerIds) !== firstBroker))
      return undefined;
    const topics = asked.map((topic) => ({
      ...topic,
      assignments: (topic.assignments as readonly Tree[]).map((row) => ({
        ...row,
        brokerIds: [unknownBroker],
      })),
    }));
    const sender = { correlationId: header.correlationId as number, clientId: header.clientId as string };
    return framed(encodeRequest(api, version, { ...body, topics }, sender));
  } catch (error) {
    if (error instanceof WireError) return undefined;
    throw error;
  }
}
