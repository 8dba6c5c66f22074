/** Apache Kafka with TLS, SASL and an authorizer, and the restrictions that hosted services have. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { ApacheBroker } from '../../../adapters/apache-kafka/broker.ts';
import { BrokerJvms } from '../../../adapters/apache-kafka/broker-jvm.ts';
import { ApacheCluster, type Config } from '../../../adapters/apache-kafka/cluster.ts';
import { resolveToolchain } from '../../../adapters/apache-kafka/toolchain.ts';
import type { Authority } from '../../../adapters/common/certificates.ts';
import { type ListenerPorts, SecuredSockets } from '../../../adapters/common/secured-cluster.ts';
import { RawClient } from '../../../conformance/wire/raw-client.ts';

export interface Secured {
  readonly home: string;
  readonly authority: Authority;
  /** The ports of the first broker. */
  readonly ports: ListenerPorts;
  /** A super user. */
  readonly operator: RawClient;
  /** The path of a program of the JDK. */
  tool(name: string): string;
}

/** One replication factor, no assignments, large segments, a fixed setting, and a limit on partitions. */
const policy = `import java.util.Map;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.server.policy.CreateTopicPolicy;

public final class HostedPolicy implements CreateTopicPolicy {
    public void configure(Map<String, ?> configs) {}

    public void close() {}

    public void validate(RequestMetadata topic) {
        if (topic.topic().startsWith("__")) return;
        require(topic.replicationFactor() != null, "the service places the replicas");
        require(topic.replicationFactor() == 3, "the replication factor must be 3");
        require(topic.numPartitions() <= 32, "a topic has at most 32 partitions");
        require(!topic.configs().containsKey("min.cleanable.dirty.ratio"), "min.cleanable.dirty.ratio is fixed");
        String segmentBytes = topic.configs().get("segment.bytes");
        require(segmentBytes == null || Long.parseLong(segmentBytes.trim()) >= 52428800, "segment.bytes must be at least 52428800");
    }

    private static void require(boolean holds, String rule) {
        if (!holds) throw new PolicyViolationException(rule);
    }
}
`;

const hosted: Config = {
  'create.topic.policy.class.name': 'HostedPolicy',
  'auto.create.topics.enable': 'false',
  'default.replication.factor': '3',
  'min.insync.replicas': '2',
  'log.segment.bytes': '104857600',
};

/** `open` is one broker; `hosted` are three with a controller and the policy. */
export async function withApache(
  {
    release,
    kind,
    home,
  }: { readonly release: string; readonly kind: 'open' | 'hosted'; readonly home: string },
  work: (secured: Secured) => Promise<void>,
): Promise<void> {
  const plain = resolveToolchain(release, () => undefined);
  const tool = (name: string): string => (plain.java === 'java' ? name : join(dirname(plain.java), name));
  const classes = join(home, 'classes');
  mkdirSync(classes, { recursive: true });
  if (kind === 'hosted') {
    writeFileSync(join(classes, 'HostedPolicy.java'), policy);
    execFileSync(tool('javac'), ['-proc:none', '-cp', plain.classPath, join(classes, 'HostedPolicy.java')]);
  }
  const toolchain = { ...plain, classPath: `${plain.classPath}${delimiter}${classes}` };
  const jvms = new BrokerJvms({ toolchain, release, directory: join(home, 'jvms'), reuse: false });
  const nodes = join(home, 'nodes');
  const cluster =
    kind === 'hosted'
      ? ApacheCluster.ofSeveral(3, 1, { home: nodes, release, toolchain, jvms })
      : ApacheCluster.ofOne(new ApacheBroker(nodes, release, toolchain, [], jvms));
  const security = new SecuredSockets();
  try {
    // A busy machine must not fence a broker, and the connection of the operator is idle during a run.
    const patient = { 'broker.session.timeout.ms': '60000', 'connections.max.idle.ms': '7200000' };
    await cluster.start({
      ...(await security.settings(home, false)),
      ...patient,
      ...(kind === 'hosted' && hosted),
    });
    const { address, securedPorts: ports } = cluster.node(1);
    const operator = await RawClient.connect(`${address.host}:${address.port}`);
    await work({ home, authority: await security.authority, ports, operator, tool }).finally(() =>
      operator.close(),
    );
  } finally {
    await cluster.discard('kill');
  }
}
