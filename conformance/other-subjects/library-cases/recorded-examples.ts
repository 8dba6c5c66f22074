/**
 * The requests of cases for libraries with the expected answers, for runners in other languages.
 *
 * Shape   only requests that stand alone, with one correct answer. Cases that keep a log, and messages, which
 *         have fixtures, are left out.
 */
import type { RequirementId } from '../../../spec/requirements/index.ts';
import type { Expectation } from '../../driver/checks/expect.ts';
import type { LibraryCase, LibraryContext } from './library-case.ts';

/** One request. `error: true` stands for an answer with any error. */
export interface RecordedExample {
  readonly case: string;
  readonly requirement: RequirementId;
  readonly operation: string;
  readonly args: object;
  readonly ok?: unknown;
  readonly error?: true;
}

/** Operations with more than one correct answer, or whose examples have files of their own. */
const withoutExamples = /^(log|message|index|assignor|transactions)\./;

const hasExamples = ({ operations, isDrawn, sample }: LibraryCase): boolean =>
  !isDrawn && !sample && !operations.some((name) => withoutExamples.test(name));

/** All examples of these cases, in their order. */
export async function recordedExamples(cases: readonly LibraryCase[]): Promise<RecordedExample[]> {
  const examples: RecordedExample[] = [];
  for (const definition of cases.filter(hasExamples)) {
    const codecs = definition.axes?.codec ?? ['none'];
    for (const codec of codecs)
      await definition.run(recorder(definition, codec, examples)).catch(() => undefined);
  }
  return examples;
}

/**
 * Makes a context without a library. A case that runs in it only adds its requests and expected answers to
 * `examples`.
 */
function recorder(definition: LibraryCase, codec: string, examples: RecordedExample[]): LibraryContext {
  const passed = { passed: true, orStop: () => undefined };
  const expectation = new Proxy({} as Expectation, { get: () => () => passed });
  let failing: Omit<RecordedExample, 'requirement'> | undefined;
  return {
    // After `false` a case does not repeat the example at other magnitudes.
    answers: async (requirement, operation, args, ok) => {
      examples.push({ case: definition.id, requirement, operation, args, ok });
      return false;
    },
    example: async (_requirement, _title, work) => await work().then(() => false),
    errorOf: async (operation, args) => {
      failing = { case: definition.id, operation, args, error: true };
      return undefined;
    },
    noteDamage: () => undefined,
    // Cases use `call` where several answers are correct, so such a request is not recorded.
    call: async () => ({ batches: [] }) as never,
    expect: (requirement) => {
      if (failing) examples.push({ ...failing, requirement: requirement as RequirementId });
      failing = undefined;
      return expectation;
    },
    kill: async () => undefined,
    axis: { codec },
    directory: '/tmp/ktck/case',
  };
}
