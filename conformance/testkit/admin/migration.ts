/**
 * The steps of an operator who takes a cluster from ZooKeeper to KRaft, and what ZooKeeper shows of them.
 *
 *     await context.cluster.start(controller, migrates);
 *     for (const node of context.cluster.nodes) await restartWith(context, node, migrates);
 *     const { controller, offset } = await expectCopied(context, zookeeper);
 */
import type { CaseContext } from '../../case.ts';
import { jsonOf, type ZooKeeper } from '../../driver/client/zookeeper.ts';
import { type StoredController, storedController } from '../cluster/zk-controller.ts';

/** The setting that enables the migration, on controllers and on brokers in ZooKeeper mode. */
export const migrationEnabled = { 'zookeeper.metadata.migration.enable': 'true' };
export const migrationDisabled = { 'zookeeper.metadata.migration.enable': 'false' };
export const inKraftMode = { ...migrationDisabled, 'process.roles': 'broker' };

/** Stops a node cleanly, and starts it with these settings. */
export async function restartWith(
  { cluster }: Pick<CaseContext, 'cluster'>,
  node: number,
  config: Readonly<Record<string, string>>,
): Promise<void> {
  await cluster.stop(node, 'clean');
  await cluster.start(node, config);
}

/** The controller of the cluster, and the progress of a migration. */
export interface Migration {
  readonly controller: StoredController | undefined;
  /** −1 or less while the controller is a broker. */
  readonly kraftEpoch: number;
  /** The offset in `/migration`; −1 before the metadata are copied. */
  readonly offset: number;
}

/** Reads the controller and the progress of the migration from ZooKeeper. */
export async function readMigrationState(zookeeper: ZooKeeper): Promise<Migration> {
  const controller = await storedController(zookeeper);
  const progress = await zookeeper.get('/migration');
  return {
    controller,
    kraftEpoch: Number(jsonOf(controller?.znode).kraftControllerEpoch ?? -1),
    offset: Number(jsonOf(progress).kraft_metadata_offset ?? -1),
  };
}

/**
 * Waits until the metadata are copied by a controller of a later quorum epoch than this one, and ends the
 * case if that never happens.
 */
export async function expectMetadataCopied(
  { client, expect }: Pick<CaseContext, 'client' | 'expect'>,
  zookeeper: ZooKeeper,
  after = -1,
): Promise<Migration> {
  const isCopied = ({ kraftEpoch, offset }: Migration): boolean => kraftEpoch > after && offset > 0;
  const found = await client.eventually(async () => await readMigrationState(zookeeper), isCopied);
  const { kraftEpoch, offset } = found;
  expect(
    'MIG-023',
    { kraftEpoch, offset },
    'kraftControllerEpoch in /controller, and the offset in /migration',
  )
    .holds(isCopied, `an epoch above ${after} and an offset above 0`)
    .orStop();
  return found;
}
