/**
 * `checkModel` on the library of the reference, unchanged and with faults. tests/package runs it in a user's
 * project.
 */
import { expect, test } from 'vitest';
import { referenceLibrary } from '../adapters/reference-library/reference-library.ts';
import { defineLibrary } from '../conformance/driver/subject/plug-in.ts';
import { modelCases } from '../conformance/other-subjects/library-cases/cases/model-cases.ts';
import { checkModel } from './check-model.ts';

test.each(modelCases.map(({ id }) => id.replace('properties/', '')))(
  'the reference passes the model %s',
  async (model) => await checkModel(referenceLibrary, model, { seed: 1, runs: 1 }),
);

/** The reference, whose third append to an open log gets this answer instead. */
const withThirdAppend = (answer) => ({
  ...referenceLibrary,
  async open(...args) {
    const subject = await referenceLibrary.open(...args);
    let appends = 0;
    const call = async (operation, input) => {
      if (operation === 'log.open') appends = 0;
      return operation === 'log.append' && ++appends === 3 ? answer() : await subject.call(operation, input);
    };
    return { ...subject, call };
  },
});

const failureOf = async (running) => await running.then(expect.unreachable, (error) => error);

test.each([
  ['a wrong answer', () => ({ ok: { baseOffset: '0' } }), /PRD-007 .*the base offset is "0"/],
  ['an exception', () => Buffer.alloc(-1), /log.append threw RangeError/],
])('%s is shrunk, and its printed seed and steps repeat it', async (_, answer, problem) => {
  const adapter = withThirdAppend(answer);
  const { message } = await failureOf(checkModel(adapter, 'log', { seed: 1 }));
  expect(message).toMatch(problem);
  const [seeded, kept] = [...message.matchAll(/'log', (\{.*?\})\);/gs)].map(([, code]) =>
    new Function(`return ${code}`)(),
  );
  expect(kept.steps.length).toBeLessThan(6);
  await expect(checkModel(adapter, 'log', seeded)).rejects.toThrow(problem);
  await expect(checkModel(adapter, 'log', kept)).rejects.toThrow(problem);
  await checkModel(referenceLibrary, 'log', kept);
});

const empty = defineLibrary({ name: 'empty', version: '1', operations: {} });

test.each([
  [empty, 'log-with-faults', {}, 'empty needs log.open, log.append, log.read, a function kill.'],
  [empty, 'quorum', {}, 'empty needs one of quorum.'],
  [empty, 'logs', {}, 'There is no model logs. The models are log, log-with-faults'],
  [empty, 'log', { numRuns: 5 }, 'checkModel has no option numRuns'],
  [empty, 'log', { runs: 0 }, 'runs must be a positive integer, not 0.'],
  [empty, 'log', { steps: [], seed: 1 }, 'leave out seed and runs'],
  [empty, 'log', { steps: [{ do: 'jump' }] }, 'These are not steps of the model log: steps.0.do must be'],
  ['./adapter.ts', 'log', {}, 'checkModel takes the result of defineLibrary.'],
])('a call that cannot check anything is refused: %#', async (adapter, model, options, sentence) => {
  await expect(checkModel(adapter, model, options)).rejects.toThrow(sentence);
});
