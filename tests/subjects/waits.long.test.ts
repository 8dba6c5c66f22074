/** Tests the verdict of a case whose wait times out, on a reference broker that answers all the time. */
import { expect, test } from 'vitest';
import { openSimulated } from '../../adapters/reference/reference-adapter.ts';
import { defineCase } from '../../conformance/case.ts';
import { preparation, promised } from '../../conformance/driver/waits.ts';
import { entriesOf } from '../../conformance/reports/entries.ts';
import killedCoordinator from '../../conformance/suites/guarantees/killed-coordinator.case.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';
import { withFaults } from '../support/faulty-broker.ts';
import { seed, simRun } from '../support/sim-run.ts';

const protocol = { profiles: ['protocol'], release: newestRelease };
const never = async () => undefined;
const short = { timeoutMs: 1_000 };

async function resultOf(wait) {
  const definition = defineCase({
    id: 'produce/waiting',
    why: 'for this test',
    checks: ['PRD-002'],
    async run(context) {
      context.expect('PRD-002', 1).equals(1);
      await wait(context);
    },
  });
  const subject = await openSimulated(protocol, '', seed);
  return (await simRun(subject, [definition], {}, { claims: protocol })).results[0];
}

test('a promised state that does not come fails its requirement, also an undeclared one', async () => {
  const result = await resultOf(({ client }) =>
    client.waitFor(promised('GUA-013', 'a new leader'), never, undefined, short),
  );
  expect(result).toMatchObject({ verdict: 'fail', reqs: ['PRD-002', 'GUA-013'] });
  expect(result.checks.at(-1)).toMatchObject({
    req: 'GUA-013',
    verdict: 'fail',
    message: 'timed out waiting for a new leader after 1 s',
  });
  const [entry] = entriesOf({ cases: [result] });
  expect(entry).toMatchObject({ requirement: 'GUA-013', rule: expect.stringContaining('as leader') });
});

test('a promise of a profile that the subject does not claim leaves the case untestable', async () => {
  const result = await resultOf(({ client }) => client.waitFor(promised('LOG-002', 'a file'), never));
  expect(result.verdict).toBe('untestable');
});

test('a preparation that does not finish is inconclusive', async () => {
  const result = await resultOf(({ client }) => client.waitFor(preparation('a full log'), never));
  expect(result).toMatchObject({
    verdict: 'inconclusive',
    reason: 'timed out waiting for a full log after 90 s',
  });
});

test('a case cannot pass if it ignores the timeout of eventually', async () => {
  const ignoring = await resultOf(({ client }) => client.eventually(never, () => false));
  expect(ignoring.verdict).toBe('inconclusive');
  const checking = await resultOf(async ({ client, expect }) => {
    expect('PRD-002', await client.eventually(never, () => false)).isPresent();
  });
  expect(checking.verdict).toBe('fail');
});

test('a state that need not come changes no verdict', async () => {
  expect((await resultOf(({ client }) => client.within(500, never, () => false))).verdict).toBe('pass');
});

test.each([
  ['1', 'untestable', []],
  ['3', 'fail', ['GUA-029']],
])(
  'an offsets topic with one replica, where the setting is %s, gives %s',
  async (value, verdict, violated) => {
    const setting = 'offsets.topic.replication.factor';
    const described = { api: 'DescribeConfigs', response: ({ name }) => name === setting && { value } };
    const subject = withFaults(await openSimulated(protocol, '', seed), [described]);
    const definition = { ...killedCoordinator, config: { [setting]: '1' } };
    const [result] = (await simRun(subject, [definition], {}, { claims: protocol })).results;
    const failed = result.checks.filter((check) => check.verdict === 'fail');
    expect([result.verdict, failed.map(({ req }) => req)]).toEqual([verdict, violated]);
  },
);
