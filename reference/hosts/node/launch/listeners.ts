/**
 * Where a node listens and what it advertises: `listeners` and `advertised.listeners`, or else one listener
 * at its host and port.
 *
 * Shape   `planListeners` only reads settings; `bindListeners` opens the ports. OURS: a listener without a
 *         host listens on the node's host, by default 127.0.0.1. Apache Kafka listens on all addresses then,
 *         which `0.0.0.0` asks for here.
 * Errors  `StartRefused` with a sentence.
 * Source  kafka@4.3.1:core/src/main/scala/kafka/server/KafkaConfig.scala#validateValues,
 *         #effectiveAdvertisedBrokerListeners; KIP-103
 */
import type { BrokerConfig } from '../../../core/config/broker-config.ts';
import {
  defaultListener,
  interBrokerListener,
  type Listener,
  listenerText,
  parseListeners,
} from '../../../core/config/listeners.ts';
import type { NodeAddress } from '../../../core/ports/network.ts';
import type { NodeOptions } from '../../../node/broker/node.ts';
import type { NodeNetwork } from '../ports/sockets.ts';
import { reasonOf, StartRefused, sentence } from './start-refused.ts';

export interface ListenerPlan {
  /** The listeners of a broker. The ready line names the first one. */
  readonly bound: readonly Listener[];
  /** Port 0 stands for the port that the listener of this name gets. */
  readonly advertised: readonly Listener[];
  /** The listener of the controller in this node, if `listeners` has one. */
  readonly controller: Listener | undefined;
  /** Where other nodes reach that controller, if `advertised.listeners` says so. */
  readonly advertisedController: Listener | undefined;
}

const ANY_HOST = ['0.0.0.0', '::'];

function refuse(words: string): never {
  throw new StartRefused('config', sentence(words));
}

/** A port other than 0 replaces that of the first listener for clients. */
export function planListeners(config: BrokerConfig, { host, port }: NodeAddress): ListenerPlan {
  const listed = (setting: string): Listener[] => {
    const listeners = parseListeners(setting, config.layers.file.get(setting) ?? '');
    if ('refused' in listeners) refuse(`The entry ${listeners.refused}`);
    return listeners.map((listener) => ({ ...listener, host: listener.host || host }));
  };
  const ofControllers = (config.text('controller.listener.names') ?? '').toUpperCase().split(/\s*,\s*/);
  const isOfBroker = ({ name }: Listener): boolean => !ofControllers.includes(name);
  const all = listed('listeners');
  const named = listed('advertised.listeners').filter(isOfBroker);
  const own = all.length === 0 ? [{ name: defaultListener(config), host, port }] : all.filter(isOfBroker);
  const advertised = named.length === 0 ? own : named;
  if (all.length + named.length > 0) checkAdvertised(advertised, own, config);
  const first = own.find(({ name }) => name !== interBrokerListener(config)) ?? own[0];
  const moved = (listener: Listener): Listener =>
    port !== 0 && listener.name === first?.name && listener.port === first.port
      ? { ...listener, port }
      : listener;
  return {
    bound: own.toSorted((a, b) => Number(b === first) - Number(a === first)).map(moved),
    advertised: advertised.map(moved),
    controller: all.find((listener) => !isOfBroker(listener)),
    advertisedController: listed('advertised.listeners').find((listener) => !isOfBroker(listener)),
  };
}

function checkAdvertised(
  advertised: readonly Listener[],
  own: readonly Listener[],
  config: BrokerConfig,
): void {
  for (const listener of advertised) {
    if (!own.some(({ name }) => name === listener.name))
      refuse(`The advertised listener ${listener.name} is not in listeners: add it there`);
    if (ANY_HOST.includes(listener.host))
      refuse(`No client can connect to ${listenerText(listener)}: name this machine in advertised.listeners`);
  }
  const between = config.text('inter.broker.listener.name')?.toUpperCase();
  if (between !== undefined && own.length > 0 && !advertised.some(({ name }) => name === between))
    refuse(
      `The listener ${between} of inter.broker.listener.name is not advertised: add it, or name another one`,
    );
}

export interface BoundListeners {
  /** The first listener for clients. */
  readonly first: Listener;
  readonly bound: readonly Listener[];
  readonly advertised: NodeOptions['listeners'];
}

export async function bindListeners(network: NodeNetwork, plan: ListenerPlan): Promise<BoundListeners> {
  const bound: Listener[] = [];
  for (const listener of plan.bound) bound.push({ ...listener, port: await bind(network, listener) });
  const portOf = ({ name, port }: Listener): number => port || bound.find((one) => one.name === name)!.port;
  const [first, ...others] = plan.advertised.map((listener) => ({ ...listener, port: portOf(listener) }));
  if (first === undefined) refuse('The setting listeners has only controller listeners: add one for clients');
  return { first: bound[0]!, bound, advertised: [first, ...others] };
}

/** Returns the port. */
export async function bind(
  network: NodeNetwork,
  { host, port, name }: NodeAddress & Partial<Listener>,
): Promise<number> {
  try {
    return await network.listen(host, port, name);
  } catch (error) {
    throw new StartRefused(
      'unavailable',
      `Port ${port} of ${host} cannot be listened on: ${reasonOf(error)}.`,
    );
  }
}
