/** A model leaves out the steps whose API the subject does not serve, and its result says so. */
import type { ScenarioContext, StepKind } from './model.ts';

/**
 * Whether the subject offers the API in this version or later. If not, the result notes the steps that were
 * left out.
 */
export function serves({ client, noteGap }: ScenarioContext, api: string, since = 0): boolean {
  const isServed = (client.versions(api)?.max ?? -1) >= since;
  if (!isServed) noteGap('not-offered', `steps that need ${api}${since > 0 ? ` v${since}` : ''}`, []);
  return isServed;
}

/** Like `serves`, for an API without which the current step does nothing. */
export function servesStep(context: ScenarioContext, api: string, since = 0): boolean {
  if (serves(context, api, since)) return true;
  context.skipStep(`the subject does not serve ${api}${since > 0 ? ` v${since}` : ''}`);
  context.showAs();
  return false;
}

/** Wraps a step, so that it is skipped if the subject lacks this API version. */
export const needing = <State extends { readonly context: ScenarioContext }>(
  api: string,
  since: number,
  kind: StepKind<State>,
): StepKind<State> => ({
  ...kind,
  async perform(state, values) {
    if (servesStep(state.context, api, since)) await kind.perform(state, values);
  },
});

/** Says in the result that a step has killed a broker which it should have paused. */
export const notePausesAsKills = ({ noteGap }: Pick<ScenarioContext, 'noteGap'>): void =>
  noteGap('not-offered', 'pauses, which became kills because the subject does not offer them', []);
