/** Lets any broker stand in for the coordinator of the case's group or transactional id. */
import type { ClientContext } from '../client-case.ts';
import { withRows } from '../proxy/answers.ts';
import type { Fault } from '../proxy/fault.ts';

const apis = {
  group: ['JoinGroup', 'SyncGroup', 'Heartbeat', 'LeaveGroup', 'OffsetFetch', 'OffsetCommit'],
  transaction: ['InitProducerId', 'AddPartitionsToTxn', 'EndTxn'],
};

/** When the faults are ended, the stand-in gives its own response, NOT_COORDINATOR. */
export async function coordinatorAt(
  { client, proxy, topicName }: ClientContext,
  kind: keyof typeof apis,
  standIn: (real: number) => number,
): Promise<Fault[]> {
  const real = await client.coordinatorOf(kind, topicName(kind));
  const named = proxy.on('FindCoordinator', async ({ forward, version }) => {
    const answer = await forward();
    const nodeId = standIn(real);
    return version < 4
      ? { ...answer, nodeId }
      : withRows(answer, 'coordinators', (row) => ({ ...row, nodeId }));
  });
  return [
    named,
    ...apis[kind].map((api) => proxy.on(api, ({ forward }) => forward(real), { isOptional: true })),
  ];
}
