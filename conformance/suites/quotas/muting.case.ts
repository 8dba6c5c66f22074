import { defineCase } from '../../case.ts';
import {
  applyQuotas,
  produceQuota,
  quotaBytesPerSecond,
  Traffic,
  throttleTimeOf,
  trafficApis,
} from '../../testkit/security/quota-traffic.ts';

/** A request of this size is throttled for about a minute. */
const minuteBytes = 70 * quotaBytesPerSecond;
const silenceMs = 300;
/** The broker and the runner have clocks of their own. */
const roundingMs = 20;

export default defineCase({
  id: 'quotas/muting',
  why: 'A quota must also hold for a client that ignores throttle times, or that gets no responses.',
  checks: ['QTA-003', 'QTA-004'],
  apis: trafficApis,

  async run(context) {
    const { client, expect, topicName } = context;
    const [briefly, long, unanswered] = [topicName('briefly'), topicName('long'), topicName('acks-0')];
    const traffic = await Traffic.open(context);
    await applyQuotas(context, traffic, [briefly, long, unanswered].map(produceQuota));

    // The broker mutes a throttled connection: it reads no next request until the throttle time is over.
    const first = await traffic.connect();
    const sent = await client.now();
    const throttleMs = throttleTimeOf(await traffic.produce(briefly, 11 * quotaBytesPerSecond, first));
    await first.call('ApiVersions', 0, {});
    const tookMs = (await client.now()).monotonicMs - sent.monotonicMs;
    expect('QTA-003', tookMs, 'milliseconds until the next response', 'duration').atLeast(
      throttleMs - roundingMs,
    );

    // Other connections of the same client id are not muted.
    const muted = await traffic.connect();
    await traffic.produce(long, minuteBytes, muted);
    await muted.send('ApiVersions', 0, {}, { clientId: long });
    const other = await (await traffic.connect()).tryRequest('ApiVersions', 0, {}, { clientId: long });
    expect('QTA-003', other, 'ApiVersions on another connection of the client').isAnswer();
    expect(
      'QTA-003',
      (await muted.receive(silenceMs)).kind,
      'ApiVersions on the throttled connection',
    ).equals('timeout');

    // A Produce with acks=0 has no response, and mutes its connection too.
    const silent = await traffic.connect();
    await silent.send('Produce', traffic.produceVersion, traffic.produceBody(minuteBytes, { acks: 0 }), {
      clientId: unanswered,
    });
    const behind = await silent.tryRequest('ApiVersions', 0, {}, { timeoutMs: silenceMs });
    expect('QTA-004', behind.kind, 'ApiVersions after a Produce with acks=0').equals('timeout');
  },
});
