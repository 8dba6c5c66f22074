/**
 * What the controller does when a watched znode changes.
 *
 * Shape   a table of paths. `undefined` for znodes that are not the controller's.
 * Source  kafka@3.9:core/src/main/scala/kafka/controller/KafkaController.scala#BrokerChangeHandler and its
 *         neighbours
 */
import type { ZkEvent } from '../../zookeeper/api/zookeeper.ts';
import {
  BROKER_IDS_PATH,
  DELETE_TOPICS_PATH,
  ISR_CHANGES_PATH,
  LOG_DIR_EVENTS_PATH,
  PREFERRED_ELECTION_PATH,
  REASSIGN_PATH,
  TOPICS_PATH,
} from '../../zookeeper/znodes/paths.ts';
import { learnIsrs, probeLogDirs } from './broker-notifications.ts';
import { changeBroker, changeBrokers } from './brokers.ts';
import type { Control } from './control.ts';
import { electFromZnode } from './elect-leaders.ts';
import { reassignFromZnode } from './reassignment-requests.ts';
import { ask, type Steps } from './steps.ts';
import { changeTopic, changeTopics, deleteTopics } from './topics.ts';

type Job = (control: Control) => Steps<unknown>;

const ofChildren: ReadonlyMap<string, Job> = new Map([
  [BROKER_IDS_PATH, changeBrokers],
  [TOPICS_PATH, changeTopics],
  [DELETE_TOPICS_PATH, deleteTopics],
  [ISR_CHANGES_PATH, learnIsrs],
  [LOG_DIR_EVENTS_PATH, probeLogDirs],
]);

/** Administrators create these znodes, and the controller deletes them. */
const orders: ReadonlyMap<string, Job> = new Map<string, Job>([
  [REASSIGN_PATH, reassignFromZnode],
  [PREFERRED_ELECTION_PATH, electFromZnode],
]);

/** Returns the controller's job for a watch event, or `undefined` if the event needs none. */
export function jobFor({ type, path }: ZkEvent): Job | undefined {
  if (type === 'children-changed') return ofChildren.get(path);
  const order = orders.get(path);
  if (order !== undefined)
    return type === 'data-changed' ? () => ask({ op: 'exists', path, watch: true }) : order;
  if (type !== 'data-changed') return undefined;
  const [, parent, name = ''] = /^(\/brokers\/(?:ids|topics))\/([^/]+)$/.exec(path) ?? [];
  if (parent === BROKER_IDS_PATH) return (control) => changeBroker(control, Number(name));
  return parent === TOPICS_PATH ? (control) => changeTopic(control, name) : undefined;
}
