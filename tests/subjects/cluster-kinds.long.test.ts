/** Tests that the other settings of its kind do not change the verdict of a case. */
import { expect, test } from 'vitest';
import { openSimulated } from '../../adapters/reference/reference-adapter.ts';
import { checkClusterKinds, clusterKinds, kindOf } from '../../conformance/runner/cluster-kinds.ts';
import { make, noting, verdictsOf } from '../../conformance/runner/testing/scheduled-cases.ts';
import { allProfiles, briefSuite, lineOf, simRun } from '../support/sim-run.ts';

const suite = await briefSuite();

test.each(Object.entries(clusterKinds))(
  'the cases of the kind "%s" pass with all its settings',
  async (_, config) => {
    const cases = suite.filter((each) => kindOf(each) === config).map((each) => ({ ...each, config }));
    const { results } = await simRun(await openSimulated(allProfiles), cases);
    expect(results.length).toBeGreaterThan(1);
    expect(results.filter(({ verdict }) => verdict !== 'pass').map(lineOf)).toEqual([]);
  },
);

test('a case needs a kind, unless it has a disturbing setting or a cluster of its own', () => {
  const config = { 'group.max.size': '3' };
  const others = [{ config, destructive: true }, { config: { ...config, 'max.connections': '9' } }];
  expect(checkClusterKinds([{ id: 'a/new', config }, ...others])).toEqual([expect.stringContaining('a/new')]);
});

/** Runs two cases of one kind, and returns their verdicts and the names of the settings of each start. */
async function runOfKind(refused?: string) {
  const starts = [];
  const inner = noting([]);
  const call = async (operation, args) => {
    if (operation !== 'cluster.start') return await inner.call(operation, args);
    starts.push(Object.keys(args.config));
    const error = { code: 'START_REFUSED', definite: true, message: 'unknown setting' };
    return refused in args.config ? { error } : await inner.call(operation, args);
  };
  const subject = { ...inner, call, capabilities: new Set([...inner.capabilities, 'config']) };
  const cases = ['group.max.size', 'group.consumer.max.size'].map((name, at) =>
    make(String(at), async () => 'right', { config: { [name]: '2' } }),
  );
  const plain = make('plain', async () => 'right');
  return { verdicts: await verdictsOf(subject, [plain, ...cases], { skipsRestarts: true }), starts };
}

test('the cases of a kind share one cluster', async () => {
  const { verdicts, starts } = await runOfKind();
  expect(verdicts).toEqual(['0 pass', '1 pass', 'plain pass']);
  expect(starts.map((names) => names.toSorted())).toEqual([
    [],
    Object.keys(clusterKinds['small limits']).sort(),
  ]);
});

test('a setting that keeps the broker from starting costs only the cases that ask for it', async () => {
  const { verdicts } = await runOfKind('group.consumer.max.size');
  expect(verdicts).toEqual(['0 pass', '1 inconclusive', 'plain pass']);
});
