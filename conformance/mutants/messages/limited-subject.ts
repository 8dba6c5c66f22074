/**
 * Wraps a complete cluster so that clients see it with limitations, which are deliberate bugs or omissions.
 * Requests between its nodes do not change.
 *
 * Shape   it has only capabilities that a subject file can give: files, listeners and controllers would
 *         bypass the limitations.
 */
import type { Capability } from '../../driver/subject/capabilities.ts';
import type { Operations } from '../../driver/subject/operations.ts';
import type { Subject } from '../../driver/subject/subject.ts';
import type { Tree } from '../../wire/tree.ts';
import { withChangedMessages } from './changed-messages.ts';
import { type Limitation, withNumbers } from './limitation.ts';

const kept: readonly Capability[] = [
  'wire',
  'restart',
  'config',
  'time',
  'kill',
  'nodes',
  'controllers',
  'pause',
  'wipe',
  'partition',
];
const nodeFields = /^(node|from|to|id|controllers?)$/;

/** Every cluster has at least `leastBrokers`. */
export function withLimitations(
  inner: Subject,
  limitations: readonly Limitation[],
  leastBrokers = 1,
): Subject {
  const changed = withChangedMessages(inner, limitations, leastBrokers);
  const nodeId = limitations.find((each) => each.nodeId)?.nodeId;
  const withIds = (tree: Tree): Tree => (nodeId ? withNumbers(tree, nodeFields, nodeId) : tree);
  let brokers = leastBrokers;

  const startArguments = (args: Operations['cluster.start']['args']): Tree => {
    brokers = Math.max(args.nodes ?? 1, leastBrokers);
    const config = Object.assign({}, args.config, ...limitations.map((each) => each.config));
    return { ...args, nodes: brokers, config };
  };
  const call = async (name: string, args: Tree): Promise<unknown> => {
    const given = name === 'cluster.start' ? startArguments(args as never) : withIds(args);
    if (name === 'wire.open' && Number(given.node) > brokers)
      return { unsupported: { feature: 'wire', reason: 'the controllers have a protocol of their own' } };
    if (name === 'link.set' && limitations.some((each) => each.hasOtherClientIds)) return { ok: {} };
    if (name === 'node.start' && limitations.some((each) => each.losesDisk))
      await inner.call('node.wipe', { node: Number(given.node) });
    const answer = (await changed.call(name as never, given as never)) as { readonly ok?: Tree };
    return answer.ok ? { ok: withIds(answer.ok) } : answer;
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
