/**
 * Builds a deliberate bug of a broker (a `Limitation`) from changes that apply to every struct of a request
 * or response, in whichever version.
 */
import type { DecodedRequest } from '../../testkit/emulated-clients/forms.ts';
import type { Tree, Value } from '../../wire/tree.ts';
import { type Limitation, unlessInvalid, withBody } from './limitation.ts';

/** Returns the fields to replace in one struct of a message, at any depth. */
type Change = (struct: Tree, request: Tree) => Tree | false;

export interface StructChange {
  readonly api: string;
  /** By default it applies to each request of the API. */
  readonly when?: (request: DecodedRequest) => boolean;
  readonly request?: Change;
  readonly response?: Change;
}

function changed(value: Value, change: Change, request: Tree): Value {
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return value;
  if (Array.isArray(value)) return value.map((each) => changed(each, change, request));
  const inner = Object.fromEntries(
    Object.entries(value).map(([key, each]) => [key, changed(each, change, request)]),
  );
  return { ...inner, ...change(inner, request) };
}

export function inStructs(changes: readonly StructChange[]): Limitation {
  const applied = (side: 'request' | 'response', body: Tree, request: DecodedRequest): Tree =>
    changes.reduce(
      (tree, each) =>
        each.api === request.api && each[side] && each.when?.(request) !== false
          ? (changed(tree, each[side], request.body) as Tree)
          : tree,
      body,
    );
  return {
    request: (sent) => ({
      ...sent,
      body: unlessInvalid(() => applied('request', sent.body, sent)) ?? sent.body,
    }),
    frame: (payload, sent) => withBody(payload, sent, (body) => applied('response', body, sent)),
  };
}
