/**
 * Changes the settings of topics, brokers, users, client ids and addresses in ZooKeeper, and notifies all
 * brokers of them.
 *
 * Shape   steps. Any broker may write settings; the write checks that the controller is still the one that
 *         was read. OURS: it also checks that the settings are still those that were read, and is decided
 *         again otherwise. Kafka overwrites a concurrent change.
 * Errors  STALE_CONTROLLER_EPOCH while there is no controller, or if it changes meanwhile.
 * Source  kafka@3.9:core/src/main/scala/kafka/zk/KafkaZkClient.scala#setOrCreateEntityConfigs,
 *         #createConfigChangeNotification
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import { type ApiError, apiError } from '../../core/protocol/api-error.ts';
import { isZkFailure, type ZkWrite } from '../../zookeeper/api/zookeeper.ts';
import { decodeConfig, encodeConfig, encodeConfigChange } from '../../zookeeper/znodes/config.ts';
import { decodeController } from '../../zookeeper/znodes/controller.ts';
import {
  CONTROLLER_PATH,
  type ConfigEntityType,
  configPath,
  NEXT_CONFIG_CHANGE_PATH,
} from '../../zookeeper/znodes/paths.ts';
import { ask, type Steps } from './steps.ts';
import { MAX_ZNODE_BYTES, TOO_MANY_SETTINGS } from './znode-bounds.ts';

type Settings = ReadonlyMap<string, string>;
type Creation = Extract<ZkWrite, { op: 'create' }>;

/**
 * Returns the new settings, an error, or `undefined` if there is nothing to write. It may be called again
 * after its write was applied.
 */
export type SettingsChange = (before: Settings) => Settings | ApiError | undefined;

/** A znode that is created in the same transaction as the settings. */
interface Companion {
  readonly create: Creation;
  /** The error if it already exists. */
  readonly exists?: ApiError;
}

/**
 * Reads the settings of an entity, and the version of their znode. The version is `undefined` if there is no
 * znode.
 */
export function* readSettings(
  type: ConfigEntityType,
  name: string,
): Steps<{ readonly settings: Settings; readonly version: number | undefined }> {
  const answer = yield* ask({ op: 'getData', path: configPath(type, name) });
  if (isZkFailure(answer)) return { settings: new Map(), version: undefined };
  return { settings: decodeConfig(answer.data) ?? new Map(), version: answer.stat.version };
}

/**
 * Reads the settings of an entity, applies `change`, and writes the result in one transaction with the
 * companion znode. It starts again after a conflict, and returns an error or `undefined`. The usual companion
 * is the notification, so that no broker misses a change whose writer has crashed.
 */
export function* changeSettings(
  type: ConfigEntityType,
  name: string,
  change: SettingsChange,
  companion: Companion = { create: settingsNotification(type, name) },
): Steps<ApiError | undefined> {
  const path = configPath(type, name);
  // An attempt is repeated only after another write has succeeded.
  for (;;) {
    const { settings: before, version } = yield* readSettings(type, name);
    const settings = change(before);
    if (settings === undefined || 'errorCode' in settings) return settings;
    const data = encodeConfig(settings);
    if (data.length + (companion.create.data?.length ?? 0) > MAX_ZNODE_BYTES) return TOO_MANY_SETTINGS;

    const controllerVersion = yield* readControllerVersion();
    if (controllerVersion === undefined) return controllerMovedError(type, name);
    const check = { op: 'check', path: CONTROLLER_PATH, version: controllerVersion } as const;
    const write: ZkWrite =
      version === undefined
        ? { op: 'create', path, data, mode: 'persistent' }
        : { op: 'setData', path, data, version };
    const answer = yield* ask({ op: 'multi', operations: [check, write, companion.create] });
    if (!isZkFailure(answer)) return undefined;

    const failedAt = answer.results?.findIndex(({ failed }) => failed === answer.failed);
    if (failedAt === 0) return controllerMovedError(type, name);
    const conflicts = version === undefined ? ['node-exists'] : ['bad-version', 'no-node'];
    if (failedAt === 1 && conflicts.includes(answer.failed)) continue;
    const unwritten = apiError(errorCodes.UNKNOWN_SERVER_ERROR, `The settings cannot be written to ${path}.`);
    return (answer.failed === 'node-exists' ? companion.exists : undefined) ?? unwritten;
  }
}

/** Reads the version of `/controller`; `undefined` if no broker is the controller. */
function* readControllerVersion(): Steps<number | undefined> {
  const registration = yield* ask({ op: 'getData', path: CONTROLLER_PATH });
  if (isZkFailure(registration)) return undefined;
  const controller = decodeController(registration.data);
  return controller === undefined || controller.kraftEpoch > 0 ? undefined : registration.stat.version;
}

/** STALE_CONTROLLER_EPOCH, for settings that are written while the controller is absent or changes. */
const controllerMovedError = (type: string, name: string): ApiError =>
  apiError(
    errorCodes.STALE_CONTROLLER_EPOCH,
    `Cannot set entity configs for ${type} ${name} when there is no controller.`,
  );

/** The write that notifies all brokers of a change in the settings of an entity. */
export const settingsNotification = (type: ConfigEntityType, name: string): Creation => ({
  op: 'create',
  path: NEXT_CONFIG_CHANGE_PATH,
  data: encodeConfigChange(`${type}/${name}`),
  mode: 'persistent-sequential',
});
