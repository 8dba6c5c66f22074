/**
 * The tests of a client library need correct brokers behind their proxy. This file starts them, with their
 * coordinators, so that no test waits for an internal topic.
 */
import { KafkaClient } from '../../driver/client/kafka-client.ts';
import { Transcript } from '../../driver/client/transcript.ts';
import type { Session } from '../../driver/subject/session.ts';
import { type Subject, SubjectUnavailable } from '../../driver/subject/subject.ts';
import { startCluster } from '../execution/cluster-host.ts';

const brokers = 3;
const config: Readonly<Record<string, string>> = {
  'auto.create.topics.enable': 'false',
  'group.initial.rebalance.delay.ms': '0',
  'group.min.session.timeout.ms': '1000',
  'offsets.topic.num.partitions': '3',
  'offsets.topic.replication.factor': '1',
  'transaction.state.log.num.partitions': '3',
  'transaction.state.log.replication.factor': '1',
  'transaction.state.log.min.isr': '1',
};

/**
 * Starts three brokers for the tests of a client, and waits for their coordinators. It throws for a subject
 * that is simulated or takes no settings.
 */
export async function startClusterForClients(subject: Subject, release: string): Promise<Session> {
  if (subject.clock === 'virtual' || !subject.capabilities.has('config'))
    throw new SubjectUnavailable(
      'A client needs brokers that ktck starts on real sockets, such as apache-kafka@4.3.1 or reference-process.',
    );
  const session = await startCluster(subject, { config, brokers, release });
  const client = new KafkaClient(session, new Transcript());
  await client.coordinatorOf('group', 'first');
  await client.coordinatorOf('transaction', 'first');
  await client.dispose();
  return { ...session, writesText: true };
}
