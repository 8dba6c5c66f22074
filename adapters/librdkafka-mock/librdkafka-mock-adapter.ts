/**
 * `librdkafka-mock`: a broker for tests of clients, tested as an example of another product.
 *
 * Shape   the cluster can be started and stopped. Restarts, disk access and configurations are not supported.
 */

import type { NodeAddress } from '../../conformance/driver/subject/operations.ts';
import { type Adapter, type Subject, SubjectUnavailable } from '../../conformance/driver/subject/subject.ts';
import { OutputLog } from '../common/output-log.ts';
import { ManagedProcess } from '../common/processes.ts';
import { socketOperations } from '../common/sockets.ts';
import { Refused, subjectOf } from '../common/subject.ts';
import { compiledMock } from './mockd.ts';

const readyTimeoutMs = 15_000;

export const librdkafkaMockAdapter: Adapter = {
  scheme: 'librdkafka-mock',
  open: async (address, options): Promise<Subject> => {
    const { program, version } = compiledMock(options.progress);
    let mock: { process: ManagedProcess; node: NodeAddress } | undefined;
    const current = (): { process: ManagedProcess; node: NodeAddress } => {
      if (!mock) throw new Refused('NO_CLUSTER', 'no cluster was started');
      return mock;
    };
    const sockets = socketOperations(() => current().node);
    const discard = async (): Promise<void> => {
      sockets.closeAll();
      await mock?.process.stop('kill', 5_000);
      mock = undefined;
    };
    const log = new OutputLog();
    return subjectOf({
      name: "librdkafka's mock",
      version,
      address,
      capabilities: ['wire', 'time', 'restart'],
      clock: 'real',
      handlers: {
        ...sockets.handlers,
        'cluster.start': async ({ config }) => {
          if (Object.keys(config).length > 0)
            throw new Refused('CONFIG_REFUSED', 'the mock cannot be configured');
          await discard();
          const started = new ManagedProcess(program, []);
          log.follow(started.child);
          const line = await started.firstLine(readyTimeoutMs).catch((error: Error) => {
            throw new SubjectUnavailable(`The mock cluster did not start: ${error.message}`);
          });
          const [host, port] = line.split(',')[0]!.split(':');
          mock = { process: started, node: { id: 1, host: host!, port: Number(port) } };
          return { nodes: [mock.node] };
        },
        'cluster.stop': async () => {
          await discard();
          return {};
        },
        'node.alive': async () => {
          const { exit } = current().process;
          return exit === undefined ? { alive: true } : { alive: false, exit };
        },
      },
      diagnostics: () => mock?.process.takeOutput() ?? '',
      outputs: (sinceMs) => [{ node: 1, lines: log.linesSince(sinceMs) }],
      stop: discard,
      openAnother: async () => await librdkafkaMockAdapter.open(address, options),
    });
  },
};
