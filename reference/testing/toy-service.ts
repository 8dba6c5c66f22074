/**
 * A node for tests of connections: it answers FindCoordinator with the key that it was asked for.
 *
 * Shape   `toyPipeline` is the real pipeline with one API; for the key "wrong" it answers bytes that are no
 *         answer.
 */
import type { Network } from '../core/ports/network.ts';
import { ApiRegistry } from '../network/requests/api-registry.ts';
import type { Request, Respond } from '../network/requests/handler.ts';
import { type Pipeline, requestPipeline } from '../network/requests/pipeline.ts';

export function toyPipeline(network: Network): Pipeline {
  const handler = ({ body: { key } }: Request<{ key: string }>, respond: Respond<unknown>): void => {
    if (key === 'close') respond.close('asked to');
    else if (key === 'wrong') respond.answerParts([Uint8Array.of(1)]);
    else if (key !== 'silent') respond.answer({ host: key, port: key.length });
  };
  const range = { min: 0, max: 2 };
  const apis = new ApiRegistry([
    { apiKey: 10, name: 'FindCoordinator', advertised: range, served: range, handler },
  ]);
  const limits = { total: 100, perAddress: 100, overrides: [] };
  const connections = { maxIdleMs: 600_000, connectionLimits: () => limits, backlog: 50 };
  const config = { maxRequestBytes: 1_000_000, queuedMaxRequests: 2, handlers: 1, ...connections };
  return requestPipeline({ network, apis, config });
}
