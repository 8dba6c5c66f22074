/**
 * Tests that an entry blames only the response that is wrong, absorbs no other fault, and says what has run.
 */
import { expect, test } from 'vitest';
import { administrationOnOneBroker } from '../../conformance/properties/models/administration/administration.ts';
import { savedCase } from '../../conformance/properties/scenarios/model-case.ts';
import { entriesOf } from '../../conformance/reports/entries.ts';
import { loadCases } from '../../conformance/runner/suite.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';
import { faultyBroker } from '../support/faulty-broker.ts';
import { simRun } from '../support/sim-run.ts';

const claims = { profiles: ['protocol'], release: newestRelease };
const code = (api, from, to) => ({
  api,
  response: ({ errorCode }) => errorCode === from && { errorCode: to },
});

async function entriesAfterRun(faults, cases) {
  const { results } = await simRun(await faultyBroker(faults), cases, {}, { claims });
  return entriesOf({ cases: results });
}

const namesOf = async (faults, id) =>
  (await entriesAfterRun(faults, await loadCases([id]))).map(({ name }) => name).sort();

test('a refused Heartbeat is not blamed on JoinGroup, and absorbs no fault of SyncGroup', async () => {
  const refusing = {
    api: 'Heartbeat',
    response: (_, { groupId }) => groupId.includes('alone') && { errorCode: 22 },
  };
  expect(await namesOf([refusing], 'groups/heartbeats')).toEqual(['GRP-006']);
  expect(await namesOf([refusing, code('SyncGroup', 25, 0)], 'groups/heartbeats')).toEqual([
    'GRP-006',
    'GRP-014',
  ]);
});

test('a wrong assignment absorbs no fault of Heartbeat', async () => {
  const empty = { api: 'SyncGroup', response: () => ({ assignment: new Uint8Array(0) }) };
  expect(await namesOf([empty, code('Heartbeat', 25, 0)], 'groups/heartbeats')).toEqual(['GRP-006']);
});

test('a member that is removed when another one joins is reported as such', async () => {
  const [entry] = await entriesAfterRun([code('Heartbeat', 27, 25)], await loadCases(['groups/heartbeats']));
  expect(entry.found).toContain('the member was removed when another one joined');
});

test('a JoinGroup that should be refused is blamed for its error code, not for its empty values', async () => {
  const entries = await entriesAfterRun([code('JoinGroup', 23, 0)], await loadCases(['groups/protocols']));
  expect(entries.map(({ found }) => found)).toEqual([expect.stringContaining('INCONSISTENT_GROUP_PROTOCOL')]);
});

test('a missing instance id is no fault of ordinary traffic', async () => {
  const response = ({ groupInstanceId }) => groupInstanceId && { groupInstanceId: null };
  const [entry] = await entriesAfterRun(
    [{ api: 'JoinGroup', response }],
    await loadCases(['groups/absent-static-member']),
  );
  expect(entry).toMatchObject({ name: 'RSP-003', trigger: 'fault' });
});

test('a scenario of the admin model lists the requests that it has sent', async () => {
  const faults = [
    {
      api: 'ApiVersions',
      response: ({ apiKeys }) => apiKeys && { apiKeys: apiKeys.filter(({ apiKey }) => apiKey !== 37) },
    },
    { api: 'IncrementalAlterConfigs', request: ({ resources }) => resources && { validateOnly: true } },
  ];
  const changes = [{ name: 'message.timestamp.type', value: 1 }];
  const steps = [
    { do: 'grow', topic: 0, manner: 'once', waits: true },
    { do: 'configure-topic', target: 0, changes, manner: 'once', waits: true },
  ];
  const [entry] = await entriesAfterRun(faults, [savedCase('own/saved', administrationOnOneBroker, steps)]);
  expect(entry.found).toMatch(/after IncrementalAlterConfigs\(\S+ \S+ message.timestamp.type: \w+Time\)/);
});
