/**
 * Tests each question of the situations on a broker that refuses it, or closes the connection, only after the
 * fault.
 */

import { describe, expect, test, vi } from 'vitest';
import { questions } from '../../conformance/faults/question-table.ts';
import { isViolation } from '../../conformance/judging/diagnosis/checks.ts';
import { withNumbers, withRows } from '../../conformance/mutants/messages/limitation.ts';
import { withLimitations } from '../../conformance/mutants/messages/limited-subject.ts';
import kill from '../../conformance/suites/situations/kill.case.ts';
import { REQUEST_TIMED_OUT } from '../../spec/protocol/generated/error-codes.ts';
import { isrClaims, openEqualNodes } from '../support/equal-nodes.ts';
import { repeating, seed, simRun } from '../support/sim-run.ts';

const command = repeating('tests/guarantees/unanswered-questions.long.test.ts');

/**
 * The API that is refused, the state, and the requirement that fails. Where no answer is due, the result
 * names the question.
 */
const rows = {
  ends: ['ListOffsets', 'plain', 'LOF-001'],
  'single-batches': ['Fetch', 'plain', 'FET-016'],
  'read-committed': ['Fetch', 'transactions', 'MARK-003'],
  times: ['ListOffsets', 'plain', 'LOF-003'],
  epochs: ['OffsetForLeaderEpoch', 'plain', 'OLE-003'],
  fencing: ['ListOffsets', 'plain', 'LOF-009'],
  producers: ['DescribeProducers', 'idempotent', 'MARK-021'],
  metadata: ['Metadata', 'plain'],
  'latest-offsets': ['ListOffsets', 'rewritten'],
  followers: ['Fetch', 'plain', 'FET-033'],
  'non-leaders': ['Produce', 'plain', 'ISR-022'],
  writes: ['Produce', 'idempotent', 'GUA-013'],
  'timed-out-writes': ['Produce', 'plain', 'GUA-013'],
  'size-limit': ['Produce', 'large'],
  'below-minimum': ['Produce', 'three-of-three', 'ISR-021'],
  'old-connections': ['Produce', 'plain'],
  'waiting-requests': ['Fetch', 'plain'],
  sessions: ['Fetch', 'plain'],
  'topic-changes': ['Metadata', 'plain', 'GUA-010'],
  elections: ['ElectLeaders', 'idempotent'],
  'producer-ids': ['InitProducerId', 'plain', 'TOP-024'],
  groups: ['OffsetFetch', 'plain', 'GUA-030'],
  cleaning: ['Fetch', 'compacted'],
};

/** Returns whether the question is being asked after the fault. */
function watch(question) {
  const { open } = question;
  let isAsked = false;
  vi.spyOn(question, 'open').mockImplementation(async (situation) => {
    const watched = (ask) => async (asked) => {
      isAsked = situation.hasBegun;
      await ask(asked).finally(() => {
        isAsked = false;
      });
    };
    const { atLeader = [], ...moments } = await open(situation);
    const others = Object.entries(moments).map(([name, ask]) => [name, watched(ask)]);
    return { ...Object.fromEntries(others), atLeader: atLeader.map(watched) };
  });
  return () => isAsked;
}

function refusal(body, api) {
  const emptied = api === 'Metadata' ? withRows(body, 'topics', (row) => ({ ...row, partitions: [] })) : body;
  return withNumbers(emptied, /^errorCode$/, () => REQUEST_TIMED_OUT);
}

const limitations = {
  refuses: (api, isAsked) => ({ apis: [api], response: (body) => (isAsked() ? refusal(body, api) : body) }),
  'closes the connection': (api, isAsked) => ({
    apis: [],
    get versions() {
      return isAsked() ? { [api]: { min: 99, max: 99 } } : {};
    },
  }),
};

describe.each(Object.keys(limitations))('a broker that %s', (how) => {
  test.each(Object.keys(questions))('does not pass the question %s', async (name) => {
    const [api, state, requirement] = rows[name];
    const subject = withLimitations(await openEqualNodes(seed), [
      limitations[how](api, watch(questions[name])),
    ]);
    const select = [`situations/kill[situation=killed,state=${state},question=${name}]`];
    const [result] = (await simRun(subject, [kill], {}, { claims: isrClaims, select })).results;
    const failed = result.checks.filter(isViolation);
    expect(
      failed.map(({ consequence }) => consequence),
      command,
    ).not.toContain('lost');
    if (requirement)
      expect(
        failed.map(({ req }) => req),
        command,
      ).toContain(requirement);
    else
      expect(result.gaps, command).toContainEqual({
        cause: 'not-occurred',
        text: `these checks, because there was no response to compare: ${name}`,
        requirements: questions[name].checks,
      });
  });
});
