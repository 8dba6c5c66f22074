/**
 * Writes the settings of topics and brokers to ZooKeeper, and notifies all brokers of them.
 *
 * Shape   steps. Any broker may write settings; the write checks that the controller is still the one that was read.
 * Errors  STALE_CONTROLLER_EPOCH while there is no controller, or if it changes meanwhile.
 * Source  kafka@3.9:core/src/main/scala/kafka/zk/KafkaZkClient.scala#setOrCreateEntityConfigs, #createConfigChangeNotification
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import { ANY_VERSION, isZkFailure } from '../../zookeeper/api/zookeeper.ts';
import { decodeConfig, encodeConfig, encodeConfigChange } from '../../zookeeper/znodes/config.ts';
import { decodeController } from '../../zookeeper/znodes/controller.ts';
import {
  CONTROLLER_PATH,
  type ConfigEntityType,
  configPath,
  NEXT_CONFIG_CHANGE_PATH,
} from '../../zookeeper/znodes/paths.ts';
import { type TopicFault, topicFault } from '../controller/topic-fault.ts';
import { ask, type Steps } from './steps.ts';
import { MAX_ZNODE_BYTES, TOO_MANY_SETTINGS } from './znode-bounds.ts';

export function* readSettings(type: ConfigEntityType, name: string): Steps<ReadonlyMap<string, string>> {
  const answer = yield* ask({ op: 'getData', path: configPath(type, name) });
  return (isZkFailure(answer) ? undefined : decodeConfig(answer.data)) ?? new Map();
}

export function* writeSettings(
  type: ConfigEntityType,
  name: string,
  settings: ReadonlyMap<string, string>,
): Steps<TopicFault | undefined> {
  const registration = yield* ask({ op: 'getData', path: CONTROLLER_PATH });
  const controller = isZkFailure(registration) ? undefined : decodeController(registration.data);
  if (isZkFailure(registration) || controller === undefined || controller.kraftEpoch > 0)
    return moved(type, name);
  const [path, data] = [configPath(type, name), encodeConfig(settings)];
  if (data.length > MAX_ZNODE_BYTES) return TOO_MANY_SETTINGS;
  const { version } = registration.stat;
  const set = {
    op: 'multi',
    operations: [
      { op: 'check', path: CONTROLLER_PATH, version },
      { op: 'setData', path, data, version: ANY_VERSION },
    ],
  } as const;
  const written = yield* ask(set);
  if (!isZkFailure(written)) return undefined;
  if (written.results?.[0]?.failed !== 'runtime-inconsistency') return moved(type, name);
  // The first settings are created without the check.
  const created = yield* ask({ op: 'create', path, data, mode: 'persistent' });
  const isDone = !isZkFailure(created) || !isZkFailure(yield* ask(set));
  return isDone
    ? undefined
    : topicFault(errorCodes.UNKNOWN_SERVER_ERROR, `The settings cannot be written to ${path}.`);
}

const moved = (type: string, name: string): TopicFault =>
  topicFault(
    errorCodes.STALE_CONTROLLER_EPOCH,
    `Cannot set entity configs for ${type} ${name} when there is no controller.`,
  );

export function* notifyOfSettings(type: ConfigEntityType, name: string): Steps<void> {
  const data = encodeConfigChange(`${type}/${name}`);
  yield* ask({ op: 'create', path: NEXT_CONFIG_CHANGE_PATH, data, mode: 'persistent-sequential' });
}
