/**
 * Goal    no disturbance hides a mutant, and none fails the reference.
 * Method  mutants on their own cases × disturbances, in the simulator, which the runner takes for real
 *         processes. Each cell runs with the mutant and without it. `KTCK_SEED` chooses the mutants and the
 *         moments, and `KTCK_CELLS` says how many.
 */
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { loadMutants } from '../../adapters/reference/mutant-adapter.ts';
import { openSimulated } from '../../adapters/reference/reference-adapter.ts';
import { chanceOf } from '../../conformance/driver/chance.ts';
import { attemptsOf } from '../../conformance/judging/attempts.ts';
import { caseName } from '../../conformance/judging/result.ts';
import { assess } from '../../conformance/judging/verdict/assessment.ts';
import { resultAcrossRuns } from '../../conformance/judging/verdict/result-of.ts';
import {
  asReal,
  onThreeBrokers,
  withLatency,
  withStall,
} from '../../conformance/mutants/messages/disturbed-subject.ts';
import { loadSuite } from '../../conformance/runner/suite.ts';
import { requirements } from '../../spec/requirements/index.ts';
import { loadInThread } from '../support/mutant-in-thread.ts';
import { allProfiles, isThorough, lineOf, lotOf, repeating, seed, simRun } from '../support/sim-run.ts';

const cells = Number(process.env.KTCK_CELLS ?? (isThorough ? 1_000 : 12));
const cases = new Map((await loadSuite()).map((each) => [each.id, each]));

/** A random history is too long, and the other cases need a cluster of another form. */
const fits = ({ requirement, killedBy, release, mode }) => {
  const { isDrawn, controllers, needs = [] } = cases.get(killedBy) ?? { isDrawn: true };
  const isOrdinary = needs.every((each) => ['nodes', 'time', 'kill', 'pause', 'restart'].includes(each));
  return (
    requirements[requirement].level === 'MUST' && !release && !mode && !isDrawn && !controllers && isOrdinary
  );
};

const run = async (subject, definition, select = []) =>
  (await simRun(asReal(subject), [definition], {}, { skipsRestarts: true, select })).results;

const stalling = (leastMs, mostMs) => async (subject, runOn, draw, requests) =>
  await runOn(withStall(subject, draw(requests), 1 + draw(3), leastMs + draw(mostMs - leastMs)).subject);

const disturbances = {
  // The controller fences a broker after 9 s.
  'an election': stalling(10_000, 14_000),
  'a stall': stalling(1_000, 8_000),
  'a slow broker': async (subject, runOn, draw) => await runOn(withLatency(subject, 20 + draw(180))),
  async '--continue'(subject, runOn, draw, requests, undisturbed) {
    const [earlier] = await stalling(1_000, 14_000)(subject, runOn, draw, requests);
    return [resultAcrossRuns(earlier, undisturbed)];
  },
};

/** A cell of each has failed with some seed. */
const regressions = [
  'ACK-004-b',
  'CGP-013-b',
  'CGP-028-a',
  'CGP-036-a',
  'CMP-006-e',
  'GOF-003-a',
  'GOF-009-a',
  'GOF-024-a',
  'GRP-012-b',
  'GRP-021-c',
  'GRP-023-a',
  'ISR-001-a',
  'PURG-001-a',
  'PURG-002-a',
  'RET-002-b',
  'TXN-018-a',
];

/** In some cells these cannot show their bug. */
const withoutEffect = [
  'ACK-004-c', // Other replicas keep what it deletes; situations/stop finds it by stopping all.
  'GUA-062-a', // Its bug ends with the first election.
  'OLE-003-a', // It also changes the metadata log, so a cluster of several nodes does not start.
];

const mutants = (await loadMutants())
  .filter(fits)
  // With many of these no cluster of several nodes starts.
  .filter(({ fundamental }) => !fundamental)
  .filter(({ id }) => !withoutEffect.includes(id))
  .sort((a, b) => lotOf(a, 'cell', 2 ** 30) - lotOf(b, 'cell', 2 ** 30))
  .filter(({ id }, at) => at < cells / Object.keys(disturbances).length || regressions.includes(id));

describe.each(mutants)('$id', (mutant) => {
  const definition = cases.get(mutant.killedBy);
  let opened = {};
  beforeAll(async () => {
    opened = await open();
  });
  afterAll(() => {
    // Frees the clusters.
    opened = {};
  });

  /** Finds the axis values with which the mutant fails, and counts the requests of the case. */
  async function open() {
    const inner = await (await loadInThread(mutant))(allProfiles, '', seed);
    const options = { skipsRestarts: true, failFast: true };
    const failed = (await simRun(asReal(onThreeBrokers(inner)), [definition], {}, options)).results.at(-1);
    const select = [caseName(failed.caseId, failed.axes)];
    const runOn = async (subject) => await run(subject, definition, select);
    const correct = onThreeBrokers(await openSimulated(allProfiles));
    const counted = withStall(correct, -1);
    const [passed] = await runOn(counted.subject);
    return { faulty: onThreeBrokers(inner), correct, passed, failed, runOn, requests: counted.seen.length };
  }

  test.each(Object.keys(disturbances))('with %s', async (name) => {
    const { faulty, correct, passed, failed, runOn, requests } = opened;
    const again = `KTCK_CELLS=${cells} ${repeating('tests/guarantees/disturbed-mutants.long.test.ts')} -t '${mutant.id}'`;
    for (const [subject, undisturbed, forbidden] of [
      [correct, passed, 1],
      [faulty, failed, 0],
    ]) {
      const results = await disturbances[name](
        subject,
        runOn,
        chanceOf(seed, `${mutant.id} ${name}`),
        requests,
        undisturbed,
      );
      const attempts = results
        .flatMap(attemptsOf)
        .map((each) => lineOf({ ...results[0], reason: undefined, ...each }));
      expect
        .soft(assess({ cases: results }).exitCode, `${attempts.join('\n')}\n${again}`)
        .not.toBe(forbidden);
    }
  });
});
