import { defineCase } from '../../case.ts';
import { asList } from '../../driver/client/destinations.ts';
import {
  applyQuotas,
  firstPartition,
  isThrottled,
  quotaBytesPerSecond,
  Traffic,
  throttleTimeOf,
  trafficApis,
} from '../../testkit/security/quota-traffic.ts';
import { clientEntity, quotaEntry } from '../../testkit/security/quotas.ts';
import { parseBatches } from '../../wire/batch.ts';
import type { Tree } from '../../wire/tree.ts';

const mostFetches = 6;

export default defineCase({
  id: 'quotas/fetch',
  why: 'A consumer above its quota must be slowed down, but not stopped.',
  checks: ['QTA-008', 'QTA-009', 'QTA-011'],
  apis: trafficApis,

  async run(context) {
    // Two consumers have the same quota. `greedy` fetches without a pause until it gets an empty, throttled
    // response. `patient` waits for its throttle times, and must get records although the log is far larger
    // than its quota.
    const { client, expect, topicName } = context;
    const [greedy, patient] = [topicName('greedy'), topicName('patient')];
    const traffic = await Traffic.open(context);
    const batch = traffic.batch(0.9 * quotaBytesPerSecond);
    for (let count = 0; count < 20; count++) await client.store(traffic.topic, 0, batch);
    await applyQuotas(
      context,
      traffic,
      [greedy, patient].map((id) =>
        quotaEntry(clientEntity(id), { consumer_byte_rate: quotaBytesPerSecond }),
      ),
    );

    // Each request closes the session of the one before, and asks for a new one.
    let sessionId = 0;
    const fetchSome = async (): Promise<Tree> => {
      const body = {
        ...traffic.fetchBody({ maxBytes: 4 * quotaBytesPerSecond }),
        sessionId,
        sessionEpoch: 0,
      };
      const response = await traffic.fetch(greedy, body);
      sessionId = Number(response.sessionId ?? 0);
      return response;
    };
    const throttled = await client.eventually(fetchSome, isThrottled);
    expect('QTA-008', throttleTimeOf(throttled), 'throttle time above the quota').atLeast(1).orStop();
    expect('QTA-008', throttled.errorCode, 'error code of the throttled Fetch').isError('NONE');
    expect('QTA-008', firstPartition(throttled)?.errorCode ?? 0, 'error code of its partition').isError(
      'NONE',
    );
    expect('QTA-009', asList(throttled.responses).length, 'topics of the throttled response').equals(0);
    expect('QTA-009', throttled.sessionId, 'session id of the throttled response').equals(0);

    const connection = await traffic.connect();
    let batches = 0;
    for (let tries = 0; tries < mostFetches && batches === 0; tries++) {
      const response = await traffic.fetch(patient, traffic.fetchBody({ maxWaitMs: 500 }), connection);
      const records = firstPartition(response)?.records;
      batches = records instanceof Uint8Array ? parseBatches(records).length : 0;
      if (batches === 0) await client.sleep(throttleTimeOf(response));
    }
    expect('QTA-011', batches, `complete batches in the last of ${mostFetches} responses`).atLeast(1);
  },
});
