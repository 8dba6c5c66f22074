/**
 * `checkModel` on the library of the reference, unchanged and with faults. tests/package runs it in a user's
 * project.
 */
import { expect, test, vi } from 'vitest';
import { referenceLibrary } from '../adapters/reference-library/reference-library.ts';
import { defineLibrary } from '../conformance/driver/subject/plug-in.ts';
import { modelCases } from '../conformance/other-subjects/library-cases/cases/model-cases.ts';
import { oneFileLog } from '../tests/support/one-file-log.ts';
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

const cutTail = { steps: [{ do: 'cut-tail', bytes: 1 }] };

test.each(['0.seg', '0.log', 'data'])(
  'the regression test of the guide finds a torn tail in a buffered %s',
  async (file) => {
    const failing = checkModel(oneFileLog({ file, keepsTornTail: true }), 'log-with-faults', cutTail);
    await expect(failing).rejects.toThrow(/The model log-with-faults failed.*RCV-00/s);
    await checkModel(oneFileLog({ file }), 'log-with-faults', cutTail);
  },
);

test.each([
  [{ header: 'LOG1' }, { do: 'cut-tail', bytes: 1 }, '0.seg has other data than batches'],
  [{ header: 'LOG1' }, { do: 'append-zeros', bytes: 1 }, 'the step tear-write works with any format'],
  [{}, { do: 'flip-bit', bytes: 1 }, 'before log.flush'],
  [{}, { do: 'truncate', batches: 1 }, 'the library does not offer log.truncate'],
  [{ header: 'LOG1' }, { do: 'new-log', near: '2^31', below: 1 }, 'without log.restartAt'],
])('on the log %j, the step %j is refused with its reason', async (options, step, why) => {
  const steps = [{ do: 'roll' }, step];
  const { message } = await failureOf(checkModel(oneFileLog(options), 'log-with-faults', { steps }));
  expect(message).toContain(`could not test these steps: step 2, ${step.do}(`);
  expect(message).toContain(why);
});

test.each([
  ['cleaner', [{ do: 'clean', mostKeys: 2, lagMs: 0 }], 'the log has no closed segment'],
  ['cleaner', [{ do: 'roll' }], 'none of them gets an answer of the library'],
  ['quorum', [], 'none of them gets an answer of the library'],
])('steps of the model %s that test nothing are refused: %j', async (model, steps, why) => {
  await expect(checkModel(referenceLibrary, model, { steps })).rejects.toThrow(why);
});

test('random runs name the kinds of steps that they never performed', async () => {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => undefined);
  await checkModel(oneFileLog({ header: 'LOG1' }), 'log-with-faults', { seed: 1, runs: 2 });
  const kinds = [...warn.mock.calls[0][0].matchAll(/the step (\S+), because/g)].map(([, kind]) => kind);
  expect(kinds.sort()).toEqual(['append-zeros', 'cut-tail', 'flip-bit', 'new-log', 'truncate']);
});

test('the printed steps of a failure are all performed, also after the fix', async () => {
  const options = { header: 'LOG1', keepsTornTail: true };
  const { message } = await failureOf(checkModel(oneFileLog(options), 'log-with-faults', { seed: 1 }));
  const kept = new Function(`return ${/\{ steps: .*\] \}/s.exec(message)[0]}`)();
  await expect(checkModel(oneFileLog(options), 'log-with-faults', kept)).rejects.toThrow('RCV-001');
  await checkModel(oneFileLog({ header: 'LOG1' }), 'log-with-faults', kept);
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
