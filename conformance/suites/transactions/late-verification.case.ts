import { defineCase } from '../../case.ts';
import type { FetchResult } from '../../driver/client/client.ts';
import { protocolRetriableErrors } from '../../driver/client/retriable-errors.ts';
import { preparation } from '../../driver/waits.ts';
import { Brokers } from '../../testkit/cluster/brokers.ts';
import { Coordinator } from '../../testkit/cluster/coordinator.ts';
import { firstErrorIn } from '../../testkit/cluster/no-effect.ts';
import { openProducer, transactionApis } from '../../testkit/producers/transactions.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { records } from '../../testkit/records/batches.ts';
import { expectResponse } from '../../testkit/records/replies.ts';
import { patienceMs } from '../../testkit/records/waiting-fetch.ts';

/** The time for a request from the leader to the coordinator, and its response. */
const verificationMs = 500;

export default defineCase({
  id: 'transactions/late-verification',
  why: 'The response of a former coordinator can arrive after its successor has aborted the transaction.',
  checks: ['TXN-052'],
  since: '3.9',
  nodes: 3,
  needs: ['partition', 'kill', 'controllers'],
  apis: transactionApis,
  destructive: true,

  async run(context) {
    // A leader asks the coordinator whether a batch belongs to a transaction, and a cut link holds back the
    // response. The next coordinator aborts the transaction. When the response arrives, the batch must not be
    // appended: the log keeps its one record and two markers.
    const { client, cluster, expect, topicName, untestable } = context;
    const brokers = new Brokers(context);
    const producer = await openProducer(context, { timeoutMs: 600_000 });
    const coordinator = new Coordinator(brokers, 'transaction', producer.transactionalId);
    await coordinator.untilReplicated();
    const lost = await coordinator.node();
    const [leader, topic] = [brokers.others(lost)[0]!, topicName()];
    await client.createTopic(topic, { replicas: [leader] });
    // The first transaction opens the connection from the leader to the coordinator.
    await producer.add(topic);
    await producer.write(topic, 'first');
    await producer.finish(true);
    await producer.add(topic);

    await cluster.cut(lost, leader);
    const late = await client.connect(leader);
    await late.send(...producer.produceRequest(topic, records(1, await wallClock(client), 'late')));
    if ((await late.receive(verificationMs)).kind !== 'timeout')
      untestable('the leader does not wait for the coordinator');
    await brokers.kill(lost);
    await coordinator.ask(producer.endRequest(false));
    const connection = await client.connect(leader);
    const read = async (): Promise<FetchResult> =>
      await client.fetch(topic, 0, 0n, { connection, isolationLevel: 1, maxWaitMs: 0 });
    await client.waitFor(preparation('the abort marker'), read, ({ highWatermark }) => highWatermark === 3n);

    await cluster.mend(lost, leader);
    const response = expectResponse<'Produce'>(
      expect,
      'TXN-052',
      await late.receive(patienceMs),
      'reply to the Produce',
    );
    const { highWatermark, lastStableOffset } = await read();
    expect(
      'TXN-052',
      [highWatermark, lastStableOffset],
      'high watermark and last stable offset after the late response',
      'offset',
    )
      .equals([3n, 3n])
      .orStop();
    if (protocolRetriableErrors.has(firstErrorIn(response)))
      untestable('the verification failed before its late response arrived');
  },
});
