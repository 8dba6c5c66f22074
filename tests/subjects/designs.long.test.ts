/**
 * Goal    a correct broker of another design passes under `protocol`, and fails if it loses or repeats a
 *         record.
 * Method  for each design, cases that depend on what it changes; with KTCK_ALL_CASES=1 every case.
 */
import { expect, test } from 'vitest';
import { loadMutants } from '../../adapters/reference/mutant-adapter.ts';
import { isViolation } from '../../conformance/judging/diagnosis/checks.ts';
import { designs } from '../../conformance/mutants/messages/designs.ts';
import { loadCases, loadSuite } from '../../conformance/runner/suite.ts';
import { NOT_COORDINATOR, REQUEST_TIMED_OUT } from '../../spec/protocol/generated/error-codes.ts';
import { briefly, runLimited } from '../../tools/mutants/limited/limited-run.ts';
import { isThorough, limits, lineOf } from '../support/sim-run.ts';

const ofBatches = [
  ...['fetch/inside-a-batch', 'fetch/limits', 'fetch/progress', 'fetch/long-poll', 'records/golden-batch'],
  ...['validation/leader-fields', 'validation/max-timestamp', 'compaction/gaps-are-passed'],
];
const passing: Record<string, string[]> = {
  'design:split-batches': ofBatches,
  'design:merged-batches': ofBatches,
  'design:recompressed': [...ofBatches, 'records/codecs'],
  'design:filtered-aborts': ['markers/aborted-list', 'markers/beginning-deleted', 'markers/restarts'],
  'design:any-order': [
    'committed-offsets/what-is-fetched',
    'markers/describe-producers',
    'markers/order-of-aborted',
    'metadata-snapshots/absent-broker',
  ],
  'design:forwarding': ['groups/other-broker', 'groups/moved-coordinator', 'guarantees/spanning-requests'],
  'design:all-replicas': [
    'protocol/unknown-tags',
    'reassignment/impossible-replicas',
    'controller/assigned-count',
  ],
  'design:no-fetch-sessions': ['fetch/sessions-declined'],
  'design:no-replica-apis': ['guarantees/killed-leader'],
};

test.each(Object.keys(designs))('%s fails no case', limits, async (name) => {
  for (const definition of await (isThorough ? loadSuite() : loadCases(passing[name]))) {
    const permitted = passing[name].includes(definition.id)
      ? ['pass']
      : ['pass', 'warn', 'untestable', 'inapplicable'];
    for (const result of await runLimited({ names: [name], brokers: 3 }, briefly(definition, [name]))) {
      expect(permitted, lineOf(result)).toContain(result.verdict);
      expect(result.gaps?.find(({ cause }) => cause === 'undecided')).toBeUndefined();
    }
  }
});

test('a list of all nodes as replicas gets a warning', limits, async () => {
  const cases = await loadCases(['controller/listed-replicas']);
  const [result] = await runLimited({ names: ['design:all-replicas'], brokers: 3 }, cases);
  expect(result.verdict).toBe('warn');
});

const [loss, duplicate] = ['GUA-016-a', 'ACK-003-a'];
const planted = Object.keys(designs).flatMap((name) => [loss, duplicate].map((id) => [name, id]));

test.each([...planted, ['design:split-batches', 'FET-016-a']])(
  '%s fails with the mutant %s',
  limits,
  async (name, mutantId) => {
    const mutant = (await loadMutants()).find(({ id }) => id === mutantId);
    const [definition] = await loadCases([mutant.killedBy]);
    const results = await runLimited({ names: [name], brokers: 1 }, definition, { mutant });
    const violated = results.flatMap(({ checks }) => checks.filter(isViolation));
    expect(violated.map(({ req }) => req)).toContain(mutant.requirement);
  },
);

test.each([
  ['InitProducerId', 'pass'],
  ['EndTxn', 'fail'],
])('REQUEST_TIMED_OUT for %s during a fault gives %s', limits, async (api, verdict) => {
  const response = (body) =>
    body.errorCode === NOT_COORDINATOR ? { ...body, errorCode: REQUEST_TIMED_OUT } : body;
  const cases = await loadCases(['guarantees/errors-during-a-fault']);
  const [result] = await runLimited({ names: [], brokers: 3 }, cases, {
    observer: { apis: [api], response },
  });
  expect(result.verdict, lineOf(result)).toBe(verdict);
});
