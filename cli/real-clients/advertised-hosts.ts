/**
 * Finds the hosts that a broker advertises. A real client library connects to them by itself, so ktck must
 * check before its start that all of them are allowed.
 */
import type { CaseContext } from '../../conformance/case.ts';
import type { Reply } from '../../conformance/driver/client/client.ts';
import { asList } from '../../conformance/driver/client/destinations.ts';
import { coordinatorErrors } from '../../conformance/driver/client/retriable-errors.ts';
import { thresholds } from '../../conformance/driver/thresholds.ts';
import type { ClientFeature } from '../../conformance/testkit/emulated-clients/client-features.ts';

/** The key types of FindCoordinator with which the applications ask: 0 for a group, 1 for a transaction. */
const keyTypes: Readonly<Partial<Record<ClientFeature, readonly number[]>>> = {
  consume: [0],
  groups: [0],
  transactions: [0, 1],
};

/** Lists the hosts in the Metadata of each broker, and those of the coordinators of an application's `id`. */
export async function advertisedHosts(
  context: CaseContext,
  feature: ClientFeature,
  id: string,
): Promise<string[]> {
  const { client, cluster } = context;
  const hosts: string[] = [];
  for (const node of cluster.nodes) {
    const connection = await client.connect(node);
    const { brokers } = await connection.call('Metadata', client.version('Metadata', 9), { topics: [] });
    hosts.push(...brokers.map(({ host }) => host));
  }
  for (const keyType of keyTypes[feature] ?? []) hosts.push(...(await coordinatorHost(context, keyType, id)));
  return [...new Set(hosts)];
}

/** Waits for a coordinator. It returns none if the broker names none; the application then shows why. */
async function coordinatorHost({ client }: CaseContext, keyType: number, key: string): Promise<string[]> {
  // Version 0 has no key type.
  if ((client.versions('FindCoordinator')?.max ?? -1) < keyType) return [];
  const version = client.version('FindCoordinator', 3);
  const body = { ...(version >= 4 ? { coordinatorKeys: [key] } : { key }), ...(version >= 1 && { keyType }) };
  const connection = await client.connect();
  const rowOf = (reply: Reply) =>
    reply.kind === 'answer' ? (asList(reply.body.coordinators)[0] ?? reply.body) : undefined;

  const row = await client.within(
    thresholds.firstUseMs,
    async () => rowOf(await connection.tryRequest('FindCoordinator', version, body)),
    (found) => !coordinatorErrors.has(found?.errorCode),
  );
  return row?.errorCode === 0 ? [String(row.host)] : [];
}
