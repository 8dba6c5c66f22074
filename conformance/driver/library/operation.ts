/**
 * Describes one operation that ktck calls on a library under test, such as `log.append`: what it `does`, and
 * the JSON Schemas of its arguments and of a successful answer.
 */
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
