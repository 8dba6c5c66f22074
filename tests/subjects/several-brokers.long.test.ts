/**
 * Goal    a case that passes on one broker passes on any cluster, whichever broker leads, coordinates or is
 *         the controller.
 * Method  a quarter of the cases are dealt over clusters of the simulated reference. Of those that need a
 *         cluster of their own, one in eighty runs. With `KTCK_ALL_CASES=1` every case runs on every cluster.
 */
import { expect, test } from 'vitest';
import { openSimulated } from '../../adapters/reference/reference-adapter.ts';
import { withLimitations } from '../../conformance/mutants/messages/limited-subject.ts';
import { refusedAssignments } from '../../conformance/mutants/messages/placement.ts';
import { violates } from '../../tools/mutants/limited/expected-verdicts.ts';
import {
  allProfiles,
  briefSuite,
  isCheap,
  isInSample,
  isThorough,
  limits,
  lineOf,
  partOf,
  repeating,
  seed,
  simRun,
} from '../support/sim-run.ts';

/** The simulator has no TLS. */
const suite = (await briefSuite()).filter(({ needs = [] }) => !needs.includes('tls'));
const command = repeating('tests/subjects/several-brokers.long.test.ts');
const isChosen = (definition) => isCheap(definition) || isInSample(definition, 'own cluster', 20);
const ofOneBroker = suite.filter(
  (definition) =>
    (definition.nodes ?? 1) === 1 && definition.controllers === undefined && isChosen(definition),
);
const open = async (query) => await openSimulated(allProfiles, query, seed);

/** The results that are neither a pass nor expected for this reason. */
async function faultsOf(subject, cases, excused) {
  const { results } = await simRun(subject, cases);
  expect(results.filter(({ verdict }) => verdict === 'pass').length).toBeGreaterThan(cases.length / 2);
  return results
    .filter(({ verdict }) => verdict !== 'pass' && verdict !== 'inapplicable')
    .filter(({ verdict, reason }) => verdict !== 'untestable' || !excused.test(reason))
    .map(lineOf);
}

const needsSoleVoter = /a cluster of one node/;
const aboutCoordinators = /^(groups|consumer-groups|committed-offsets|transactions)\//;
const sizes = [2, 3, 5];

test.each(sizes)('cases for one broker pass on %i', limits, async (brokers) => {
  const cases = ofOneBroker.filter(
    (definition) => isThorough || sizes[partOf(definition, 'size', 4 * sizes.length)] === brokers,
  );
  expect(await faultsOf(await open(`?brokers=${brokers}`), cases, needsSoleVoter), command).toEqual([]);
});

test('cases pass, or say why they cannot run, where the cluster chooses the leaders', limits, async () => {
  const cases = ofOneBroker
    .filter(isCheap)
    .filter(({ id }) => !aboutCoordinators.test(id))
    .filter(({ checks }) => !checks.some((id) => violates('refuses-assignments', id)))
    .filter((definition) => isInSample(definition, 'placement', 4));
  const subject = withLimitations(await open(''), [refusedAssignments], 3);
  const excused =
    /the subject has put|the subject does not support|tiered storage|manual assignment|protocol of their own|on one broker/;
  expect(await faultsOf(subject, cases, excused), command).toEqual([]);
});

test('cases pass with three controllers', limits, async () => {
  // Each of these has depended on one controller, or on a broker that is its own controller.
  const sensitive =
    /^(isr\/unanswered-change|membership\/metadata-log|directories\/(two-of-one|offline-at-start)|log\/images-quorum-state)$/;
  const cases = suite.filter((definition) => isThorough || sensitive.test(definition.id));
  expect(await faultsOf(await open('?controllers=3'), cases, needsSoleVoter), command).toEqual([]);
});

// With these seeds a broker is behind in the metadata, or the requests of another broker arrive first.
test.each([
  ['state-machines/configurations-of-a-deleted-topic', 26],
  ['membership/played-controller', 1],
  ['controller/absent-brokers', 1],
])('%s passes on three brokers with seed %i', limits, async (id, seed) => {
  const subject = await openSimulated(allProfiles, '?brokers=3', seed);
  const cases = suite.filter((definition) => definition.id === id);
  const { results } = await simRun(subject, cases, {}, { seed });
  expect(results.map(({ verdict }) => verdict)).toEqual(['pass']);
});

/**
 * After a restart each connection that the case opens reaches another broker, as if the coordinator had just
 * moved.
 */
const withMovedCoordinators = (definition) => ({
  ...definition,
  async run(context) {
    const { client, cluster } = context;
    const [connect, restart] = [client.connect.bind(client), cluster.restart.bind(cluster)];
    cluster.restart = async (...restarted) => {
      client.connect = connect;
      await restart(...restarted);
      client.connect = async (node) => await connect(cluster.nodes.find((other) => other !== node));
    };
    await definition.run(context);
  },
});

test('cases follow a coordinator that moves after a restart', limits, async () => {
  const cases = suite
    .filter(({ id }) => aboutCoordinators.test(id) && id.endsWith('after-a-kill'))
    .map(withMovedCoordinators);
  const { results } = await simRun(await open('?brokers=3'), cases);
  expect(results.filter(({ verdict }) => verdict !== 'pass').map(lineOf), command).toEqual([]);
  expect(results.length).toBeGreaterThan(0);
});
