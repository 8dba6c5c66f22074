/**
 * How an emulated client begins a connection: ApiVersions in its newest version, and after
 * UNSUPPORTED_VERSION in an older one.
 *
 * It throws `Broken` where the real library would fail or wait for ever.
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import { asList } from '../../driver/client/destinations.ts';
import { joinBytes } from '../../wire/bytes.ts';
import { Reader } from '../../wire/reader.ts';
import { decodeResponse, encodeRequest, writtenVersion } from '../../wire/request.ts';
import { versionsOf } from '../../wire/schema.ts';
import type { Tree } from '../../wire/tree.ts';
import { WireError } from '../../wire/wire-error.ts';
import { utf8Bytes, Writer } from '../../wire/writer.ts';
import { versionsOfClient } from './clients.ts';
import { Broken, type Emulator, patienceMs, unservedError } from './emulator.ts';
import { requestMetadata } from './topics.ts';

const api = 'ApiVersions';
const software = { clientSoftwareName: 'ktck', clientSoftwareVersion: '1' };
const newestKnown = 4;

/** Version 5 adds the ids of the cluster and the node, which a client knows from its second connection on. */
function requestOf(version: number, clusterId: string | null = null, nodeId = -1): Uint8Array {
  const header = { correlationId: 1, clientId: 'ktck', apiVersion: version };
  const known = encodeRequest(api, Math.min(version, newestKnown), version >= 3 ? software : {}, header);
  if (version <= newestKnown) return known;
  const id = clusterId === null ? undefined : utf8Bytes(clusterId);
  const ids = new Writer();
  ids.uvarint(id ? id.length + 1 : 0);
  const node = new Writer();
  node.int32(nodeId);
  return joinBytes([
    known.subarray(0, -1),
    ids.finish(),
    id ?? new Uint8Array(0),
    node.finish(),
    Uint8Array.of(0),
  ]);
}

/**
 * Connects to a broker that Metadata has named, if the client knows ApiVersions v5. It begins with that
 * version even if the first connection has refused it.
 */
export async function connectAgain(emulator: Emulator): Promise<void> {
  if (!versionsOf(versionsOfClient(emulator.facts, api)).includes(newestKnown + 1)) return;
  const { clusterId, brokers } = await requestMetadata(emulator, 'brokers');
  const nodeId = Number(asList(brokers)[0]?.nodeId);
  if (typeof clusterId !== 'string') return;
  const connection = await emulator.client.connect(nodeId).catch(() => undefined);
  await connection?.sendFrame(requestOf(newestKnown + 1, clusterId, nodeId));
  const reply = await connection?.receiveFrame(patienceMs);
  const request = `${api} v5 with a cluster id`;
  if (reply?.kind === 'timeout') throw new Broken(`${request} is not answered`, 'META-001');
  if (reply?.kind === 'closed')
    throw new Broken(`the connection was closed instead of answering ${request}`, 'META-001');
}

/** Returns the response with the versions and features of the broker. */
export async function connect(emulator: Emulator): Promise<Tree> {
  const { facts, client } = emulator;
  const newest = versionsOf(versionsOfClient(facts, api)).at(-1)!;
  const isTooNew = newest > (emulator.advertised(api)?.max ?? 0);
  const connection = await client.connect();
  await connection.sendFrame(requestOf(newest));
  const reply = await connection.receiveFrame(patienceMs);
  const rule = isTooNew ? 'META-001.1' : 'META-002.2';
  if (reply.kind === 'timeout') throw new Broken(`${api} v${newest} is not answered`, rule);
  if (reply.kind === 'closed')
    throw new Broken(`the connection was closed instead of answering ${api} v${newest}`, rule);
  const version = Math.min(writtenVersion({ api, version: newest }, reply.frame), newestKnown);
  const response = unlessUnreadable(() => decodeResponse(api, version, reply.frame).body);
  if (response === undefined && !(version < newest && facts.retriesApiVersions))
    throw new Broken(
      `the response to ${api} v${newest} cannot be read${isTooNew ? ' as version 0' : ''}`,
      rule,
    );
  if (response?.errorCode !== 0) {
    const isOffered = response?.errorCode === errorCodes.UNSUPPORTED_VERSION;
    return await emulator.send(
      api,
      (isOffered && Math.min(emulator.version(api) ?? 0, newestKnown)) || 0,
      software,
    );
  }
  if (
    facts.skipsTagsWrongly &&
    version >= 3 &&
    unlessUnreadable(() => skipTagsWrongly(reply.frame)) === undefined
  )
    throw unservedError('unknown-tags', `the client cannot skip the tagged fields of ${api}`);
  return response;
}

function unlessUnreadable<Result>(read: () => Result): Result | undefined {
  try {
    return read();
  } catch (error) {
    if (error instanceof WireError) return undefined;
    throw error;
  }
}

/**
 * Scans the response as librdkafka 2.0.2 does, which skips one byte too few of each tagged field
 * (src/rdkafka_buf.h).
 */
function skipTagsWrongly(frame: Uint8Array): true {
  const reader = new Reader(frame, 6);
  const skipTags = (): void => {
    for (let count = reader.uvarint(); count > 0; count--) {
      reader.uvarint();
      reader.take(Math.max(0, reader.uvarint() - 1));
    }
  };
  for (let count = reader.uvarint() - 1; count > 0; count--) {
    reader.take(6);
    skipTags();
  }
  reader.int32();
  skipTags();
  return true;
}
