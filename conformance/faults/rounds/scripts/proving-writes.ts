/**
 * Proves that a node is still the leader or the coordinator (its *role*), by sending it a write.
 *
 * A node that gives a wrong answer after a fault may have lost its role without knowing it, which is no bug.
 * But if it still gets a write replicated, it has the role, and the answer counts. These writes change no
 * state that the clients compare.
 *
 * A coordinator gets a write for another group or transactional id of its own, because the state of the one
 * in question may be wrong.
 */
import { thresholds } from '../../../driver/thresholds.ts';
import { commitRequest, topicsToCommit } from '../../../testkit/groups/commits.ts';
import { TransactionalProducer } from '../../../testkit/producers/transactional-producer.ts';
import { batch } from '../../../testkit/records/batches.ts';
import type { RoundSession } from '../session.ts';
import { Routes } from './routes.ts';
import type { Role } from './script.ts';

type Coordinated = Extract<Role, { readonly key: string }>;

/** So many names are tried to find one that the node coordinates. */
const mostNames = 24;

/** Returns whether the node acknowledges a replicated write in this role. */
export async function provesRole(session: RoundSession, node: number, role: Role): Promise<boolean> {
  // Behind one address, an answer and a write may reach different nodes.
  if (typeof role === 'string' || session.context.cluster.design.hidesNodes) return false;
  if ('key' in role) return await provesCoordinator(session, node, role);

  const request = role.produceRequest(batch([await session.newRecord()]));
  return (await session.succeed(node, request, thresholds.stallMs)) !== undefined;
}

/** Returns whether the node acknowledges a commit or a new epoch for a name that it coordinates. */
async function provesCoordinator(session: RoundSession, node: number, role: Coordinated): Promise<boolean> {
  const key = await otherKeyAt(session, node, role);
  if (key === undefined) return false;

  const { context, partition } = session;
  if (role.keyType === 'group') {
    const commit = commitRequest(context, key, topicsToCommit(partition.topic, 0, 1n));
    return (await session.succeed(node, commit, thresholds.stallMs)) !== undefined;
  }
  const newEpoch = new TransactionalProducer(context.client, key, {}).initRequest();
  return (await session.succeed(node, newEpoch, thresholds.stallMs)) !== undefined;
}

/** Returns another group or transactional id for which the node names itself as the coordinator. */
async function otherKeyAt(
  session: RoundSession,
  node: number,
  role: Coordinated,
): Promise<string | undefined> {
  const routes = new Routes(session, [node]);
  for (let count = 1; count <= mostNames; count++) {
    const key = `${role.key}-proof-${count}`;
    const named = await routes.namedBy(node, { ...role, key });
    if (named === node) return key;
    if (named === undefined) break;
  }
  return undefined;
}
