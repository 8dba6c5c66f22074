/** Sends requests that must be refused, so that one which is accepted does not spoil those that follow. */
import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import type { CaseContext } from '../../case.ts';

/**
 * Runs each example on a state that `prepare` has built on a new topic. `send` returns the error code of its
 * request. The examples share a state until a request is accepted or gets no response, and the next one then
 * gets a new state. Returns a state that has seen only refusals.
 */
export async function eachRefusal<Example, State>(
  { eachExample, topicName }: Pick<CaseContext, 'eachExample' | 'topicName'>,
  prepare: (topic: string) => Promise<State>,
  examples: Iterable<Example>,
  send: (example: Example, state: State) => Promise<unknown>,
): Promise<State> {
  let topics = 0;
  const newState = (): Promise<State> => prepare(topicName(`refusals-${++topics}`));
  let intact: State | undefined = await newState();

  await eachExample(examples, async (example) => {
    const state = intact ?? (await newState());
    intact = undefined;
    if ((await send(example, state)) !== NONE) intact = state;
  });
  return intact ?? (await newState());
}
