/**
 * Quotas during a migration: copied from ZooKeeper to the metadata log, and afterwards written back to
 * ZooKeeper.
 *
 * Shape   steps. Writing compares what ZooKeeper has, and leaves the other settings of a user as they are.
 * Errors  those of `writeGuarded`. An entity whose name no znode can have, such as `..`, is not written back.
 * Source  kafka@3.9:core/src/main/scala/kafka/zk/migration/ZkConfigMigrationClient.scala#iterateClientQuotas,
 *         #writeClientQuotas
 */
import { changesOf, entityKey, type QuotaEntity } from '../../security/quotas/quota-table.ts';
import { ANY_VERSION, isZkFailure } from '../../zookeeper/api/zookeeper.ts';
import { isZnodeName } from '../../zookeeper/znodes/acls.ts';
import { decodeConfig, encodeConfig } from '../../zookeeper/znodes/config.ts';
import { configPath } from '../../zookeeper/znodes/paths.ts';
import { decodeQuotas, withQuotas, znodeOf } from '../../zookeeper/znodes/quotas.ts';
import type { MetadataImage } from '../metadata/image.ts';
import type { MetadataRecord } from '../metadata/records.ts';
import { parentsOf, readQuotas } from '../zk-controller/quota-znodes.ts';
import { ask, type Steps } from '../zk-controller/steps.ts';
import { settingsNotification } from '../zk-controller/write-settings.ts';
import { type Guard, writeGuarded } from './guarded-writes.ts';

/** @requirement QTA-033 */
export function* readQuotaRecords(): Steps<MetadataRecord[]> {
  return [...changesOf(yield* readQuotas())].map((value) => ({
    type: 'ClientQuotaRecord',
    version: 0,
    value,
  }));
}

/** The entities that have quotas in the image or in ZooKeeper. */
export function* allQuotaEntities(image: MetadataImage): Steps<QuotaEntity[]> {
  return [...(yield* readQuotas()), ...image.quotas.values()].map(({ entity }) => entity);
}

/** @requirement QTA-033 */
export function* writeQuotas(
  guard: Guard,
  image: MetadataImage,
  entities: Iterable<QuotaEntity>,
): Steps<void> {
  for (const entity of entities) {
    const znode = znodeOf(entity);
    if (!znode.name.split('/').every(isZnodeName)) continue;
    const path = configPath(znode.type, znode.name);
    const answer = yield* ask({ op: 'getData', path });
    const settings =
      (isZkFailure(answer) ? undefined : decodeConfig(answer.data)) ?? new Map<string, string>();
    const values = image.quotas.get(entityKey(entity))?.values ?? new Map<string, number>();
    const stored = decodeQuotas(znode, settings)?.values;
    if (stored?.size === values.size && [...values].every(([key, value]) => stored.get(key) === value))
      continue;
    const data = encodeConfig(withQuotas(settings, { entity, values }));
    if (isZkFailure(answer)) {
      for (const parent of parentsOf(znode))
        yield* writeGuarded(guard, [{ op: 'create', path: parent, data: null, mode: 'persistent' }]);
      yield* writeGuarded(guard, [{ op: 'create', path, data, mode: 'persistent' }]);
    } else yield* writeGuarded(guard, [{ op: 'setData', path, data, version: ANY_VERSION }]);
    yield* ask(settingsNotification(znode.type, znode.name)); // MIG-022
  }
}
