/**
 * The kinds of clients, and the node of all of them: an actor that gives each client its turn, and their
 * connections.
 *
 * Errors  a client that finds a violation throws, which ends the node; `SimCluster.alive` has the message.
 */

import type { Actor, Now } from '../../core/base/actor.ts';
import { type MonotonicMs, monotonicMs } from '../../core/base/ids.ts';
import { Channels } from '../../network/channels/channels.ts';
import type { Mode } from '../layout.ts';
import { Administrator } from './administrator.ts';
import { Balancer } from './balancer.ts';
import type { Client, ClientContext } from './client.ts';
import { Committer } from './committer.ts';
import { Configurer } from './configurer.ts';
import { Consumer } from './consumer.ts';
import { DefaultChanger } from './default-changer.ts';
import { Intruder, SETTINGS_WITH_INTRUDER } from './intruder.ts';
import { Member, type Owners } from './member.ts';
import { MinIsrOperator } from './min-isr-operator.ts';
import { OffsetKeeper } from './offset-keeper.ts';
import { Producer, type ProducerOptions } from './producer.ts';
import { Reader } from './reader.ts';
import { Reassigner } from './reassigner.ts';
import { Transactor } from './transactor.ts';
import { UncleanWriter } from './unclean-writer.ts';
import { ZooKeeperShell } from './zookeeper-shell.ts';

/** What the members of a group have in common. */
interface Groups {
  readonly owners: Owners;
  readonly consumers: Consumer[];
}

interface ClientKind {
  readonly make: (name: string, context: ClientContext, groups: Groups) => Client;
  /** The share of the seeds that have it; by default all. */
  readonly percent?: number;
  readonly onlyIn?: Mode;
  readonly needsRemoteTier?: boolean;
  /** It can leave a committed record on one broker alone, which then must not lose what it has written. */
  readonly leavesOneCopy?: boolean;
  /** The settings of all nodes in a run with this client. */
  readonly settings?: Readonly<Record<string, string>>;
}

const simply = (Kind: new (name: string, context: ClientContext) => Client): ClientKind => ({
  make: (name, context) => new Kind(name, context),
});
const producer = (options: ProducerOptions): ClientKind => ({
  make: (name, context) => new Producer(name, context, options),
});
const member: ClientKind = {
  make: (name, context, { owners }) => new Member(name, context, owners),
  percent: 60,
};
const consumer: ClientKind = {
  make: (name, context, { consumers }) => new Consumer(name, context, consumers),
  percent: 70,
};

const KINDS = {
  'idempotent-1': producer({ acks: -1, isIdempotent: true }),
  'idempotent-2': producer({ acks: -1, isIdempotent: true }),
  plain: producer({ acks: -1, isIdempotent: false }),
  hasty: producer({ acks: 1, isIdempotent: false }),
  'reader-0': simply(Reader),
  'reader-1': simply(Reader),
  'member-0': member,
  'member-1': member,
  'member-2': member,
  'consumer-0': consumer,
  'consumer-1': consumer,
  'consumer-2': consumer,
  committer: simply(Committer),
  'offset-keeper': { ...simply(OffsetKeeper), percent: 70 },
  transactor: simply(Transactor),
  administrator: simply(Administrator),
  balancer: simply(Balancer),
  configurer: { ...simply(Configurer), percent: 60 },
  'min-isr-operator': { ...simply(MinIsrOperator), percent: 30, leavesOneCopy: true },
  reassigner: { ...simply(Reassigner), percent: 25, leavesOneCopy: true },
  intruder: { ...simply(Intruder), percent: 25, settings: SETTINGS_WITH_INTRUDER },
  'zookeeper-shell': { ...simply(ZooKeeperShell), onlyIn: 'zk' },
  'unclean-writer': { ...simply(UncleanWriter), needsRemoteTier: true },
  'default-changer': { ...simply(DefaultChanger), percent: 70, needsRemoteTier: true },
} as const satisfies Record<string, ClientKind>;

export type ClientName = keyof typeof KINDS;
export const clientKinds: Readonly<Record<ClientName, ClientKind>> = KINDS;
export const clientNames = Object.keys(KINDS) as readonly ClientName[];

export class ClientNode implements Actor {
  readonly name = 'clients';
  readonly actors: readonly Actor[];
  readonly #clients: readonly Client[];

  /** Makes the clients with these names. */
  constructor(given: Omit<ClientContext, 'channels'>, names: readonly ClientName[]) {
    const channels = new Channels(given.ports.network);
    const groups: Groups = { owners: new Map(), consumers: [] };
    this.#clients = names.map((name) => clientKinds[name].make(name, { ...given, channels }, groups));
    const shells = this.#clients.filter((client) => client instanceof ZooKeeperShell);
    const intruders = this.#clients.filter((client) => client instanceof Intruder);
    this.actors = [
      channels,
      this,
      ...shells.map(({ zookeeper }) => zookeeper),
      ...intruders.map((one) => one.channels),
    ];
  }

  /** What has not ended yet. */
  get unfinished(): string | undefined {
    return this.#clients.map(({ unfinished }) => unfinished).find((what) => what !== undefined);
  }

  /** What was begun is finished, and nothing new is begun. */
  finish(): void {
    for (const client of this.#clients) client.isFinishing = true;
  }

  hasMail(): boolean {
    return false;
  }

  nextDeadline(): MonotonicMs | undefined {
    let nearest = Number.POSITIVE_INFINITY;
    for (const { wakeAtMs } of this.#clients)
      if (wakeAtMs !== undefined && wakeAtMs < nearest) nearest = wakeAtMs;
    return nearest === Number.POSITIVE_INFINITY ? undefined : monotonicMs(nearest);
  }

  turn(now: Now): void {
    for (const client of this.#clients)
      if (client.wakeAtMs !== undefined && client.wakeAtMs <= now.monotonicMs) client.act(now);
  }

  close(): void {
    // The simulation ends without closing its clients.
  }
}
