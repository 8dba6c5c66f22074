import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { asList } from '../../driver/client/destinations.ts';
import {
  applyQuotas,
  firstPartition,
  isThrottled,
  quotaBytesPerSecond,
  smallBytes,
  Traffic,
  throttleTimeOf,
  trafficApis,
} from '../../testkit/security/quota-traffic.ts';
import { clientEntity, quotaEntry } from '../../testkit/security/quotas.ts';
import type { Tree } from '../../wire/tree.ts';

const rounds = 6;

export default defineCase({
  id: 'quotas/fetch-session',
  why: 'A fetch session must later send the changes that a throttled response omitted.',
  checks: ['QTA-010'],
  apis: { ...trafficApis, DeleteRecords: 0 },
  minEvidence: { 'throttled responses': 1 },

  async run(context) {
    // One fetch session has two topics: a large batch of the first uses up the quota, and DeleteRecords moves
    // the log start offset of `trimmed` before each Fetch. If a throttled response omits the new log start
    // offset, a later response of the session must have it.
    const { client, expect, evidence, topicName, untestable } = context;
    const clientId = topicName('client');
    const traffic = await Traffic.open(context);
    const trimmed = topicName('trimmed');
    await client.createTopic(trimmed);
    if ((await client.leaderOf(trimmed)) !== (await client.leaderOf(traffic.topic)))
      untestable('the subject has put the two topics of the session on different brokers');
    for (let count = 0; count < rounds; count++) await client.store(trimmed, 0, traffic.batch(smallBytes));
    // `applyQuotas` writes records too. The session fetches only the batch after them, again and again.
    await applyQuotas(context, traffic, [
      quotaEntry(clientEntity(clientId), { consumer_byte_rate: quotaBytesPerSecond }),
    ]);
    const { baseOffset } = await client.store(traffic.topic, 0, traffic.batch(3.6 * quotaBytesPerSecond));

    const connection = await traffic.connect();
    const full = traffic.fetchBody({ offset: baseOffset });
    const atEnd = traffic.fetchBody({ topic: trimmed, offset: BigInt(rounds) });
    const topics = [...asList(full.topics), ...asList(atEnd.topics)];
    const { sessionId = 0 } = await traffic.fetch(clientId, { ...full, topics, sessionEpoch: 0 }, connection);
    if (sessionId === 0) untestable('the broker has opened no fetch session');

    let sessionEpoch = 0;
    let reportedLogStart: unknown = 0n;
    const fetchNext = async (forgottenTopicsData: readonly Tree[] = []): Promise<Tree> => {
      const body = { ...full, topics: [], forgottenTopicsData, sessionId, sessionEpoch: ++sessionEpoch };
      const response = await traffic.fetch(clientId, body, connection);
      const responses = asList(response.responses).filter(({ topic }) => topic === trimmed);
      reportedLogStart = firstPartition({ responses })?.logStartOffset ?? reportedLogStart;
      return response;
    };

    for (let offset = 1n; offset <= rounds; offset++) {
      const deletion = {
        topics: [{ name: trimmed, partitions: [{ partitionIndex: 0, offset }] }],
        timeoutMs: 15_000,
      };
      const deleted = await client.call('DeleteRecords', deletion);
      if (firstPartition({ responses: deleted.topics ?? [] })?.errorCode !== NONE)
        untestable('the broker has deleted no records');
      let response = await fetchNext();
      if (response.errorCode !== NONE) untestable('the broker has ended the fetch session');
      if (!isThrottled(response)) continue;
      evidence('throttled responses');
      for (let tries = 0; tries < rounds && isThrottled(response); tries++) {
        await client.sleep(throttleTimeOf(response));
        response = await fetchNext([{ topic: traffic.topic, partitions: [0] }]);
      }
      expect('QTA-010.1', response.errorCode, 'error code of the next epoch').isError('NONE').orStop();
      expect('QTA-010.2', reportedLogStart, 'last log start offset returned in the session').equals(offset);
      return;
    }
  },
});
