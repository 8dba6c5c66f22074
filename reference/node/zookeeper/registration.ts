/**
 * How a broker of ZooKeeper mode joins the cluster. `cluster/zk-controller/brokers.ts` has the whole story.
 *
 * The broker creates the ephemeral znode `/brokers/ids/<id>` with its endpoints, at its start and again after
 * its session has expired. ZooKeeper lets only one session create it, so two processes cannot have one id.
 *
 * Shape   each `yield*` waits for a response from ZooKeeper.
 * Errors  the start is refused if the id or an address belongs to another live broker.
 * Source  kafka@3.9:core/src/main/scala/kafka/zk/KafkaZkClient.scala#registerBroker, #CheckedEphemeral;
 *         server/KafkaServer.scala#createBrokerInfo; KIP-380, KAFKA-7165
 */

import type { Endpoint } from '../../cluster/metadata/records.ts';
import { ask, askAll, type Steps } from '../../cluster/zk-controller/steps.ts';
import type { Refused } from '../../storage/directories/claimed-directories.ts';
import { ANY_VERSION, isZkFailure } from '../../zookeeper/api/zookeeper.ts';
import { decodeBroker } from '../../zookeeper/znodes/broker.ts';
import { BROKER_IDS_PATH, brokerPath } from '../../zookeeper/znodes/paths.ts';

export interface OwnSessions {
  readonly current: () => bigint | undefined;
  /** The previous session of this process, whose znode may still exist. */
  readonly previous: () => bigint | undefined;
}

/** Creates the znode, and returns the broker epoch: its czxid, the id of the transaction that created it. */
export function* register(
  brokerId: number,
  data: Uint8Array,
  { current, previous }: OwnSessions,
): Steps<number | Refused> {
  const path = brokerPath(brokerId);
  // The response to a create has no czxid, but that to setData has.
  const operations = [
    { op: 'create', path, data: null, mode: 'ephemeral' },
    { op: 'setData', path, data, version: 0 },
  ] as const;
  for (;;) {
    const answer = yield* ask({ op: 'multi', operations });
    if (!isZkFailure(answer)) return (answer.results[1] as { stat: { czxid: number } }).stat.czxid;
    if (answer.failed !== 'node-exists') return { refused: `ZooKeeper refuses ${path}: ${answer.failed}` };

    // The znode exists. Its owner tells whether it is this process's own.
    const found = yield* ask({ op: 'exists', path });
    if (isZkFailure(found)) continue; // It has gone meanwhile.
    const { ephemeralOwner, czxid } = found.stat;
    if (ephemeralOwner === current()) return czxid; // MEM-015: the first response was lost.
    if (ephemeralOwner !== previous())
      return { refused: `another process is registered as broker ${brokerId}`, unavailable: true }; // MEM-004

    // The expired session of this process has left it.
    yield* ask({ op: 'delete', path, version: ANY_VERSION });
  }
}

/** Fails if another broker has registered one of the addresses. */
export function* checkAddresses(
  brokerId: number,
  endPoints: readonly Endpoint[],
): Steps<Refused | undefined> {
  const listed = yield* ask({ op: 'getChildren', path: BROKER_IDS_PATH });
  const others = isZkFailure(listed) ? [] : listed.children.filter((id) => id !== String(brokerId));
  const answers = yield* askAll(
    others.map((id) => ({ op: 'getData', path: `${BROKER_IDS_PATH}/${id}` }) as const),
  );
  const own = new Set(endPoints.map(addressOf));
  for (const [at, answer] of answers.entries()) {
    const registered = isZkFailure(answer) ? undefined : decodeBroker(answer.data);
    const taken = registered?.endpoints.map(addressOf).find((address) => own.has(address));
    if (taken !== undefined)
      return { refused: `broker ${others[at]} is registered at ${taken}`, unavailable: true };
  }
  return undefined;
}

const addressOf = ({ host, port }: Endpoint): string => `${host}:${port}`;
