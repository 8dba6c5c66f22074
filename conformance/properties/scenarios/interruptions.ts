/**
 * Kills, stops or pauses a broker while requests are on their way to it or in its hands, and brings it back.
 *
 * A request with an answer must keep its effect. One without an answer may or may not have had it.
 */
import type { Tree } from '../../wire/tree.ts';
import { answersIfAny, type Request, sendInOrder } from './concurrent-requests.ts';
import { type Fields, oneOf, type ValuesOf } from './fields.ts';
import { type ScenarioContext, type StepKinds, stepKind } from './model.ts';

/** Milliseconds between the requests and the fault. After the longest they are usually answered. */
export const delayField = oneOf(0, 1, 2, 5, 100);

const pauseMs = 200;
/** Answers that a stopped broker has sent are in the socket already. */
const lastAnswersMs = 1_000;

export interface Interruption {
  readonly how: 'kill' | 'clean' | 'pause';
  readonly delayMs: number;
}

/** Defines the steps `kill-during-<name>`, `stop-during-<name>` and `pause-during-<name>`. */
export function interruptions<State, Of extends Fields>(
  name: string,
  fields: Of,
  perform: (state: State, values: ValuesOf<Of>, interruption: Interruption) => Promise<void>,
): StepKinds<State> {
  const kind = (how: Interruption['how']) =>
    stepKind(1, { ...fields, delayMs: delayField }, async (state: State, step) => {
      await perform(state, step as ValuesOf<Of>, { how, delayMs: step.delayMs as number });
    });
  return {
    [`kill-during-${name}`]: kind('kill'),
    [`stop-during-${name}`]: kind('clean'),
    [`pause-during-${name}`]: kind('pause'),
  };
}

/** Returns the answers that came. A subject that cannot be paused only gets the requests. */
export async function interrupt(
  context: ScenarioContext,
  { how, delayMs }: Interruption,
  node: number,
  requests: readonly Request[],
): Promise<(Tree | undefined)[]> {
  const { client, cluster, offers } = context;
  const sent = await sendInOrder(context, node, requests);
  await client.sleep(delayMs);
  if (how !== 'pause') {
    await cluster.stop(node, how);
    const answers = await answersIfAny(sent, lastAnswersMs);
    await cluster.start(node);
    return answers;
  }
  if (offers('pause')) {
    await cluster.pause(node);
    await client.sleep(pauseMs);
    await cluster.resume(node);
  }
  return await answersIfAny(sent);
}
