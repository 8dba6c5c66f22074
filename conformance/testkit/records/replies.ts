/**
 * Checks that a request was answered. A closed connection or a timeout fails the requirement and ends the
 * case.
 */

import type { RequirementId } from '../../../spec/requirements/index.ts';
import type { Expect } from '../../driver/checks/expect.ts';
import type { Connection, Reply } from '../../driver/client/client.ts';
import { unexpected } from '../../driver/endings.ts';
import type { Api, ResponseOf } from '../../wire/messages.ts';

type FrameReply = Awaited<ReturnType<Connection['receiveFrame']>>;

/**
 * Returns the response in a reply of `connection.receive`. A closed connection or a timeout fails the
 * requirement and ends the case.
 *
 * @example
 * ```ts
 * const reply = await connection.receive();
 * const { responses } = expectResponse<'Fetch'>(expect, 'FET-021', reply, 'response to Fetch');
 * ```
 */
export function expectResponse<Name extends Api>(
  expect: Expect,
  id: RequirementId,
  reply: Reply,
  what: string,
): ResponseOf<Name> {
  expect(id, reply, what).isAnswer().orStop();
  return reply.kind === 'answer' ? (reply.body as ResponseOf<Name>) : unexpected('no-answer', what);
}

/** Like `expectResponse`, but the case goes on without a response. It then returns `undefined`. */
export function responseIfAny<Name extends Api>(
  expect: Expect,
  id: RequirementId,
  reply: Reply,
  what: string,
): ResponseOf<Name> | undefined {
  expect(id, reply, what).isAnswer();
  return reply.kind === 'answer' ? (reply.body as ResponseOf<Name>) : undefined;
}

/** Returns the response without decoding it. */
export function expectFrame(expect: Expect, id: RequirementId, reply: FrameReply, what: string): Uint8Array {
  expect(id, reply, what).isAnswer().orStop();
  return reply.kind === 'frame' ? reply.frame : unexpected('no-answer', what);
}
