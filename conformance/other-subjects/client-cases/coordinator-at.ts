/**
 * Lets any broker stand in for the coordinator of the case's group or transactional id, so that a case can
 * move the coordinator as the client sees it. The proxy passes the requests on to the real one.
 */
import type { ClientContext } from './client-case.ts';
import { refusal, withRows } from './proxy/answers.ts';
import type { Fault, FaultOptions } from './proxy/fault.ts';

const apis = {
  group: ['JoinGroup', 'SyncGroup', 'Heartbeat', 'LeaveGroup', 'OffsetFetch', 'OffsetCommit'],
  transaction: ['InitProducerId', 'AddPartitionsToTxn', 'EndTxn'],
};

/**
 * Makes FindCoordinator name a stand-in, whose requests the proxy passes to the real coordinator. When the
 * faults are ended, the stand-in gives its own response, NOT_COORDINATOR.
 */
export async function coordinatorAt(
  { client, proxy, topicName }: ClientContext,
  kind: keyof typeof apis,
  standIn: (real: number) => number,
  options: FaultOptions = {},
): Promise<Fault[]> {
  const real = await client.coordinatorOf(kind, topicName(kind));
  const named = proxy.on(
    'FindCoordinator',
    async ({ forward, version }) => {
      const answer = await forward();
      const nodeId = standIn(real);
      return version < 4
        ? { ...answer, nodeId }
        : withRows(answer, 'coordinators', (row) => ({ ...row, nodeId }));
    },
    options,
  );
  return [
    named,
    ...apis[kind].map((api) =>
      proxy.on(api, ({ forward }) => forward(real).then(() => undefined), { isOptional: true }),
    ),
  ];
}

/**
 * Moves the client's coordinator: from now on the real one refuses the client, and another broker stands in
 * for it.
 */
export async function moveCoordinator(context: ClientContext, kind: keyof typeof apis): Promise<void> {
  const { client, proxy, topicName } = context;
  const real = await client.coordinatorOf(kind, topicName(kind));
  const { id: successor } = proxy.nodes.find(({ id }) => id !== real)!;
  const optional = { isOptional: true };
  proxy.note(`the coordinator moves from broker ${real} to ${successor}`);
  for (const api of apis[kind])
    proxy.on(api, (call) => (call.node === real ? refusal(call, 'NOT_COORDINATOR') : undefined), optional);
  await coordinatorAt(context, kind, () => successor, optional);
}
