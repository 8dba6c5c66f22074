/**
 * During a migration the KRaft controller also writes its metadata to ZooKeeper. `BothStores` compares what
 * ZooKeeper has, and what the fake brokers were told, with what the case expects. The case updates `entities`
 * and `liveBrokers`, changes the cluster, and then calls an `expect…` method, which waits for the change.
 */
import { isDeepStrictEqual } from 'node:util';
import type { RequirementId } from '../../../spec/requirements/index.ts';
import type { CaseContext } from '../../case.ts';
import type { ZooKeeper } from '../../driver/client/zookeeper.ts';
import type { Tree } from '../../wire/tree.ts';
import type { FakeMigratingBroker } from './fake-migrating-broker.ts';
import {
  comparableEntities,
  Notifications,
  type Partition,
  type Partitions,
  storedEntities,
  storedPartitions,
} from './stored-cluster.ts';

/** Each poll reads all of ZooKeeper, so the pauses grow. Together they are about a minute and a half. */
const [firstPauseMs, lastPauseMs] = [20, 8_000];

/** Some fields of partitions, by `topic/number`. `undefined`: there is no such partition. */
type Wanted = Readonly<Record<string, Partial<Partition> | undefined>>;

/** Reduces the partitions to those, and to the fields, that `wanted` names. */
function partOf(partitions: Partitions, wanted: Wanted): Wanted {
  const part = ([name, fields]: [string, Wanted[string]]): [string, unknown] => {
    const found = partitions[name];
    const shown = Object.keys(fields ?? {}) as (keyof Partition)[];
    return [name, found && Object.fromEntries(shown.map((field) => [field, found[field]]))];
  };
  return Object.fromEntries(Object.entries(wanted).map(part)) as Wanted;
}

export class BothStores {
  readonly zookeeper: ZooKeeper;
  readonly fakes: FakeMigratingBroker[] = [];
  /** The znodes of settings, quotas, credentials, ACLs and tokens, by path. */
  readonly entities: Record<string, Tree> = {};
  liveBrokers: readonly number[] = [];
  readonly #context: CaseContext;
  readonly #notifications: Notifications;

  constructor(context: CaseContext, zookeeper: ZooKeeper) {
    this.#context = context;
    this.zookeeper = zookeeper;
    this.#notifications = new Notifications(zookeeper);
  }

  /**
   * Lets the fake brokers work until `look` returns the wanted value, and ends the case if it never does.
   */
  async expect(
    id: RequirementId,
    what: string,
    look: () => Promise<unknown>,
    wanted: unknown,
  ): Promise<void> {
    const found = await this.#until(look, (value) => isDeepStrictEqual(value, wanted));
    this.#context.expect(id, found, what).equals(wanted).orStop();
  }

  /**
   * ZooKeeper has these partitions, and each live fake broker knows all partitions as ZooKeeper has them.
   */
  async expectPartitions(id: RequirementId, when: string, wanted: Wanted): Promise<void> {
    const look = async (): Promise<Wanted> => partOf(await storedPartitions(this.zookeeper), wanted);
    await this.expect(id, `partitions in ZooKeeper ${when}`, look, wanted);
    for (const fake of this.fakes.filter(({ broker }) => this.liveBrokers.includes(broker.id))) {
      const stored = await this.#until(
        async () => fake.knowledgeOf(await storedPartitions(this.zookeeper), this.liveBrokers),
        (knowledge) => isDeepStrictEqual(knowledge, fake.knowledge(this.liveBrokers)),
      );
      this.#context
        .expect('MIG-015', fake.knowledge(this.liveBrokers), `state sent to broker ${fake.broker.id} ${when}`)
        .equals(stored)
        .orStop();
    }
  }

  /**
   * ZooKeeper has exactly `entities`, and brokers were notified of those at these paths since the last call.
   */
  async expectEntities(id: RequirementId, when: string, changed: readonly string[]): Promise<void> {
    const look = async (): Promise<unknown> => await storedEntities(this.zookeeper);
    await this.expect(id, `entities in ZooKeeper ${when}`, look, comparableEntities(this.entities));
    let missing = changed;
    const unnotified = async (): Promise<readonly string[]> => {
      const notified = await this.#notifications.take();
      missing = missing.filter((path) => !notified.includes(path));
      return missing;
    };
    await this.expect('MIG-022', `changed znodes without a notification ${when}`, unnotified, []);
  }

  /**
   * Serves the fake brokers before each read, and pauses a tenth longer each time. Returns the last value for
   * the check that follows.
   */
  async #until<Value>(read: () => Promise<Value>, isDone: (value: Value) => boolean): Promise<Value> {
    const { client } = this.#context;
    let pauseMs = firstPauseMs;
    const serveAndRead = async (): Promise<Value> => {
      for (const fake of this.fakes) await fake.serve();
      return await read();
    };
    const pause = async (): Promise<void> => {
      await client.sleep(Math.round(pauseMs));
      pauseMs *= 1.1;
    };
    return await client.eventually(serveAndRead, (value) => isDone(value) || pauseMs > lastPauseMs, {
      pause,
    });
  }
}
