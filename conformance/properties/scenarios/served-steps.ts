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

/** Wraps a step, so that it is skipped if the subject lacks this API version. */
export const needing = <State extends { readonly stage: Stage }>(
  api: string,
  since: number,
  kind: StepKind<State>,
): StepKind<State> => ({
  ...kind,
  async perform(state, values) {
    if (serves(state.stage, api, since)) await kind.perform(state, values);
    else state.stage.showAs();
  },
});
