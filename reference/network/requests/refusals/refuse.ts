/**
 * Refuses a request of any API with one error code, as Apache Kafka does: at each topic, partition or group
 * of the request, or else at the top of the response.
 *
 * Errors  DescribeLogDirs has no error field before version 3, and lists no directories instead.
 * Source  `getErrorResponse` of the requests in
 *         kafka@4.3.1:clients/src/main/java/org/apache/kafka/common/requests
 */

import type { Handler, Request, Respond } from '../handler.ts';
import { administrativeRefusals } from './administration.ts';
import { coordinatorRefusals } from './coordinators.ts';
import { partitionRefusals } from './partitions.ts';
import type { Refusals, RequestError } from './refusal.ts';
import { securityListRefusals } from './security.ts';

const describeConfigs: Refusals<'DescribeConfigs'> = {
  DescribeConfigs: ({ resources }, error) => ({
    results: resources.map(({ resourceType, resourceName }) => ({ resourceType, resourceName, ...error })),
  }),
};

const refusals: Readonly<Record<string, (body: never, error: RequestError, version: number) => object>> = {
  ...administrativeRefusals,
  ...coordinatorRefusals,
  ...partitionRefusals,
  ...securityListRefusals,
  ...describeConfigs,
};

/** Builds the body of the response that refuses a whole request with this error code. */
export function refusalOf(api: string, body: unknown, version: number, errorCode: number): object {
  return refusals[api]?.(body as never, { errorCode, errorMessage: null }, version) ?? { errorCode };
}

/**
 * A handler that refuses every request. A Produce with acks=0 has no response, so its connection is closed.
 */
export const refusing =
  (api: string, errorCode: number): Handler =>
  ({ body, apiVersion }: Request<{ readonly acks?: number }>, respond: Respond<never>) => {
    if (body.acks === 0) respond.close('a Produce with acks=0 failed');
    else (respond as Respond).answer(refusalOf(api, body, apiVersion, errorCode));
  };
