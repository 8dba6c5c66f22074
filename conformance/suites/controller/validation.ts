/** Validates requests that a controller must refuse for their size. */
import type { Client } from '../../driver/client/client.ts';
import { asList } from '../../driver/client/destinations.ts';
import { unexpected } from '../../driver/endings.ts';
import { decodeResponse } from '../../wire/request.ts';
import type { Tree } from '../../wire/tree.ts';

export const validateOnlyFields = { validateOnly: true, timeoutMs: 60_000 };

/**
 * Sends the request with `validate_only`, and returns the error code of each topic. It decodes the response
 * itself, because the client would take POLICY_VIOLATION for a rule of the operator.
 */
export async function sendValidateOnly(
  client: Client,
  api: 'CreateTopics' | 'CreatePartitions',
  version: number,
  topics: readonly Tree[],
): Promise<unknown[]> {
  const connection = await client.connect();
  await connection.send(api, version, { topics, ...validateOnlyFields });
  const reply = await connection.receiveFrame(validateOnlyFields.timeoutMs);
  if (reply.kind !== 'frame')
    return unexpected(reply.kind === 'closed' ? 'closed' : 'no-answer', `${api} v${version} got no response`);

  const { body } = decodeResponse(api, version, reply.frame);
  return asList(body.topics ?? body.results).map(({ errorCode }) => errorCode);
}
