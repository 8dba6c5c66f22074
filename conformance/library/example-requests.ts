/** An example for each operation on a library: a request that a case sends, with the answer that it expects. */
import type { RequirementId } from '../../spec/requirements/index.ts';
import type { Expectation } from '../driver/checks/expect.ts';
import type { LibraryOperationName } from '../driver/library/operations.ts';
import type { LibraryCase, LibraryContext } from './library-case.ts';

/** The arguments and the expected answer, if the case names it. */
export interface Example {
  readonly args: object;
  readonly ok?: unknown;
}

const plainest = 60;

/** The first request for each operation that is long enough to show its form. */
export async function exampleRequests(
  cases: readonly LibraryCase[],
): Promise<ReadonlyMap<LibraryOperationName, Example>> {
  const examples = new Map<LibraryOperationName, Example>();
  const keep = (operation: LibraryOperationName, example: Example): void => {
    const known = examples.get(operation);
    const isBetter = known === undefined || JSON.stringify(known.args).length < plainest;
    if (isBetter && JSON.stringify(example.args).length < plainest * 10) examples.set(operation, example);
  };
  const stop = (operation: LibraryOperationName, args: object): never => {
    keep(operation, { args });
    throw new Error('an example has no answer');
  };
  const passed = { passed: true, orStop: () => undefined };
  const expectation = new Proxy({} as Expectation, { get: () => () => passed });
  const context: LibraryContext = {
    answers: async (_requirement: RequirementId, operation, args, ok) => keep(operation, { args, ok }),
    call: async (operation, args) => stop(operation, args),
    errorOf: async (operation, args) => stop(operation, args),
    kill: async () => undefined,
    expect: () => expectation,
    axis: { codec: 'gzip' },
    directory: '/tmp/ktck/case',
  };
  for (const definition of cases) {
    const given = definition.example?.();
    if (given === undefined) await definition.run(context).catch(() => undefined);
    else if (!examples.has(given.operation)) examples.set(given.operation, given);
  }
  return examples;
}
