/** Connects the clients of `faults/workload` to the partitions of the load of a soak. */

import { unexpected } from '../driver/endings.ts';
import { wrongEntries } from '../driver/responses/entries.ts';
import { RoundBrokers } from '../faults/rounds/round-brokers.ts';
import type { Judge } from '../faults/workload/judge.ts';
import { KnownLog } from '../faults/workload/known-log.ts';
import type { State } from '../faults/workload/state.ts';
import { Brokers } from '../testkit/cluster/brokers.ts';
import { Partition } from '../testkit/cluster/partition-requests.ts';
import type { Api, Request, ResponseOf } from '../wire/messages.ts';
import type { Tree } from '../wire/tree.ts';
import { type EnduringClient, intervalMs } from './enduring-client.ts';
import type { History } from './history.ts';

/** The connections of one client of the load, and the history that it writes to. */
export interface LoadClient {
  readonly client: EnduringClient;
  /** The same connections, for the clients of the workload. */
  readonly brokers: RoundBrokers;
  readonly history: History;
}

/** A partition of the load, with a client of its own. */
export interface Target extends LoadClient {
  readonly log: KnownLog;
}

const loadState: State = {
  name: 'load',
  replicas: 3,
  minimum: 2,
  producers: 'transactional',
  cleanup: 'nothing',
  hasNumberedRecords: true,
};

/** Takes the checks of the workload's clients. The journal and the history checker judge the load instead. */
export const ignore = (): void => undefined;

/** Makes a log for each partition of a topic of the load, which has as many as there are brokers. */
export function newLogs(judge: Judge, topic: string): KnownLog[] {
  const brokers = new Brokers(judge);
  const silent = { ...judge, check: ignore, advise: ignore };
  return judge.cluster.nodes.map(
    (_, index) => new KnownLog(new Partition(brokers, topic, index), loadState, [], silent),
  );
}

/**
 * Sends through a client of the soak, with its response timeout, to the brokers that run. A wait gives up as
 * it does in the rounds.
 */
export class LoadBrokers extends RoundBrokers {
  readonly #enduring: EnduringClient;

  constructor(judge: Judge, enduring: EnduringClient) {
    super(judge, {
      ask: (node, request) => enduring.askFor(node, request, (response) => requireEntries(request, response)),
      sleep: enduring.pause,
      intervalMs,
    });
    this.#enduring = enduring;
  }

  override get running(): number[] {
    return this.#enduring.running;
  }
}

/** Returns the response, and throws if it answers a write without naming each of its partitions. */
function requireEntries<Name extends Api>(
  [api, , body]: Request<Name>,
  response: ResponseOf<Name>,
): ResponseOf<Name> {
  const isWrite = api === 'Produce' || api === 'OffsetCommit';
  if (isWrite && wrongEntries({ api, body: body as Tree, response: response as Tree }).length > 0)
    unexpected('missing-partition', `the ${api} response lacks the requested partition`);
  return response;
}
