/** The description of one operation on a library. */
import type { Shape } from './shapes.ts';

export interface Operation<Args, Ok> {
  readonly does: string;
  readonly args: Shape<Args>;
  readonly ok: Shape<Ok>;
}

export const operation = <Args, Ok>(does: string, args: Shape<Args>, ok: Shape<Ok>): Operation<Args, Ok> => ({
  does,
  args,
  ok,
});
