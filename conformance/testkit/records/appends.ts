/**
 * Checks whether a Produce request is rejected or appended, by its response and by the log end offset.
 */

import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { type RequirementId, requirements } from '../../../spec/requirements/index.ts';
import type { CaseContext } from '../../case.ts';
import type { Client, ProduceResult } from '../../driver/client/client.ts';
import { invalidRequest } from '../../driver/endings.ts';

/** The log end offset, which is the high watermark with one replica. */
export async function readEndOffset(client: Client, topic: string, partition = 0): Promise<bigint> {
  return await client.endOffset(topic, partition);
}

/**
 * Returns the time on the subject's clock in milliseconds since 1970. Use it for timestamps of records, so
 * that retention does not delete them.
 */
export async function wallClock(client: Client): Promise<bigint> {
  return BigInt(Math.floor((await client.now()).wallMs));
}

export interface Attempt {
  readonly what: string;
  readonly version?: number;
  readonly acks?: number;
  readonly timeoutMs?: number;
  readonly partition?: number;
}

/** Sends the bytes and expects an error and an unchanged log end offset. */
export async function expectRefused(
  { client, expect, evidence }: CaseContext,
  id: RequirementId,
  topic: string,
  bytes: Uint8Array,
  { what, partition = 0, ...options }: Attempt,
): Promise<ProduceResult> {
  const before = await readEndOffset(client, topic, partition);
  const response = client.produce(topic, partition, bytes, options);
  // If no correct client sends this request, a missing response fails only this requirement. A correct client
  // relies on the other refusals, for example after it was fenced.
  const { trigger, level } = requirements[id];
  const isInvalid = trigger === 'invalid' || level !== 'MUST';
  const result = await (isInvalid ? invalidRequest(id, 'Produce', response) : response);
  expect(id, result.errorCode, `error code for ${what}`, 'error').notEquals(NONE);
  expect(id, await readEndOffset(client, topic, partition), `log end offset after ${what}`, 'records').equals(
    before,
  );
  evidence('refused');
  return result;
}

/** Sends the bytes and expects that they are appended at the end of the log. */
export async function expectAppended(
  { client, expect, evidence }: CaseContext,
  id: RequirementId,
  topic: string,
  bytes: Uint8Array,
  { what, partition = 0, ...options }: Attempt,
): Promise<ProduceResult> {
  const before = await readEndOffset(client, topic, partition);
  const result = await client.produce(topic, partition, bytes, options);
  expect(id, result.errorCode, `error code for ${what}`).isError('NONE');
  expect(id, result.baseOffset, `base offset of ${what}`).equals(before);
  evidence('appended');
  return result;
}
