/**
 * Brokers of ZooKeeper mode that consist of a controller only: ZooKeeper is in memory, and each broker
 * answers the controller's requests as Kafka's brokers do.
 *
 *     const cluster = new ZkCluster();
 *     cluster.start(1, 2, 3);
 *     cluster.createTopic('orders', [[1, 2, 3]]);
 *     cluster.kill(2);
 *     expect(cluster.events()).toEqual([…]); // writes and requests since the last call, in their order
 *
 * Shape   every call returns when nobody has anything to do any more. Events are texts, of which equal ones
 *         for several brokers are one.
 * Units   milliseconds; time is frozen until `advance`.
 */

import type { MetadataImage } from '../cluster/metadata/image.ts';
import type { Control } from '../cluster/zk-controller/control.ts';
import type { Steps } from '../cluster/zk-controller/steps.ts';
import { ZkAdministrator } from '../cluster/zk-controller/zk-administrator.ts';
import { ZkController } from '../cluster/zk-controller/zk-controller.ts';
import type { Actor, Now } from '../core/base/actor.ts';
import { assert } from '../core/base/assert.ts';
import { monotonicMs, wallMs } from '../core/base/ids.ts';
import { type BrokerConfig, parseBrokerConfig } from '../core/config/broker-config.ts';
import { isConfigError } from '../core/config/config-value.ts';
import type { Random } from '../core/ports/random.ts';
import { topicConfigs } from '../node/broker/topic-configs.ts';
import { MetadataCache } from '../partitions/leader-and-isr/metadata-cache.ts';
import { isZkFailure, type ZkData, type ZkRequest } from '../zookeeper/api/zookeeper.ts';
import { encodeBroker } from '../zookeeper/znodes/broker.ts';
import {
  brokerPath,
  deleteTopicPath,
  PERSISTENT_PATHS,
  partitionStatePath,
  topicPath,
} from '../zookeeper/znodes/paths.ts';
import { decodePartitionState, encodeTopic, type StoredPartitionState } from '../zookeeper/znodes/topic.ts';
import { seededRandom } from './disk-random.ts';
import { type MemoryClient, MemoryZooKeeper } from './memory-zookeeper.ts';
import { ScriptedBrokers } from './scripted-brokers.ts';
import { describeRequest, describeWrite } from './zk-events.ts';

export interface ZkMember {
  readonly id: number;
  readonly client: MemoryClient;
  readonly controller: ZkController;
  readonly administrator: ZkAdministrator;
  /** What this broker has learned from the controller. */
  readonly metadata: MetadataCache;
}

const START_MS = 1_700_000_000_000;

export class ZkCluster {
  readonly zookeeper = new MemoryZooKeeper();
  readonly brokers: ScriptedBrokers = new ScriptedBrokers();
  readonly members = new Map<number, ZkMember>();
  /** True: nobody gets a turn but by `step` and `settle`. */
  isStepped = false;
  /** Told of every request to ZooKeeper before it leaves. */
  asked: (brokerId: number, request: ZkRequest) => void = () => undefined;
  readonly #config: BrokerConfig;
  readonly #random: Random = seededRandom(1);
  readonly #clients: MemoryClient[] = [];
  readonly #admin: MemoryClient;
  #events: string[] = [];
  #nowMs = 0;

  constructor(config: Readonly<Record<string, string>> = {}) {
    const parsed = parseBrokerConfig(config, '3.9.2');
    assert(!isConfigError(parsed), 'the configuration of a test is valid');
    this.#config = parsed;
    this.#admin = this.#connect('admin');
    for (const path of PERSISTENT_PATHS) this.#create(path);
    this.settle();
    this.brokers.received = (from, to, name, body) => {
      this.#events.push(`${from} -> ${to} ${describeRequest(name, body)}`);
      if ('liveBrokers' in body) this.members.get(to)?.metadata.update(body);
    };
  }

  get now(): Now {
    return { monotonicMs: monotonicMs(this.#nowMs), wallMs: wallMs(START_MS + this.#nowMs) };
  }

  /** The broker that leads the cluster. */
  get leader(): ZkMember | undefined {
    return [...this.members.values()].find(({ controller }) => controller.isActive);
  }

  start(...ids: readonly number[]): void {
    for (const id of ids) {
      this.#start(id);
      this.#settleUnlessStepped();
    }
  }

  /** The process ends, and with it its session. */
  kill(id: number): void {
    const { client } = this.members.get(id)!;
    this.members.delete(id);
    this.brokers.down.add(id);
    client.cut();
    client.expire();
    this.#settleUnlessStepped();
  }

  /** A broker is paused until the others have acted on the end of its session. */
  expire(id: number): void {
    const { client } = this.members.get(id)!;
    client.cut();
    client.expire();
    this.settle();
    client.restore();
    this.settle();
  }

  createTopic(name: string, replicas: readonly (readonly number[])[]): void {
    const partitions = new Map(
      replicas.map((ids, at) => [at, { replicas: ids, addingReplicas: [], removingReplicas: [] }]),
    );
    this.write(topicPath(name), encodeTopic({ topicId: undefined, partitions }));
  }

  deleteTopic(name: string): void {
    this.write(deleteTopicPath(name), null);
  }

  /** Creates a znode, or changes its data. */
  write(path: string, data: ZkData): void {
    this.#admin.ask({ op: 'setData', path, data, version: -1 }, (answer) => {
      if (isZkFailure(answer)) this.#create(path, data);
    });
    this.#settleUnlessStepped();
  }

  remove(path: string): void {
    this.#admin.ask({ op: 'delete', path, version: -1 }, () => undefined);
    this.settle();
  }

  read(path: string): Uint8Array | undefined {
    return this.zookeeper.database.znodes.get(path)?.data ?? undefined;
  }

  state(topic: string, partition: number): StoredPartitionState | undefined {
    const data = this.read(partitionStatePath(topic, partition));
    return data === undefined ? undefined : decodePartitionState(data);
  }

  /** Asks the controller of one broker, and returns its answer. */
  ask<Answer>(
    id: number,
    steps: (control: Control, answer: (answer: Answer) => void) => Steps<void>,
    refusal: Answer,
  ): Answer | undefined {
    let answered: Answer | undefined;
    this.members.get(id)!.controller.submit(steps, refusal, (answer) => {
      answered = answer;
    });
    this.settle();
    return answered;
  }

  advance(ms: number): void {
    this.#nowMs += ms;
    this.settle();
  }

  /**
   * Turns of everybody until nobody has mail. Brokers answer faster than ZooKeeper, so that the events stand
   * in the order of their causes.
   */
  settle(): void {
    let isBusy = true;
    while (isBusy) {
      while (this.#turnControllers() || this.brokers.deliver(this.now));
      isBusy = this.#clients.some((client) => client.hasMail());
      this.zookeeper.settle(this.now);
    }
  }

  #settleUnlessStepped(): void {
    if (!this.isStepped) this.settle();
  }

  /** One turn of one of those who have mail, chosen by chance. */
  step(random: Random): void {
    const clients = this.#clients.filter((client) => client.hasMail());
    const ready = [...clients, ...this.#readyActors()];
    const chosen = random.draw('step', ready.length + 1);
    if (chosen === ready.length) this.brokers.deliver(this.now);
    else ready[chosen]!.turn(this.now);
  }

  #turnControllers(): boolean {
    const ready = this.#readyActors();
    for (const actor of ready) actor.turn(this.now);
    return ready.length > 0;
  }

  #readyActors(): Actor[] {
    const actors = [...this.members.values()].flatMap((member): Actor[] => [
      member.controller,
      member.administrator,
    ]);
    const isDue = (actor: Actor): boolean =>
      (actor.nextDeadline() ?? Number.POSITIVE_INFINITY) <= this.#nowMs;
    return actors.filter((actor) => isDue(actor) || actor.hasMail());
  }

  /** What happened since the last call. */
  events(): string[] {
    const events = mergeReceivers(this.#events);
    this.#events = [];
    return events;
  }

  #connect(name: string): MemoryClient {
    const client = this.zookeeper.client(name);
    this.#clients.push(client);
    return client;
  }

  #start(id: number): void {
    const client = this.#connect(`broker-${id}`);
    const zookeeper = {
      get sessionId() {
        return client.sessionId;
      },
      ask: (request: ZkRequest, answered: (answer: never, now: Now) => void): void => {
        this.asked(id, request);
        client.ask(request, (answer, now) => {
          const written = describeWrite(request, answer);
          if (written !== undefined) this.#events.push(`${id} ${written}`);
          answered(answer as never, now);
        });
      },
    };
    const config = (): BrokerConfig => this.#config;
    const parts = { zookeeper, config, random: this.#random };
    const controller = new ZkController({ brokerId: id, channels: this.brokers.channelsOf(id), ...parts });
    const metadata = new MetadataCache();
    const image = (): MetadataImage => metadata.image;
    const configs = topicConfigs(config);
    const administrator = new ZkAdministrator({ controller, image, configs, ...parts });
    this.brokers.down.delete(id);
    this.members.set(id, { id, client, controller, administrator, metadata });
    client.listen(controller);
    client.listen({
      connected: (isNew) => {
        if (isNew) this.#register(id, client, () => controller.registered());
      },
      disconnected: () => undefined,
      expired: () => undefined,
      watched: () => undefined,
    });
  }

  #register(id: number, client: MemoryClient, registered: () => void): void {
    const endpoint = { name: 'PLAINTEXT', host: 'localhost', port: id, securityProtocol: 0 };
    const data = encodeBroker(
      { endpoints: [endpoint], rack: undefined, features: new Map() },
      this.now.wallMs,
    );
    const path = brokerPath(id);
    client.ask({ op: 'create', path, data, mode: 'ephemeral' }, (answer) => {
      const failed = isZkFailure(answer) ? answer.failed : undefined;
      if (failed === 'connection-loss') this.#register(id, client, registered);
      else if (failed !== 'session-expired') registered();
    });
  }

  #create(path: string, data: ZkData = null): void {
    const names = path.split('/').slice(1);
    for (let depth = 1; depth <= names.length; depth++) {
      const parent = `/${names.slice(0, depth).join('/')}`;
      const value = depth === names.length ? data : null;
      this.#admin.ask({ op: 'create', path: parent, data: value, mode: 'persistent' }, () => undefined);
    }
  }
}

/** `1 -> 2 X` and `1 -> 3 X` are `1 -> 2,3 X`, unless the same broker got something else between. */
function mergeReceivers(events: readonly string[]): string[] {
  const merged: { head: string; receivers: string[]; text: string }[] = [];
  for (const event of events) {
    const [, head = '', receiver = '', text = event] = /^(\d+ -> )(\d+)( .*)$/s.exec(event) ?? [];
    const before = merged.findLastIndex((one) => one.text === text && one.head === head);
    const isNext = merged.slice(before + 1).every(({ receivers }) => !receivers.includes(receiver));
    if (receiver !== '' && before >= 0 && isNext && !merged[before]!.receivers.includes(receiver))
      merged[before]!.receivers.push(receiver);
    else merged.push({ head, receivers: receiver === '' ? [] : [receiver], text });
  }
  return merged.map(({ head, receivers, text }) => `${head}${receivers.sort().join(',')}${text}`);
}
