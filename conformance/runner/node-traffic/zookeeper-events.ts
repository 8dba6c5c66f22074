/**
 * Reduces the requests between brokers and ZooKeeper to the events that a diagram shows: changes of znodes,
 * and watches. Reads are left out. So are changes that failed, because at its start a broker tries to create
 * many znodes that exist. Only a failed registration is shown.
 */
import type { Tree } from '../../wire/tree.ts';
import type { Exchange } from './exchanges.ts';
import { watchFired } from './exchanges.ts';

/** The znodes that every broker watches; the others are watched by the controller. */
const watchedByAll = /^\/(controller|feature|config\/changes)$/;
const registration = /^\/brokers\/ids\/\d+$/;

export class ZooKeeperEvents {
  /** The controller at this point of the recording. */
  #controller: number | undefined;

  constructor(controller: number | undefined) {
    this.#controller = controller;
  }

  /** Describes the event of this exchange, or returns `undefined` if it is none. */
  shown({ from, to, api, request }: Exchange, response: Tree): string | undefined {
    if (api === watchFired) {
      // Watches of a former controller fire once more, and it ignores them.
      const isWanted = to === this.#controller || watchedByAll.test(String(request.path));
      return isWanted ? shownWatch(request) : undefined;
    }
    const parts = api === 'multi' ? (request.operations as readonly Tree[]) : [{ op: api, ...request }];
    const created = parts.filter(({ op }) => String(op).startsWith('create')).map(({ path }) => path);
    const isRefused = response.error !== 'OK';
    const registered = created.find((path) => registration.test(String(path)));
    if (isRefused) return registered === undefined ? undefined : `creates ${registered} ⇒ ${response.error}`;
    if (created.includes('/controller')) this.#controller = from;
    const isDoubled = ({ op, path }: Tree): boolean => op === 'setData' && created.includes(path!);
    const changes = parts.filter((part) => !isDoubled(part)).flatMap((part) => shownChange(part) ?? []);
    return changes.length === 0 ? undefined : changes.join('; ');
  }
}

function shownWatch({ path, what }: Tree): string {
  if (what === 'changed') return `${path} has changed`;
  if (what === 'has other children') return `${path} children changed`;
  return `${path} was ${what}`;
}

function shownChange({ op, path, data }: Tree): string | undefined {
  const verb = { create: 'creates', create2: 'creates', setData: 'sets', delete: 'deletes' }[String(op)];
  if (verb === undefined) return undefined;
  const partition = /^\/brokers\/topics\/(.*)\/partitions\/(\d+)\/state$/.exec(String(path));
  if (!partition || !data) return `${verb} ${path}`;
  const { leader, isr, leader_epoch: leaderEpoch } = JSON.parse(String(data)) as Tree;
  return `${verb} the state of ${partition[1]}-${partition[2]}: ${shownState({ leader: leader!, leaderEpoch: leaderEpoch!, isr: isr! })}`;
}

/** Formats the leader, leader epoch and ISR of a partition. */
export function shownState({ leader, leaderEpoch, isr }: Tree): string {
  const ids = [...(isr as readonly number[])].sort((a, b) => a - b).join(', ');
  return `leader ${leader === -1 ? 'none' : leader}, epoch ${leaderEpoch}, ISR ${ids}`;
}
