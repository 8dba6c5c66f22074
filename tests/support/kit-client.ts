/**
 * The runner's client on brokers that a test or a benchmark has started itself, so that it can use the test
 * kit.
 */
import { socketOperations } from '../../adapters/common/sockets.ts';
import { subjectOf } from '../../adapters/common/subject.ts';
import { KafkaClient } from '../../conformance/driver/client/kafka-client.ts';
import { Transcript } from '../../conformance/driver/client/transcript.ts';
import { deadlinesOf } from '../../conformance/driver/deadlines.ts';
import type { NodeAddress } from '../../conformance/driver/subject/operations.ts';
import { openSession, type Session } from '../../conformance/driver/subject/session.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';

type LocalBroker = Pick<NodeAddress, 'id' | 'port'>;

/** The first broker must run. `session.subject.stop()` closes the connections of all its clients. */
export async function sessionOn(
  brokers: readonly LocalBroker[],
  release: string = newestRelease,
): Promise<Session> {
  const nodes = brokers.map(({ id, port }) => ({ id, host: '127.0.0.1', port }));
  const sockets = socketOperations((node) => nodes.find(({ id }) => id === node)!);
  const subject = subjectOf({
    name: 'the cluster',
    version: release,
    address: nodes.map(({ host, port }) => `${host}:${port}`).join(),
    // The cluster is the caller's own. Without `restart` the client refuses to change its topics and
    // features.
    capabilities: ['wire', 'time', 'config', 'restart'],
    clock: 'real',
    handlers: sockets.handlers,
    diagnostics: () => '',
    stop: async () => sockets.closeAll(),
  });
  return { ...(await openSession(subject, nodes, deadlinesOf('real', 4, 0), release)), writesText: true };
}

/** `client.dispose()` closes its connections. */
export async function clientOn(brokers: readonly LocalBroker[]): Promise<KafkaClient> {
  return new KafkaClient(await sessionOn(brokers), new Transcript());
}
