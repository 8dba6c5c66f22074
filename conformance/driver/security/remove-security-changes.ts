/**
 * Removes the ACLs, quotas and SCRAM credentials of a case, and waits until no broker describes them: the
 * next case may get the same account.
 *
 * Errors  none: a subject that refuses is asked a limited number of times.
 */
import type { Tree } from '../../wire/tree.ts';
import { asList } from '../client/destinations.ts';
import type { KafkaClient } from '../client/kafka-client.ts';
import { runningNodes, type Session } from '../subject/session.ts';
import type { Removal } from './security-changes.ts';

const mostAttempts = 100;
const pauseMs = 50;
const byName = 0;
const byDefault = 1;

/** The request that describes what a removal has removed, and whether its response still has it. */
interface RemovalCheck extends Removal {
  isListed(response: Tree): boolean;
}

/**
 * Removes the case's ACLs, quotas and SCRAM credentials, and waits until no broker describes them. It gives
 * up silently after a limited number of attempts.
 */
export async function removeSecurityChanges(session: Session, client: KafkaClient): Promise<void> {
  const removals = client.restrictions.changes.removals.filter(({ api }) => client.versions(api));
  if (removals.length === 0) return;

  client.forgetConnections();
  const checks: RemovalCheck[] = [];
  for (const removal of removals) {
    const { api, body } = removal;
    const check = checkAfter(removal, await client.requestToController(api, client.version(api), body));
    if (check && client.versions(check.api)) checks.push(check);
  }

  for (const { id } of runningNodes(session)) {
    const connection = await client.connect(id);
    let asked = 0;
    for (const { api, body, isListed } of checks)
      while (isListed(await connection.request(api, client.version(api), body)) && ++asked < mostAttempts)
        await client.sleep(pauseMs);
  }
}

/** Returns the request that shows whether a broker still has what was removed; `undefined` if nothing was. */
function checkAfter({ api, body }: Removal, response: Tree): RemovalCheck | undefined {
  if (api === 'DeleteAcls') {
    // Brokers learn of the deletions in order, so the last one is enough.
    const last = asList(response.filterResults).findLastIndex((row) => asList(row.matchingAcls).length > 0);
    const filter = asList(body.filters)[last];
    return (
      filter && { api: 'DescribeAcls', body: filter, isListed: (found) => asList(found.resources).length > 0 }
    );
  }
  if (asList(response.entries ?? response.results)[0]?.errorCode !== 0) return undefined;
  return api === 'AlterClientQuotas'
    ? quotaCheck(asList(body.entries)[0]!)
    : credentialCheck(asList(body.deletions)[0]!);
}

/** Builds the request that shows whether a removed quota is still listed. */
function quotaCheck({ entity, ops }: Tree): RemovalCheck {
  const components = asList(entity).map(({ entityType = '', entityName = null }) => ({
    entityType,
    matchType: entityName === null ? byDefault : byName,
    match: entityName,
  }));
  const removed = asList(ops)[0]!.key;
  return {
    api: 'DescribeClientQuotas',
    body: { components, strict: true },
    isListed: ({ entries }) =>
      asList(entries).some(({ values }) => asList(values).some(({ key }) => key === removed)),
  };
}

/** Builds the request that shows whether a deleted SCRAM credential is still listed. */
const credentialCheck = ({ name = '', mechanism }: Tree): RemovalCheck => ({
  api: 'DescribeUserScramCredentials',
  body: { users: [{ name }] },
  isListed: ({ results }) =>
    asList(asList(results)[0]?.credentialInfos).some((info) => info.mechanism === mechanism),
});
