/** The limits of a node's listeners, from its settings. */
import type { PipelineConfig } from '../../network/requests/pipeline.ts';
import type { CurrentConfig } from './current-config.ts';

export function pipelineConfig(current: CurrentConfig): PipelineConfig {
  const { config } = current;
  return {
    maxRequestBytes: config.socketRequestMaxBytes,
    queuedMaxRequests: config.queuedMaxRequests,
    handlers: config.numIoThreads,
    maxIdleMs: config.connectionsMaxIdleMs,
    connectionLimits: () => current.connectionLimits,
    backlog: config.number('socket.listen.backlog.size'),
  };
}
