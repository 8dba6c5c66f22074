/** A response with the address of a broker behind a proxy fails any case. */
import { expect, test } from 'vitest';
import { entriesOf } from '../../conformance/reports/entries.ts';
import { loadCases } from '../../conformance/runner/suite.ts';
import { faultyBroker } from '../support/faulty-broker.ts';
import { simRun } from '../support/sim-run.ts';

const hidden = { id: 2, host: '127.0.0.1', port: 21_119 };

async function resultsWith(port) {
  const nodeEndpoints = [{ nodeId: 2, host: 'localhost', port, rack: null }];
  const broker = await faultyBroker([
    { api: 'Produce', response: (row) => 'nodeEndpoints' in row && { nodeEndpoints } },
  ]);
  const cases = await loadCases(['fetch/progress']);
  return (await simRun({ ...broker, hiddenBrokers: () => [hidden] }, cases, {}, { skipsRestarts: true }))
    .results;
}

test('the entry shows the response that has the hidden address', async () => {
  expect(entriesOf({ cases: await resultsWith(hidden.port) })).toMatchObject([
    {
      requirement: 'META-036',
      exchange: { api: 'Produce' },
      found: expect.stringContaining(
        'localhost:21119 in nodeEndpoints[0].port, which is the address of broker 2 behind the proxy',
      ),
    },
  ]);
});

test('another address fails nothing', async () => {
  expect(new Set((await resultsWith(21_123)).map(({ verdict }) => verdict))).toEqual(new Set(['pass']));
});

test.each([
  ['produce/leader-hint', 'Produce'],
  ['fetch/leader-hint', 'Fetch'],
  ['guarantees/leader-hints', expect.stringMatching(/Produce|Fetch/)],
])('%s shows the response whose leader hint the proxy has not rewritten', async (id, api) => {
  const response = (row) => 'port' in row && { port: hidden.port };
  const broker = await faultyBroker(['Produce', 'Fetch'].map((each) => ({ api: each, response })));
  const { results } = await simRun(
    { ...broker, hiddenBrokers: () => [hidden] },
    await loadCases([id]),
    {},
    { skipsRestarts: true, failFast: true },
  );
  expect(entriesOf({ cases: results })).toMatchObject([{ requirement: 'META-036', exchange: { api } }]);
  expect(results.at(-1).durationMs, 'simulated time').toBeLessThan(60_000);
});
