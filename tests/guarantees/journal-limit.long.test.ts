/** Tests that a limit of the journal leaves a test undecided, although its own checks pass. */
import { expect, test, vi } from 'vitest';
import { openSimulated } from '../../adapters/reference/reference-adapter.ts';
import { defineCase } from '../../conformance/case.ts';
import { limits } from '../../conformance/driver/limits.ts';
import { buildBatch } from '../../conformance/wire/batch.ts';
import { allProfiles, simRun } from '../support/sim-run.ts';

const writes = defineCase({
  id: 'produce/x',
  why: 'It writes twenty records.',
  checks: ['PRD-002'],
  async run({ client, expect, topicName }) {
    await client.createTopic(topicName());
    const timestamp = BigInt(Math.floor((await client.now()).wallMs));
    const records = Array.from({ length: 20 }, (_, at) => ({ value: `v${at}`, timestamp }));
    const { errorCode } = await client.produce(topicName(), 0, buildBatch({ records }));
    expect('PRD-002', errorCode).isError('NONE');
  },
});

test.each([
  [100, { verdict: 'pass' }],
  [
    8,
    { verdict: 'inconclusive', whyUnread: expect.stringContaining('more than 8 records in one partition') },
  ],
])('a test with twenty records, and a limit of %i', async (most, result) => {
  vi.spyOn(limits.offsets, 'most', 'get').mockReturnValue(most);
  const { results } = await simRun(await openSimulated(allProfiles), [writes]);
  expect(results.find(({ caseId }) => caseId === writes.id)).toMatchObject(result);
});
