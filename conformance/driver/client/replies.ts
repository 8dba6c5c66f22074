/** The options of one request, and its three outcomes: a response, a closed connection or a timeout. */
import type { Tree } from '../../wire/tree.ts';

export interface Answered {
  readonly kind: 'answer';
  readonly body: Tree;
  readonly header: Tree;
  readonly frame: Uint8Array;
  /** Bytes after the message. Clients skip them, so only cases about this check them. */
  readonly trailingBytes: number;
}

export type Reply = Answered | { readonly kind: 'closed' } | { readonly kind: 'timeout' };

export interface RequestOptions {
  readonly clientId?: string | null;
  readonly correlationId?: number;
  readonly timeoutMs?: number;
  /** Unknown tagged fields to add to header and body: `{ header: [{tag, data}], body: [...] }`. */
  readonly unknownTags?: {
    readonly header?: readonly { tag: number; data: Uint8Array }[];
    readonly body?: readonly { tag: number; data: Uint8Array }[];
  };
}
