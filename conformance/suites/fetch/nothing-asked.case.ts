import { defineCase } from '../../case.ts';
import { fetchBody } from '../../driver/client/data-requests.ts';
import { invalidRequest } from '../../driver/endings.ts';
import { longWaitMs, patienceMs } from '../../testkit/records/waiting-fetch.ts';

export default defineCase({
  id: 'fetch/nothing-asked',
  why: 'A Fetch without partitions has nothing to wait for.',
  checks: ['FET-023'],
  axes: { version: { api: 'Fetch', from: 4 } },

  async run({ client, expect, axis }) {
    const version = Number(axis.version);
    const one = fetchBody(version, {
      topic: 'none',
      id: '',
      partition: 0,
      offset: 0n,
      maxWaitMs: longWaitMs,
      minBytes: 1,
    });
    const connection = await client.connect();
    const { monotonicMs } = await client.now();
    const answer = await invalidRequest(
      'FET-023',
      'Fetch',
      connection.call('Fetch', version, { ...one, topics: [] }),
    );
    expect(
      'FET-023',
      (await client.now()).monotonicMs - monotonicMs,
      'milliseconds until the response',
      'duration',
    ).atMost(patienceMs);
    expect('FET-023', answer.responses, 'topics').equals([]);
    if (version >= 7) expect('FET-023', answer.errorCode, 'error code').isError('NONE');
  },
});
