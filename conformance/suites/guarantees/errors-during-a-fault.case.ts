import { errorName } from '../../../spec/protocol/errors.ts';
import { errorsOfLostState, faultErrors } from '../../../spec/protocol/fault-errors.ts';
import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import type { Connection } from '../../driver/client/client.ts';
import { firstErrorOf } from '../../driver/responses/wrong-response.ts';
import { Brokers } from '../../testkit/cluster/brokers.ts';
import { createDurableTopic, isInSync, readTopicView } from '../../testkit/cluster/durable-topics.ts';
import { Partition, partitionApis } from '../../testkit/cluster/partition-requests.ts';
import type { Value } from '../../wire/tree.ts';
import {
  groupRequests,
  partitionRequests,
  transactionRequests,
  type ValidRequest,
} from './valid-requests.ts';

/** A request that waits for a lost replica must not delay the next round for long. */
const roundMs = 400;

export default defineCase({
  id: 'guarantees/errors-during-a-fault',
  why: 'An application fails if its client does not retry the error that it gets between a fault and the failover.',
  checks: ['GUA-094'],
  nodes: 3,
  needs: ['kill'],
  apis: partitionApis,
  destructive: true,
  minEvidence: { responses: 4 },

  async run(context) {
    // Kill a broker that is a leader and a coordinator, and start it again. Meanwhile, keep sending valid
    // requests to every broker. Each error must be one that `faultErrors` permits for its API.
    const { client, expect, evidence, topicName } = context;
    const brokers = new Brokers(context);
    const topic = topicName();
    const { partitions } = await createDurableTopic(brokers, topic, { partitions: 3 });
    const node = partitions[0]!.leader;
    const other = partitions.find(({ leader }) => leader !== node) ?? partitions[1]!;
    const roles = {
      node,
      led: new Partition(brokers, topic),
      followed: new Partition(brokers, topic, other.partition),
    };
    const ofMembers = await groupRequests(context, roles);
    const ofCoordinators = [...ofMembers, ...(await transactionRequests(context, roles))];

    const checked = new Set<string>();
    const check = (api: ValidRequest[0], errorCode: Value): void => {
      const error = errorName(Number(errorCode));
      if (checked.has(`${api} ${errorCode}`) || errorsOfLostState.some((each) => each === error)) return;
      checked.add(`${api} ${errorCode}`);
      evidence('responses');
      // A cluster on shared storage may serve every request during the fault.
      const permitted = errorCode === NONE ? ['NONE'] : faultErrors[api];
      const what = `error code of ${api} during a fault`;
      expect('GUA-094', errorCode, what, { api, key: api }).isOneOfErrors(permitted);
    };
    /** By broker, the connections whose last request was answered. */
    const idle = new Map(brokers.running.map((broker) => [broker, [] as Connection[]]));
    /** Sends each request to each broker at once. */
    const askAll = async (requests: readonly ValidRequest[], take = check): Promise<void> => {
      const sent = [];
      for (const broker of brokers.running)
        for (const request of requests) {
          const connection = idle.get(broker)!.pop() ?? (await brokers.connect(broker));
          await connection?.send(...request);
          if (connection) sent.push({ broker, api: request[0], connection });
        }
      await client.sleep(roundMs);
      for (const { broker, api, connection } of sent) {
        const response = await brokers.answerOn(connection, roundMs);
        if (response === undefined) continue;
        take(api, firstErrorOf(response) || NONE);
        idle.get(broker)!.push(connection);
      }
    };
    let rounds = 0;
    /**
     * Sends all requests until `isOver` or the failover time has passed. Other cases check that a failover
     * ends.
     */
    const askUntil = async (isOver: () => Promise<unknown>): Promise<void> => {
      const endMs = (await client.now()).monotonicMs + brokers.failoverMs;
      for (let isLast = false; !isLast;) {
        isLast = (await client.now()).monotonicMs > endMs || Boolean(await isOver());
        await askAll([...(await partitionRequests(roles.led, `round ${rounds++}`)), ...ofCoordinators]);
      }
    };

    // A wrong error that needs no fault violates another requirement. The transaction must stay unused until
    // the fault.
    await askAll([...(await partitionRequests(roles.led, 'before')), ...ofMembers], (api, errorCode) => {
      if (errorCode !== NONE && !faultErrors[api].some((each) => each === errorName(Number(errorCode))))
        checked.add(`${api} ${errorCode}`);
    });
    await brokers.kill(node);
    idle.set(node, []);
    await askUntil(async () => await roles.led.led());
    await brokers.start(node);
    await askUntil(async () => {
      const view = await readTopicView(brokers, topic, node);
      return view && isInSync(view);
    });
  },
});
