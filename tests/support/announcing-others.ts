import type { NodeAddress } from '../../conformance/driver/subject/operations.ts';
import { type Limitation, withRows } from '../../conformance/mutants/messages/limitation.ts';
import type { Tree } from '../../conformance/wire/tree.ts';

/** Names the node after each leader and coordinator, so that clients depend on forwarding. */
export function announcingOthers(nodes: readonly NodeAddress[]): Limitation {
  const after = (node: unknown): NodeAddress =>
    nodes[(nodes.findIndex(({ id }) => id === node) + 1) % nodes.length]!;
  const leader = (row: Tree): Tree =>
    row.errorCode === 0 ? { ...row, leaderId: after(row.leaderId).id } : row;
  const coordinator = (row: Tree): Tree =>
    row.errorCode === 0 ? { ...row, nodeId: after(row.nodeId).id, port: after(row.nodeId).port } : row;
  return {
    apis: ['Metadata', 'FindCoordinator'],
    response(body, { api }) {
      if (nodes.length === 0) return body;
      return api === 'Metadata'
        ? withRows(body, 'topics.partitions', leader)
        : withRows(coordinator(body), 'coordinators', coordinator);
    },
  };
}
