import { errorCodes } from '../../../spec/protocol/errors.ts';
import { defineCase } from '../../case.ts';
import type { NodeRequest } from '../../driver/client/client.ts';
import { asList } from '../../driver/client/destinations.ts';
import { promised } from '../../driver/waits.ts';
import {
  createOnBrokers,
  FakeBroker,
  fakeBrokerConfig,
  unusedBrokerId,
} from '../../testkit/peers/fake-broker.ts';
import { whileServing } from '../../testkit/peers/own-requests.ts';
import { openProducer, transactionApis } from '../../testkit/producers/transactions.ts';

const errors = [
  'UNKNOWN_TOPIC_OR_PARTITION',
  'NOT_LEADER_OR_FOLLOWER',
  'REQUEST_TIMED_OUT',
  'NOT_ENOUGH_REPLICAS',
  'NOT_ENOUGH_REPLICAS_AFTER_APPEND',
  'KAFKA_STORAGE_ERROR',
] as const;

export default defineCase({
  id: 'transactions/refused-markers',
  why: 'A leader that is starting, resigning or short of replicas cannot write a marker yet.',
  checks: ['TXN-051'],
  since: '3.9',
  controllers: 1,
  needs: ['listen'],
  apis: transactionApis,
  config: fakeBrokerConfig,
  // The topic of the coordinator must exist before a fake broker could get its partitions.
  destructive: true,

  async run(context) {
    // The case acts as the leader of a partition in a committed transaction, and answers WriteTxnMarkers with
    // each of the errors above. The coordinator must send the marker again every time.
    const { client, expect, topicName } = context;
    const producer = await openProducer(context);
    const listener = await client.listen();
    const leader = await FakeBroker.join(context, unusedBrokerId(context), listener);
    const name = topicName();
    await createOnBrokers(context, name, [leader.id]);
    await producer.add(name);
    await producer.end(true);

    const { apiKeys } = await client.call('ApiVersions', 0, {});
    const waiting: NodeRequest[] = [];
    const serving = whileServing(async () => {
      for (const request of await listener.take()) {
        if (request.api === 'ApiVersions') await listener.answer(request, { apiKeys });
        if (request.api === 'WriteTxnMarkers') waiting.push(request);
      }
    });
    const nextMarker = async (): Promise<NodeRequest | undefined> => waiting[0];
    await client.waitFor(promised('TXN-005', 'a marker'), nextMarker, Boolean, serving);
    for (const error of errors) {
      const topics = [{ name, partitions: [{ partitionIndex: 0, errorCode: errorCodes[error] }] }];
      await listener.answer(waiting.shift()!, { markers: [{ producerId: producer.producerId, topics }] });
      const repeated = await client.eventually(nextMarker, Boolean, serving);
      const markers = asList(repeated?.body.markers).map(({ producerId, transactionResult }) => [
        producerId,
        transactionResult,
      ]);
      expect('TXN-051', markers, `producer id and result of the markers after ${error}`, 'other')
        .equals([[producer.producerId, true]])
        .orStop();
    }
  },
});
