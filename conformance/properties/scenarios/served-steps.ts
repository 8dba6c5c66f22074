/** A model leaves out the steps whose API the subject does not serve, and its result says so. */
import type { Stage, StepKind } from './model.ts';

/**
 * Whether the subject offers the API in this version or later. If not, the result notes the steps that were
 * left out.
 */
export function serves({ client, noteGap }: Stage, api: string, since = 0): boolean {
  const isServed = (client.versions(api)?.max ?? -1) >= since;
  if (!isServed) noteGap('not-offered', `steps that need ${api}${since > 0 ? ` v${since}` : ''}`, []);
  return isServed;
}

/** Like `serves`, for an API without which the current step does nothing. */
export function servesStep(stage: Stage, api: string, since = 0): boolean {
  if (serves(stage, api, since)) return true;
  stage.skipStep(`the subject does not serve ${api}${since > 0 ? ` v${since}` : ''}`);
  stage.showAs();
  return false;
}

/** Wraps a step, so that it is skipped if the subject lacks this API version. */
export const needing = <State extends { readonly stage: Stage }>(
  api: string,
  since: number,
  kind: StepKind<State>,
): StepKind<State> => ({
  ...kind,
  async perform(state, values) {
    if (servesStep(state.stage, api, since)) await kind.perform(state, values);
  },
});

/** Says in the result that a step has killed a broker which it should have paused. */
export const notePausesAsKills = ({ noteGap }: Pick<Stage, 'noteGap'>): void =>
  noteGap('not-offered', 'pauses, which became kills because the subject does not offer them', []);
