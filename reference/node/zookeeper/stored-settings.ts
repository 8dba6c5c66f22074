/**
 * The settings of topics and brokers in ZooKeeper, and those of users, client ids and addresses.
 *
 *     // At the start, all settings but those of other brokers:
 *     yield* loadSettings(image, brokerId);
 *     // Before a topic is used for the first time, because no notification announces a new one:
 *     settings.read(['orders'], now, then);
 *
 * Shape   an actor that follows the notifications in `/config/changes`. Each names an entity whose settings
 *         are read again.
 * Units   a notification is kept for 15 minutes.
 * Errors  malformed settings count as none, a malformed notification is skipped.
 * Source  kafka@3.9:core/src/main/scala/kafka/server/ZkConfigManager.scala,
 *         kafka/common/ZkNodeChangeNotificationListener.scala
 */
import { scramRecord } from '../../cluster/metadata/credentials.ts';
import { MetadataDelta } from '../../cluster/metadata/delta.ts';
import type { MutableImage } from '../../cluster/metadata/image.ts';
import { keepRecord, removeRecord } from '../../cluster/metadata/kept-records.ts';
import { BROKER_RESOURCE, TOPIC_RESOURCE } from '../../cluster/metadata/records.ts';
import { credentialsOf } from '../../cluster/zk-controller/credential-znodes.ts';
import { listQuotaZnodes } from '../../cluster/zk-controller/quota-znodes.ts';
import { ask, askAll, StepRunner, type Steps } from '../../cluster/zk-controller/steps.ts';
import type { Actor, Now } from '../../core/base/actor.ts';
import type { MonotonicMs } from '../../core/base/ids.ts';
import { putQuotas } from '../../security/quotas/quota-table.ts';
import {
  ANY_VERSION,
  isZkFailure,
  type ZkConnection,
  type ZkEvent,
  type ZkSessionListener,
} from '../../zookeeper/api/zookeeper.ts';
import { decodeConfig, decodeConfigChange } from '../../zookeeper/znodes/config.ts';
import { desanitize } from '../../zookeeper/znodes/entity-names.ts';
import {
  CONFIG_CHANGES_PATH,
  type ConfigEntityType,
  configPath,
  DEFAULT_ENTITY,
} from '../../zookeeper/znodes/paths.ts';
import { decodeQuotas } from '../../zookeeper/znodes/quotas.ts';

type Settings = ReadonlyMap<string, string>;

/** The znode `/config/<type>/<name>`. */
interface Entity {
  readonly type: ConfigEntityType;
  readonly name: string;
}

interface ReadEntity extends Entity {
  readonly settings: Settings;
}

const CHANGES_KEPT_MS = 15 * 60_000;
const CHANGE_NAME = /^config_change_(\d+)$/;

const resourceOf = ({ type, name }: Entity): string =>
  type === 'topics'
    ? `${TOPIC_RESOURCE}:${name}`
    : `${BROKER_RESOURCE}:${name === DEFAULT_ENTITY ? '' : name}`;

function put(image: MutableImage, entity: ReadEntity): void {
  const { type, name, settings } = entity;
  if (type !== 'topics' && type !== 'brokers') {
    if (type === 'users') putCredentials(image, name, settings);
    const quotas = decodeQuotas({ type, name }, settings);
    if (quotas !== undefined) putQuotas(image.quotas, quotas);
  } else if (entity.settings.size === 0) image.configs.delete(resourceOf(entity));
  else image.configs.set(resourceOf(entity), new Map(entity.settings));
}

/** Neither the default user nor a client id of a user has credentials. */
function putCredentials({ kept }: MutableImage, name: string, settings: Settings): void {
  const user = name.includes('/') ? undefined : desanitize(name);
  if (typeof user !== 'string') return;
  for (const stored of credentialsOf(settings)) {
    const record = scramRecord(user, stored); // AUN-021
    if (record.type === 'UserScramCredentialRecord') keepRecord(kept, record);
    else removeRecord(kept, record);
  }
}

function* readSettings(entities: readonly Entity[]): Steps<readonly ReadEntity[]> {
  const answers = yield* askAll(
    entities.map(({ type, name }) => ({ op: 'getData', path: configPath(type, name) }) as const),
  );
  return answers.map((answer, at) => ({
    ...entities[at]!,
    settings: (isZkFailure(answer) ? undefined : decodeConfig(answer.data)) ?? new Map(),
  }));
}

/** Reads what a broker needs before it opens its logs. */
export function* loadSettings(image: MutableImage, brokerId: number): Steps<void> {
  const listed = yield* ask({ op: 'getChildren', path: '/config/topics' });
  const topics = isZkFailure(listed) ? [] : listed.children;
  const brokers = [DEFAULT_ENTITY, String(brokerId)].map((name) => ({ type: 'brokers', name }) as const);
  const entities = [...brokers, ...topics.map((name) => ({ type: 'topics', name }) as const)];
  const clients = yield* listQuotaZnodes(); // QTA-031
  for (const entity of yield* readSettings([...entities, ...clients])) put(image, entity);
}

export interface StoredSettingsOptions {
  readonly zookeeper: ZkConnection;
  readonly image: MutableImage;
  readonly brokerId: number;
  readonly changed: (delta: MetadataDelta, now: Now) => void;
}

export class StoredSettings implements Actor, ZkSessionListener {
  readonly name = 'stored-settings';
  readonly #options: StoredSettingsOptions;
  readonly #steps: StepRunner;
  /** When each notification was created. */
  readonly #changes = new Map<string, number>();
  #lastChange = -1;
  #isOutdated = true;
  #isReading = false;

  constructor(options: StoredSettingsOptions) {
    this.#options = options;
    this.#steps = new StepRunner(options.zookeeper);
    options.zookeeper.listen(this);
  }

  /**
   * Reads the settings of the topics, whatever is known under their names, and calls `then`; at once if there
   * is no topic.
   */
  read(topics: readonly string[], now: Now, then: (now: Now) => void): void {
    if (topics.length === 0) {
      then(now);
      return;
    }
    const entities = topics.map((name) => ({ type: 'topics', name }) as const);
    const isRead = (read: readonly ReadEntity[], later: Now): void => {
      for (const entity of read) put(this.#options.image, entity);
      then(later);
    };
    // A session that ends is followed by another one.
    this.#steps.run(readSettings(entities), isRead, (later) => this.read(topics, later, then));
  }

  /** The topic is gone, unless another one has its name already. */
  forget(topic: string): void {
    const { image } = this.#options;
    if (!image.topics.has(topic)) image.configs.delete(resourceOf({ type: 'topics', name: topic }));
  }

  connected(): void {
    this.#isOutdated = true;
  }

  disconnected(): void {}

  expired(): void {}

  watched({ path }: ZkEvent): void {
    if (path === CONFIG_CHANGES_PATH) this.#isOutdated = true;
  }

  hasMail(): boolean {
    return this.#steps.hasMail() || (this.#isOutdated && !this.#isReading);
  }

  nextDeadline(): MonotonicMs | undefined {
    return undefined;
  }

  turn(now: Now): void {
    if (this.#isOutdated && !this.#isReading) {
      this.#isOutdated = false;
      this.#isReading = true;
      const done = (read: readonly ReadEntity[], then: Now): void => {
        this.#isReading = false;
        this.#apply(read, then);
      };
      this.#steps.run(this.#readChanges(now.wallMs), done, () => {
        this.#isReading = false;
        this.#isOutdated = true;
      });
    }
    this.#steps.turn(now);
  }

  /** @requirement CFG-014 MEM-014 */
  *#readChanges(wallMs: number): Steps<readonly ReadEntity[]> {
    const listed = yield* ask({ op: 'getChildren', path: CONFIG_CHANGES_PATH, watch: true });
    const names = (isZkFailure(listed) ? [] : listed.children)
      .filter((name) => CHANGE_NAME.test(name))
      .sort();
    const fresh = names.filter((name) => numberOf(name) > this.#lastChange);
    const answers = yield* askAll(
      fresh.map((name) => ({ op: 'getData', path: `${CONFIG_CHANGES_PATH}/${name}` }) as const),
    );
    const entities = new Map<string, Entity>();
    for (const [at, answer] of answers.entries()) {
      if (isZkFailure(answer)) continue;
      this.#changes.set(fresh[at]!, answer.stat.ctimeMs);
      const path = decodeConfigChange(answer.data);
      const entity = path === undefined ? undefined : entityOf(path);
      if (path !== undefined && entity !== undefined) entities.set(path, entity);
    }
    yield* this.#deleteOld(names, wallMs);
    // The last step: what is read must not be applied after something that was read later.
    const read = yield* readSettings([...entities.values()]);
    if (fresh.length > 0) this.#lastChange = numberOf(fresh.at(-1)!);
    return read;
  }

  *#deleteOld(names: readonly string[], wallMs: number): Steps<void> {
    const old = names.filter((name) => wallMs - (this.#changes.get(name) ?? wallMs) > CHANGES_KEPT_MS);
    for (const name of old) this.#changes.delete(name);
    yield* askAll(
      old.map(
        (name) => ({ op: 'delete', path: `${CONFIG_CHANGES_PATH}/${name}`, version: ANY_VERSION }) as const,
      ),
    );
  }

  #apply(read: readonly ReadEntity[], now: Now): void {
    const { image, brokerId, changed } = this.#options;
    const delta = new MetadataDelta();
    for (const entity of read) {
      const isOwn = entity.name === DEFAULT_ENTITY || entity.name === String(brokerId);
      if (entity.type === 'brokers' && !isOwn) continue;
      put(image, entity);
      if (entity.type === 'topics') delta.changedTopicConfigs.add(entity.name);
      else if (entity.type === 'brokers')
        delta.changedBrokerConfigs.add(entity.name === DEFAULT_ENTITY ? '' : entity.name);
    }
    if (!delta.isEmpty) changed(delta, now);
  }
}

const numberOf = (name: string): number => Number(CHANGE_NAME.exec(name)![1]);

function entityOf(path: string): Entity | undefined {
  const [, type, name] =
    /^(topics|brokers|users|clients|ips)\/([^/]+(?:\/clients\/[^/]+)?)$/.exec(path) ?? [];
  return name === undefined ? undefined : { type: type as Entity['type'], name };
}
