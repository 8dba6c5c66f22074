/**
 * Reads and changes the quotas in ZooKeeper.
 *
 * Shape   steps. Any broker writes them, and notifies all brokers.
 * Errors  for each entity: INVALID_REQUEST if it is invalid, or the error of `changeSettings`.
 * Source  kafka@3.9:core/src/main/scala/kafka/server/ZkAdminManager.scala#describeClientQuotas,
 *         #alterClientQuotas, core/src/main/scala/kafka/zk/AdminZkClient.scala#changeConfigs
 */

import type { ApiError } from '../../core/protocol/api-error.ts';
import type { Messages } from '../../core/protocol/codec.ts';
import { type Alteration, type AlteredEntity, alterationsOf } from '../../security/quotas/alterations.ts';
import type { EntityQuotas } from '../../security/quotas/quota-table.ts';
import { isZkFailure } from '../../zookeeper/api/zookeeper.ts';
import { decodeConfig } from '../../zookeeper/znodes/config.ts';
import { configPath } from '../../zookeeper/znodes/paths.ts';
import { decodeQuotas, type QuotaZnode, withQuotas, znodeOf } from '../../zookeeper/znodes/quotas.ts';
import { ask, askAll, type Steps } from './steps.ts';
import { changeSettings } from './write-settings.ts';

/** Lists the children of each znode. A missing znode has none. */
function* childrenOf(paths: readonly string[]): Steps<(readonly string[])[]> {
  const answers = yield* askAll(paths.map((path) => ({ op: 'getChildren', path }) as const));
  return answers.map((answer) => (isZkFailure(answer) ? [] : answer.children));
}

/** Every znode that can have quotas. */
export function* listQuotaZnodes(): Steps<QuotaZnode[]> {
  const types = ['users', 'clients', 'ips'] as const;
  const names = yield* childrenOf(types.map((type) => `/config/${type}`));
  const users = names[0]!;
  const clientIds = yield* childrenOf(users.map((user) => configPath('users', `${user}/clients`)));
  return [
    ...types.flatMap((type, at) => names[at]!.map((name) => ({ type, name }))),
    ...users.flatMap((user, at) =>
      clientIds[at]!.map((id) => ({ type: 'users', name: `${user}/clients/${id}` }) as const),
    ),
  ];
}

/** Reads the quotas of all entities that have any. */
export function* readQuotas(): Steps<EntityQuotas[]> {
  const znodes = yield* listQuotaZnodes();
  const answers = yield* askAll(
    znodes.map(({ type, name }) => ({ op: 'getData', path: configPath(type, name) }) as const),
  );
  return answers.flatMap((answer, at) => {
    const settings = isZkFailure(answer) ? undefined : decodeConfig(answer.data);
    const quotas = settings && decodeQuotas(znodes[at]!, settings);
    return quotas === undefined || quotas.values.size === 0 ? [] : [quotas];
  });
}

/** The znodes above that of a user's client id. */
export function parentsOf({ name }: QuotaZnode): string[] {
  const [user, below] = name.split('/');
  return below === undefined ? [] : [configPath('users', user!), configPath('users', `${user}/${below}`)];
}

/**
 * Validates each entry, writes its changes to ZooKeeper unless `validateOnly` is set, and returns a result
 * for each entity.
 */
export function* alterQuotas({
  entries,
  validateOnly,
}: Messages['AlterClientQuotasRequest']): Steps<readonly AlteredEntity[]> {
  const results: AlteredEntity[] = [];
  for (const alteration of alterationsOf(entries)) {
    const isWritten = !validateOnly && alteration.changes.length > 0;
    results.push({ ...alteration, ...(isWritten ? yield* writeQuotas(alteration) : undefined) });
  }
  return results;
}

/** Applies the quota changes of one entity to its znode, and creates missing parents. @requirement QTA-032 */
function* writeQuotas({ entity, changes }: Alteration): Steps<ApiError | undefined> {
  const znode = znodeOf(entity);
  if (changes.some(({ remove }) => !remove))
    for (const path of parentsOf(znode)) yield* ask({ op: 'create', path, data: null, mode: 'persistent' });
  return yield* changeSettings(znode.type, znode.name, (stored) => {
    const values = new Map(decodeQuotas(znode, stored)?.values);
    for (const { key, value, remove } of changes) {
      if (remove) values.delete(key);
      else values.set(key, value);
    }
    return stored.size === 0 && values.size === 0 ? undefined : withQuotas(stored, { entity, values });
  });
}
