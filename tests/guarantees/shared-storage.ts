/**
 * A correct cluster on shared storage: three brokers without state in front of one simulated reference
 * broker. Each serves every partition and acknowledges alone. It knows neither assignments nor
 * min.insync.replicas.
 */
import { type Handlers, Refused, subjectOf } from '../../adapters/common/subject.ts';
import { asList } from '../../conformance/driver/client/destinations.ts';
import type { NodeAddress } from '../../conformance/driver/subject/operations.ts';
import { perform } from '../../conformance/driver/subject/perform.ts';
import type { Subject } from '../../conformance/driver/subject/subject.ts';
import { designs } from '../../conformance/mutants/messages/designs.ts';
import { type Limitation, withRows } from '../../conformance/mutants/messages/limitation.ts';
import { LimitedConnection } from '../../conformance/mutants/messages/limited-connection.ts';
import type { Tree } from '../../conformance/wire/tree.ts';

/** Choices in which products on shared storage differ. */
export interface Variant {
  /** Metadata names the asked node, a node by topic and partition, or another node in each response. */
  readonly leaders?: 'asked' | 'hash' | 'rotate';
  /** Assignments, and a replication factor above 1, are refused instead of ignored. */
  readonly refusesReplicas?: boolean;
  /** Each Produce takes so long, also with acks=0, and holds back the later requests of its connection. */
  readonly flushMs?: number;
}

interface Line {
  readonly node: number;
  readonly messages: LimitedConnection;
  /** Requests that wait for a flush, or for a paused broker. */
  readonly held: { readonly bytes: string; readonly dueMs: number }[];
  isClosed: boolean;
}

const ids = [1, 2, 3];
const storageNode = 1;
const unknownBroker = 999;
const produceKey = 0;
/** Only the coordinator fills these lists. */
const lists: Readonly<Record<string, string>> = {
  ListGroups: 'groups',
  ListTransactions: 'transactionStates',
};
const addressOf = (id: number): NodeAddress => ({ id, host: '127.0.0.1', port: 9_000 + id });
const brokerOf = (nodeId: number): Tree => ({ nodeId, host: '127.0.0.1', port: addressOf(nodeId).port });
const hashOf = (name: unknown): number => Buffer.from(String(name)).reduce((sum, byte) => sum + byte, 0);

/** The storage has one copy of each partition. */
function oneCopy({ refusesReplicas }: Variant): Limitation {
  const assignment = (row: Tree): Tree => ({
    ...row,
    brokerIds: [refusesReplicas ? unknownBroker : storageNode],
  });
  const config = (row: Tree): Tree =>
    row.name === 'min.insync.replicas' ? { ...row, name: 'unknown' } : row;
  const topic = (row: Tree): Tree => ({
    ...withRows(withRows(row, 'assignments', assignment), 'configs', config),
    ...(!refusesReplicas && Number(row.replicationFactor) > 1 && { replicationFactor: 1 }),
  });
  return {
    apis: ['CreateTopics', 'CreatePartitions'],
    request: (sent) => ({ ...sent, body: withRows(sent.body, 'topics', topic) }),
  };
}

/** Shows the running brokers in place of the storage. `nextTurn` counts the responses of the cluster. */
function seenAt(
  node: number,
  { leaders = 'asked' }: Variant,
  running: () => number[],
  nextTurn: () => number,
): Limitation {
  const coordinator = (row: Tree): Tree =>
    row.errorCode === 0 ? { ...row, ...brokerOf(running()[0]!) } : row;
  const led = (topic: Tree, turn: number): Tree =>
    withRows(topic, 'partitions', (row) => {
      const choice = leaders === 'rotate' ? turn : hashOf(topic.name) + Number(row.partitionIndex);
      const leaderId = leaders === 'asked' ? node : running()[choice % running().length]!;
      return { ...row, leaderId, replicaNodes: [leaderId], isrNodes: [leaderId] };
    });

  return {
    apis: [
      'Metadata',
      'DescribeTopicPartitions',
      'DescribeCluster',
      'FindCoordinator',
      ...Object.keys(lists),
    ],
    response(body, { api }) {
      if (api === 'FindCoordinator') return withRows(coordinator(body), 'coordinators', coordinator);
      if (api in lists) return node === running()[0] ? body : { ...body, [lists[api]!]: [] };
      const listed = ({ nodeId, ...address }: Tree): Tree => ({
        ...address,
        [api === 'Metadata' ? 'nodeId' : 'brokerId']: nodeId!,
      });
      const turn = nextTurn();
      return {
        ...withRows(body, 'topics', (topic) => led(topic, turn)),
        ...(asList(body.brokers).length > 0 && { brokers: running().map(brokerOf).map(listed) }),
        ...('controllerId' in body && { controllerId: node }),
      };
    },
  };
}

export function onSharedStorage(storage: Subject, variant: Variant = {}): Subject {
  const lost = new Map<number, 'killed' | 'paused'>();
  const lines = new Map<number, Line>();
  let turn = 0;
  const running = (): number[] => ids.filter((id) => !lost.has(id));
  const nowMs = async (): Promise<number> => (await perform(storage, 'time.now', {})).monotonicMs;

  /** Passes the requests that are due to the storage. Returns the time until the next one is due. */
  const deliver = async (): Promise<number> => {
    const atMs = await nowMs();
    let nextMs = Number.POSITIVE_INFINITY;
    for (const [connection, { node, held, isClosed }] of lines) {
      if (isClosed || lost.has(node)) continue;
      while (held[0] && held[0].dueMs <= atMs)
        await perform(storage, 'wire.send', { connection, bytes: held.shift()!.bytes });
      nextMs = Math.min(nextMs, held[0]?.dueMs ?? nextMs);
    }
    return Math.ceil(nextMs - atMs);
  };

  /** Divides a wait at the times at which requests are due. */
  async function* stepsOf(waitMs: number): AsyncGenerator<number> {
    let leftMs = waitMs;
    do {
      const stepMs = Math.min(leftMs, await deliver());
      yield stepMs;
      leftMs -= stepMs;
    } while (leftMs > 0);
  }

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
      await deliver();
      return {};
    },
    'wire.open': async ({ node }) => {
      if (lost.get(node) === 'killed') throw new Refused('CONNECTION_REFUSED', `node ${node} was killed`);
      const { connection } = await perform(storage, 'wire.open', { node: storageNode });
      const changes = [
        designs['design:no-replica-apis']!,
        oneCopy(variant),
        seenAt(node, variant, running, () => turn++),
      ];
      const messages = new LimitedConnection(changes, ids.length);
      lines.set(connection, { node, messages, held: [], isClosed: false });
      return { connection };
    },
    'wire.send': async ({ connection, bytes }) => {
      const { messages, held } = lines.get(connection)!;
      const passed = Buffer.from(messages.toBroker(Uint8Array.fromBase64(bytes)));
      const isProduce = passed.length >= 6 && passed.readInt16BE(4) === produceKey;
      const readMs = held.at(-1)?.dueMs ?? (await nowMs());
      held.push({ bytes: passed.toBase64(), dueMs: readMs + (isProduce ? (variant.flushMs ?? 0) : 0) });
      await deliver();
      return {};
    },
    'wire.receive': async ({ connection, timeoutMs }) => {
      const { messages, isClosed } = lines.get(connection)!;
      if (isClosed) return { closed: true };
      for await (const stepMs of stepsOf(timeoutMs)) {
        const received = await perform(storage, 'wire.receive', { connection, timeoutMs: stepMs });
        if ('closed' in received) return received;
        if ('frame' in received)
          return { frame: messages.toClient(Buffer.from(received.frame, 'base64')).toBase64() };
      }
      return { timedOut: true };
    },
    'wire.close': async ({ connection }) => {
      const line = lines.get(connection);
      if (line && !line.isClosed && !lost.has(line.node))
        for (const { bytes } of line.held) await perform(storage, 'wire.send', { connection, bytes });
      if (line) line.isClosed = true;
      return await perform(storage, 'wire.close', { connection });
    },
    'time.advance': async ({ ms }) => {
      for await (const stepMs of stepsOf(ms)) await perform(storage, 'time.advance', { ms: stepMs });
      return {};
    },
    'time.now': async () => await perform(storage, 'time.now', {}),
  };
  return subjectOf({
    name: 'brokers on shared storage',
    version: '1',
    address: 'shared-storage',
    capabilities: ['wire', 'time', 'restart', 'nodes', 'kill', 'pause', 'wipe'],
    clock: 'virtual',
    handlers,
    diagnostics: () => '',
    stop: async () => await storage.stop(),
  });
}
