/**
 * Wraps a complete cluster so that clients see it with limitations. Requests between its nodes do not change.
 *
 * Shape   it has only capabilities that a subject file can give: files, listeners and controllers would bypass the limitations.
 */
import type { Capability, Operations, Subject } from '../../driver/subject/operations.ts';
import { fromBase64, toBase64 } from '../../driver/subject/perform.ts';
import type { Tree } from '../../wire/tree.ts';
import { forwarded } from './forwarding.ts';
import { type Limitation, withNumbers } from './limitation.ts';
import { LimitedConnection } from './limited-connection.ts';

const kept: readonly Capability[] = [
  'wire',
  'lifecycle',
  'config',
  'time',
  'crash',
  'nodes',
  'controllers',
  'pause',
  'wipe',
  'links',
];
const nodeFields = /^(node|from|to|id|controllers?)$/;

/** Every cluster has at least `leastBrokers`. */
export function withLimitations(
  inner: Subject,
  limitations: readonly Limitation[],
  leastBrokers = 1,
): Subject {
  const connections = new Map<unknown, { node: number; connection: LimitedConnection }>();
  const forwards = limitations.some((each) => each.forwards);
  const nodeId = limitations.find((each) => each.nodeId)?.nodeId;
  const withIds = (tree: Tree): Tree => (nodeId ? withNumbers(tree, nodeFields, nodeId) : tree);
  let brokers = leastBrokers;

  const startArguments = (args: Operations['cluster.start']['args']): Tree => {
    connections.clear();
    brokers = Math.max(args.nodes ?? 1, leastBrokers);
    const config = Object.assign({}, args.config, ...limitations.map((each) => each.config));
    return { ...args, nodes: brokers, config };
  };
  const call = async (name: string, args: Tree): Promise<unknown> => {
    const { node, connection } = connections.get(args.connection) ?? {};
    let given = name === 'cluster.start' ? startArguments(args as never) : withIds(args);
    if (name === 'wire.open' && Number(given.node) > brokers)
      return { unsupported: { feature: 'wire', reason: 'the controllers have a protocol of their own' } };
    if (name === 'link.set' && limitations.some((each) => each.hasOtherClientIds)) return { ok: {} };
    if (name === 'wire.send' && connection)
      given = { ...args, bytes: toBase64(connection.toBroker(fromBase64(String(args.bytes)))) };
    if (name === 'node.start' && limitations.some((each) => each.losesDisk))
      await inner.call('node.wipe', { node: Number(given.node) });
    if (name === 'wire.close') connections.delete(args.connection);
    const answer = (await inner.call(name as never, given as never)) as { readonly ok?: Tree };
    if (!answer.ok) return answer;
    if (name === 'wire.open')
      connections.set(answer.ok.connection, {
        node: Number(given.node),
        connection: new LimitedConnection(limitations, brokers),
      });
    const { frame } = answer.ok;
    if (typeof frame !== 'string' || !connection) return { ok: withIds(answer.ok) };
    const own = Buffer.from(frame, 'base64');
    const sent = forwards && connection.requestOf(own);
    const payload = sent ? await forwarded(inner, node!, sent, own) : own;
    return { ok: { frame: toBase64(connection.toClient(payload)) } };
  };
  const lacking = limitations.flatMap(({ lacks = [] }) => lacks);
  return {
    ...inner,
    capabilities: new Set(
      kept.filter((capability) => inner.capabilities.has(capability) && !lacking.includes(capability)),
    ),
    hasOwnControllers: true,
    call: call as Subject['call'],
  };
}
