/**
 * Cases that end at a drawn point after their fault, on mutants that lose data. No check of the case itself
 * counts.
 */
import { expect, test } from 'vitest';
import { loadMutants, openMutant } from '../../adapters/reference/mutant-adapter.ts';
import { chanceOf } from '../../conformance/driver/chance.ts';
import { makeExpect } from '../../conformance/driver/checks/expectations.ts';
import { assess } from '../../conformance/judging/verdict/assessment.ts';
import { nameOfCall } from '../../conformance/mutants/messages/disturbed-subject.ts';
import { durabilityOf } from '../../conformance/reports/durability.ts';
import { firstOfEachAxis } from '../../conformance/runner/parameters.ts';
import { loadCases } from '../../conformance/runner/suite.ts';
import { allProfiles, repeating, seed, simRun } from '../support/sim-run.ts';
import { Witness } from './witness.ts';

const mutants = await loadMutants();
const losing = [
  'ACK-001-b',
  'ACK-002-a',
  'ACK-002-b',
  'ACK-004-a',
  'ACK-004-b',
  'ACK-004-c',
  'ELE-002-a',
  'GOF-001-a',
  'GUA-012-a',
  'GUA-014-a',
  'GUA-016-a',
  'GUA-016-c',
  'GUA-017-a',
  'GUA-018-a',
  'GUA-031-a',
  'RCV-001-a',
  'ACK-001-a',
  'ACK-002-c',
  'ACK-002-d',
];

const faults = ['node.stop', 'node.pause', 'link.set'];
const endings = {
  timeout: () => ({ ok: { timedOut: true } }),
  'closed connection': () => ({ ok: { closed: true } }),
  exception: () => {
    throw new TypeError('the case has a bug');
  },
};

/** From the response with this number after its first fault on, the case gets only `ending`. */
async function runUntil(inner, definition, last, ending) {
  const witness = new Witness();
  let [isRunning, responses, nodes, hasLost] = [false, undefined, [], undefined];
  const call = async (operation, args) => {
    // The runner deletes the topics of a case in which it has found no loss.
    const isCleaningUp =
      responses !== undefined && !isRunning && nameOfCall(operation, args) === 'DeleteTopics';
    if (isCleaningUp || operation === 'cluster.stop')
      hasLost ??= await witness.hasSeenLoss(inner, nodes, allProfiles.release);
    if (isRunning && faults.includes(operation)) responses ??= 0;
    if (isRunning && operation === 'wire.receive' && responses !== undefined && responses++ >= last)
      return ending();
    const answer = await inner.call(operation, args);
    if (operation === 'cluster.start') nodes = answer.ok.nodes;
    if (isRunning && operation === 'wire.send') witness.sent(args.connection, args.bytes);
    if (isRunning && answer.ok?.frame) witness.received(args.connection, answer.ok.frame);
    return answer;
  };
  const run = async (context) => {
    isRunning = true;
    await definition
      .run({ ...context, expect: makeExpect(definition.checks, () => undefined) })
      .finally(() => {
        isRunning = false;
      });
  };
  const { results } = await simRun(
    { ...inner, call },
    [{ ...definition, run }],
    {},
    { openReference: undefined },
  );
  return { results, responses, hasLost };
}

test.each(losing)('every loss of %s is reported, however its case ends', async (id) => {
  const mutant = mutants.find((each) => each.id === id);
  const definition = firstOfEachAxis((await loadCases([mutant.killedBy]))[0], allProfiles.release);
  const subject = await openMutant(mutant, `builtin:mutant/${id}`, 1);
  const draw = chanceOf(seed, id);
  try {
    const whole = await runUntil(subject, definition, Infinity);
    expect(whole.hasLost, 'the mutant loses data').toBe(true);
    const runs = { 'its end': whole };
    for (const [name, ending] of Object.entries(endings)) {
      const last = draw(Math.max(1, whole.responses));
      runs[`${name} at response ${last}`] = await runUntil(subject, definition, last, ending);
    }
    for (const [name, { results }] of Object.entries(runs).filter(([, { hasLost }]) => hasLost)) {
      const { state, text } = durabilityOf({ cases: results }) ?? {};
      const where = `${name}: ${text}; ${repeating('tests/guarantees/early-endings.long.test.ts')}`;
      expect([state, assess({ cases: results }).exitCode], where).toEqual(['lost', 1]);
    }
  } finally {
    await subject.stop();
  }
});
