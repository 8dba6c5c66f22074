/**
 * A correct cluster on shared storage: three brokers without state in front of one simulated reference broker. Each names itself as the only
 * replica and the leader of every partition, acknowledges alone, and knows no min.insync.replicas.
 */
import { type Handlers, Refused, subjectOf } from '../../adapters/common/subject.ts';
import type { NodeAddress, Subject } from '../../conformance/driver/subject/operations.ts';
import { fromBase64, perform, toBase64 } from '../../conformance/driver/subject/perform.ts';
import { framed } from '../../conformance/driver/subject/session.ts';
import {
  decodeRequest,
  decodeResponse,
  encodeRequest,
  encodeResponse,
} from '../../conformance/wire/request.ts';
import type { Tree } from '../../conformance/wire/tree.ts';

interface Line {
  readonly node: number;
  readonly asked: { readonly api: string; readonly version: number }[];
  /** Requests for a paused broker. */
  readonly held: string[];
  isClosed: boolean;
}

const ids = [1, 2, 3];
const addressOf = (id: number): NodeAddress => ({ id, host: '127.0.0.1', port: 9_000 + id });
const brokerOf = (nodeId: number): Tree => ({ nodeId, host: '127.0.0.1', port: addressOf(nodeId).port });
const rows = (list: unknown): readonly Tree[] => list as readonly Tree[];

/** The storage has one copy of each partition. */
function forStorage(api: string, body: Tree): Tree {
  if (api !== 'CreateTopics') return body;
  const unknown = (config: Tree): Tree =>
    config.name === 'min.insync.replicas' ? { ...config, name: 'unknown' } : config;
  const topics = rows(body.topics).map((topic) => ({
    ...topic,
    replicationFactor: 1,
    configs: rows(topic.configs).map(unknown),
  }));
  return { ...body, topics };
}

function forClient(api: string, body: Tree, node: number, running: readonly number[]): Tree {
  if (api === 'FindCoordinator' && body.errorCode === 0) return { ...body, ...brokerOf(running[0]!) };
  if (api !== 'Metadata') return body;
  const own = (partition: Tree): Tree => ({
    ...partition,
    leaderId: node,
    replicaNodes: [node],
    isrNodes: [node],
  });
  const topics = rows(body.topics).map((topic) => ({
    ...topic,
    partitions: rows(topic.partitions).map(own),
  }));
  return { ...body, topics, brokers: running.map(brokerOf), controllerId: node };
}

export function onSharedStorage(storage: Subject): Subject {
  const lost = new Map<number, 'killed' | 'paused'>();
  const lines = new Map<number, Line>();
  const handlers: Handlers = {
    'cluster.start': async () => {
      lost.clear();
      lines.clear();
      await perform(storage, 'cluster.start', { config: {} });
      return { nodes: ids.map(addressOf) };
    },
    'cluster.stop': async () => await perform(storage, 'cluster.stop', {}),
    'node.stop': async ({ node, how }) => {
      lost.set(node, 'killed');
      for (const line of lines.values()) line.isClosed ||= line.node === node;
      return { bySignal: how !== 'clean' };
    },
    'node.start': async ({ node }) => {
      lost.delete(node);
      return { node: addressOf(node) };
    },
    'node.wipe': async () => ({}),
    'node.alive': async ({ node }) => ({ alive: lost.get(node) !== 'killed' }),
    'node.pause': async ({ node }) => {
      lost.set(node, 'paused');
      return {};
    },
    'node.resume': async ({ node }) => {
      lost.delete(node);
      for (const [connection, line] of lines) {
        if (line.node !== node) continue;
        for (const bytes of line.held.splice(0)) await perform(storage, 'wire.send', { connection, bytes });
      }
      return {};
    },
    'wire.open': async ({ node }) => {
      if (lost.get(node) === 'killed') throw new Refused('CONNECTION_REFUSED', `node ${node} was killed`);
      const { connection } = await perform(storage, 'wire.open', { node: 1 });
      lines.set(connection, { node, asked: [], held: [], isClosed: false });
      return { connection };
    },
    'wire.send': async ({ connection, bytes: sent }) => {
      const line = lines.get(connection)!;
      const { api, version, header, body } = decodeRequest(fromBase64(sent).subarray(4));
      const same = { correlationId: header.correlationId as number, clientId: 'ktck' };
      const bytes = toBase64(framed(encodeRequest(api, version, forStorage(api, body), same)));
      line.asked.push({ api, version });
      if (lost.get(line.node) === 'paused') line.held.push(bytes);
      else if (!line.isClosed) await perform(storage, 'wire.send', { connection, bytes });
      return {};
    },
    'wire.receive': async ({ connection, timeoutMs }) => {
      const line = lines.get(connection)!;
      if (line.isClosed) return { closed: true };
      const received = await perform(storage, 'wire.receive', { connection, timeoutMs });
      if (!('frame' in received)) return received;
      const { api, version } = line.asked.shift()!;
      const { header, body } = decodeResponse(api, version, fromBase64(received.frame));
      const answer = forClient(
        api,
        body,
        line.node,
        ids.filter((id) => !lost.has(id)),
      );
      const correlationId = header.correlationId as number;
      return answer === body
        ? received
        : { frame: toBase64(encodeResponse(api, version, answer, { correlationId })) };
    },
    'wire.close': async (args) => await perform(storage, 'wire.close', args),
    'time.advance': async (args) => await perform(storage, 'time.advance', args),
    'time.now': async () => await perform(storage, 'time.now', {}),
  };
  return subjectOf({
    name: 'brokers on shared storage',
    version: '1',
    address: 'shared-storage',
    capabilities: ['wire', 'time', 'lifecycle', 'nodes', 'crash', 'pause', 'wipe'],
    clock: 'virtual',
    handlers,
    diagnostics: () => '',
    stop: async () => await storage.stop(),
  });
}
