/**
 * Sends one request on a connection of its own, outside any case.
 *
 * Errors  those of the operations, and `WireError` for a response that cannot be read.
 */
import type { OperationName, Operations } from '../../conformance/driver/subject/operations.ts';
import { framed } from '../../conformance/driver/subject/session.ts';
import { decodeResponse, encodeRequest } from '../../conformance/wire/request.ts';
import type { Tree } from '../../conformance/wire/tree.ts';

export interface Question {
  readonly api: string;
  readonly version: number;
  readonly body: Tree;
}

/** Performs an operation, and returns its result or throws. */
export type Perform = <Name extends OperationName>(
  operation: Name,
  args: Operations[Name]['args'],
) => Promise<Operations[Name]['ok']>;

/** Returns the body of the node's response, or the reason why there is none. */
export async function answerTo(
  { api, version, body }: Question,
  node: number,
  timeoutMs: number,
  perform: Perform,
): Promise<Tree | 'closed' | 'timed out'> {
  const { connection } = await perform('wire.open', { node });
  try {
    const payload = encodeRequest(api, version, body, { correlationId: 1, clientId: 'ktck' });
    await perform('wire.send', { connection, bytes: framed(payload).toBase64() });
    const answer = await perform('wire.receive', { connection, timeoutMs });
    if ('closed' in answer) return 'closed';
    return 'timedOut' in answer
      ? 'timed out'
      : decodeResponse(api, version, Uint8Array.fromBase64(answer.frame)).body;
  } finally {
    await perform('wire.close', { connection });
  }
}
