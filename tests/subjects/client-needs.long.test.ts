/**
 * Goal    a client is not shown as working if it lacks an API or a version, and doctor and the summary name
 *         the API that blocks the most clients.
 * Method  compares what the advertised versions predict with the emulated clients, on the simulated reference
 *         with missing, too old and too new versions.
 */
import { expect, test } from 'vitest';
import { limitedAdapter } from '../../adapters/reference/limited-adapter.ts';
import { specifiedRange } from '../../conformance/driver/subject/ranges.ts';
import { limitationNamed } from '../../conformance/mutants/messages/catalogue.ts';
import { blockingApiText, shownCells } from '../../conformance/reports/client-needs.ts';
import { quickCases } from '../../conformance/runner/scheduling/quick-tests.ts';
import { outlineSuite } from '../../conformance/runner/suite.ts';
import { featureCases } from '../../conformance/testkit/emulated-clients/client-features.ts';
import { apiKeys } from '../../spec/protocol/api-keys.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';
import { runClientFeatures } from '../support/run-client-features.ts';
import { everyNth } from '../support/sim-run.ts';

/** Returns the versions that a broker with these limitations advertises. */
function advertisedWith(names) {
  const limits = Object.assign({}, ...names.split(',').map((name) => limitationNamed(name)?.versions));
  const ranges = Object.keys(apiKeys).flatMap((api) => {
    const range = specifiedRange(api, newestRelease);
    const min = Math.max(api === 'Produce' ? 0 : range?.min, limits[api]?.min ?? 0);
    const max = Math.min(range?.max, limits[api]?.max ?? Infinity);
    return min <= max ? [[api, `${min}-${max}`]] : [];
  });
  return Object.fromEntries(ranges);
}

const shownWith = (names, clients) =>
  shownCells({
    header: { subject: { identity: { apiVersions: advertisedWith(names) } } },
    summary: { clients },
  });

test.each([
  ['', undefined],
  [
    'hides:InitProducerId,hides:JoinGroup,hides:ListGroups',
    'InitProducerId is missing, which blocks produce and compression for Java 4.3.1 and kafka-python 3.0; idempotence and transactions for 8 of 9 clients.',
  ],
  [
    'hides:Heartbeat,hides:SyncGroup,hides:DeleteTopics',
    expect.stringMatching(
      /^SyncGroup .* consume for kafkajs 2.2.4; groups for 9 of 9 clients; .* also need Heartbeat\.$/,
    ),
  ],
  ['max:Fetch:3', expect.stringMatching(/^Fetch is missing, which blocks consume.* for 9 of 9/)],
  ['min:Metadata:9', expect.stringMatching(/^Metadata v4\/v5\/v6\/v8 is missing, which blocks connect/)],
])('with "%s" the API that blocks the most clients is named', (names, text) =>
  expect(blockingApiText(advertisedWith(names), undefined)).toEqual(text),
);

test('an API that only unclaimed features need is not named', () => {
  const advertised = advertisedWith('hides:EndTxn');
  expect(blockingApiText(advertised, ['transactions'])).toMatch(/^EndTxn/);
  expect(blockingApiText(advertised, ['records'])).toBeUndefined();
});

test('a table without a test of the producer still has its column, and a result wins over a prediction', () => {
  const works = (client, feature) => ({ client, feature, state: 'works' });
  const tested = [works('Java 4.3.1', 'consume'), works('kcat 1.7.1', 'idempotence')];
  const cells = shownWith('hides:InitProducerId', tested);
  expect(cells.filter(({ feature }) => feature === 'produce')).toMatchObject([
    { client: 'Java 4.3.1', state: 'breaks', lacks: ['InitProducerId'] },
    { client: 'kcat 1.7.1', state: 'not tested' },
  ]);
  expect(cells).toEqual(expect.arrayContaining(tested));
});

test('--quick has every column of the table', async () => {
  const quick = quickCases(await outlineSuite(), {}).map(({ id }) => id);
  expect(quick).toEqual(expect.arrayContaining(Object.values(featureCases).map(({ caseId }) => caseId)));
});

const limited = [
  ['hides:InitProducerId', ['produce', 'idempotence']],
  ['min:InitProducerId:5', ['produce', 'idempotence']],
  ['min:Produce:9', ['produce']],
  ['max:Produce:5', ['produce', 'compression']],
  ['min:Fetch:12', ['consume']],
  ['min:Fetch:5', ['consume', 'groups', 'idempotence']],
  ['hides:ListOffsets', ['consume']],
  ['min:ListOffsets:4', ['consume']],
  ['min:Metadata:9', ['connect', 'produce']],
  ['max:Metadata:3', ['produce', 'consume', 'idempotence']],
  ['hides:Heartbeat', ['consume', 'groups']],
  ['hides:LeaveGroup', ['consume', 'groups']],
  ['min:FindCoordinator:1', ['groups']],
  ['hides:SyncGroup', ['transactions']],
  ['hides:AddOffsetsToTxn', ['transactions']],
  ['hides:AddPartitionsToTxn', ['transactions']],
  ['max:OffsetFetch:5', ['transactions']],
  ['hides:ListGroups', ['admin']],
];

test.each(everyNth(6, limited))(
  'with %s the versions predict the clients that lack one for %s',
  { timeout: 120_000 },
  async (names, features) => {
    const subject = await limitedAdapter.open(`builtin:limited/${names}`, {
      seed: 1,
      release: newestRelease,
    });
    const claims = { profiles: ['protocol'], release: newestRelease };
    const observed = await runClientFeatures(subject, { claims, features });
    const predicted = shownWith(
      names,
      observed.map((cell) => ({ ...cell, state: 'not tested', lacks: undefined })),
    );

    const lacking = (cells) =>
      cells
        .filter(({ feature, lacks }) => lacks && features.includes(feature))
        .map(({ client, feature }) => `${client} ${feature}`)
        .sort();
    expect(lacking(predicted)).toEqual(lacking(observed));
  },
);
