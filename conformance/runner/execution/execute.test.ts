/**
 * Tests which failures of a node are reported as a crash of the subject: not a node that the runner stopped,
 * but one that ended by itself or refuses to start.
 */
import { describe, expect, test } from 'vitest';
import { type CaseDefinition, defineCase } from '../../case.ts';
import { deadlinesOf } from '../../driver/deadlines.ts';
import type { Answer } from '../../driver/subject/operations.ts';
import type { Session } from '../../driver/subject/session.ts';
import { type Subject, SubjectUnavailable } from '../../driver/subject/subject.ts';
import { judge, type Trace } from '../../judging/verdict/attempt.ts';
import { execute } from './execute.ts';

type Reply = () => Promise<Answer<'node.start'>>;
const never: Reply = () => new Promise(() => undefined);
const claims = { profiles: ['protocol'] as const, release: '4.3.1' };

/** A subject whose `node.start` returns this reply, and whose node is reported as not running. */
function subjectWith(start: Reply, bySignal = false): Subject {
  const call = async (name: string): Promise<unknown> => {
    if (name === 'node.start') return await start();
    if (name === 'node.alive') return { ok: { alive: false, exit: 'ended by itself' } };
    if (name === 'node.stop') return { ok: { bySignal } };
    return { unsupported: { feature: name, reason: 'not here' } };
  };
  return {
    name: 'stand-in',
    version: '0',
    address: 'test',
    capabilities: new Set(['wire', 'restart'] as const),
    clock: 'real',
    call: call as Subject['call'],
    diagnostics: () => '',
    stop: async () => undefined,
  };
}

const sessionWith = (subject: Subject): Session => ({
  subject,
  nodes: [{ id: 1, host: '127.0.0.1', port: 1 }],
  deadlines: deadlinesOf('real', 1, 0),
  release: '4.3.1',
  advertised: new Map(),
  common: () => undefined,
});

const caseOf = (run: CaseDefinition['run']): CaseDefinition =>
  defineCase({ id: 'log/x', why: 'for this test', checks: ['PRD-002'], minEvidence: { seen: 1 }, run });

async function verdictOf(start: Reply, run: CaseDefinition['run'], bySignal = false): Promise<string> {
  const definition = caseOf(run);
  const session = sessionWith(subjectWith(start, bySignal));
  const options = { definition, session, axis: {}, seed: 1, prefix: 'x-', tidy: false, limitMs: 50 };
  const trace: Trace = (await execute(options)).trace;
  return judge(definition, trace, claims).verdict;
}

describe('a node that the runner stopped', () => {
  const restarts: CaseDefinition['run'] = async ({ cluster }) => {
    await cluster.stop(1, 'clean');
    await cluster.start(1);
  };

  test('is not reported as a crash when it restarts too slowly', async () =>
    expect(await verdictOf(never, restarts)).toBe('inconclusive'));
  test('is not reported as a crash when the case leaves it stopped', async () =>
    expect(
      await verdictOf(never, async ({ cluster }) => {
        await cluster.stop(1, 'clean');
        await new Promise(() => undefined);
      }),
    ).toBe('inconclusive'));
  test('is not reported as a crash when expectAlive() finds it down', async () =>
    expect(
      await verdictOf(never, async ({ cluster, client }) => {
        await cluster.stop(1, 'clean');
        await client.expectAlive();
      }),
    ).toBe('inconclusive'));
  test('makes the case inconclusive when a clean stop ended in a kill', async () => {
    const looksAfterwards: CaseDefinition['run'] = async ({ cluster, expect: judged }) => {
      await cluster.stop(1, 'clean');
      judged('PRD-002', 'no marker of an orderly stop').equals('the marker');
    };
    expect(await verdictOf(never, looksAfterwards, true)).toBe('inconclusive');
    expect(await verdictOf(never, looksAfterwards)).toBe('fail');
  });
  test('is not reported as a crash when the adapter timed out', async () => {
    const tooLong: Reply = async () => {
      throw new SubjectUnavailable('it did not answer within 120 s');
    };
    expect(await verdictOf(tooLong, restarts)).toBe('inconclusive');
  });
  test('is reported as a crash when it refuses to start again', async () => {
    const refused: Reply = async () => ({
      error: { code: 'START_REFUSED', definite: true, message: 'no' },
    });
    expect(await verdictOf(refused, restarts)).toBe('crash');
  });
});

test('a failed check on a dead subject is reported as a crash, unless the case may crash it', async () => {
  const unanswered: CaseDefinition['run'] = async ({ expect: judged, evidence }) => {
    evidence('seen');
    judged('PRD-002', 'a closed connection').equals('an answer');
  };
  const verdictIf = async (destructive: boolean): Promise<string> => {
    const definition = { ...caseOf(unanswered), destructive };
    const session = sessionWith(subjectWith(never));
    const options = { definition, session, axis: {}, seed: 1, prefix: 'x-', tidy: false, limitMs: 50 };
    return judge(definition, (await execute(options)).trace, claims).verdict;
  };
  expect([await verdictIf(false), await verdictIf(true)]).toEqual(['crash', 'fail']);
});

describe('of three nodes', () => {
  const verdictWith = async (dead: number, run: CaseDefinition['run']): Promise<string> => {
    const one = subjectWith(never);
    const call = async (name: string, args: { node?: number }): Promise<unknown> => {
      if (name === 'node.alive' && args.node !== dead) return { ok: { alive: true } };
      if (name === 'node.pause') return { ok: {} };
      return await one.call(name as 'node.alive', args as { node: number });
    };
    const session = {
      ...sessionWith({ ...one, call: call as Subject['call'] }),
      nodes: [1, 2, 3].map((id) => ({ id, host: '127.0.0.1', port: id })),
      controllers: [4],
    };
    const definition = caseOf(run);
    const options = { definition, session, axis: {}, seed: 1, prefix: 'x-', tidy: false, limitMs: 50 };
    return judge(definition, (await execute(options)).trace, claims).verdict;
  };
  const fails: CaseDefinition['run'] = async ({ cluster, expect: judged, evidence }) => {
    await cluster.pause(1);
    evidence('seen');
    judged('PRD-002', 'a closed connection').equals('an answer');
  };

  test('only the one that the runner paused may be silent', async () => {
    expect(await verdictWith(1, fails)).toBe('fail');
    expect(await verdictWith(2, fails)).toBe('crash');
  });
  test('the controller counts too', async () => {
    const waits: CaseDefinition['run'] = () => new Promise(() => undefined);
    expect(await verdictWith(4, waits)).toBe('crash');
  });
});

test('a node that ended by itself is reported as a crash', async () =>
  expect(await verdictOf(never, () => new Promise(() => undefined))).toBe('crash'));
