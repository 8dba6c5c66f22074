/** The vectors of `spec/vectors/zookeeper` on Apache ZooKeeper, whose jar comes with Apache Kafka 3.9.2. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { resolveToolchain } from '../../adapters/apache-kafka/toolchain.ts';
import { ZooKeeperServer } from '../../adapters/apache-kafka/zookeeper.ts';
import { exitCodes } from '../../cli/exit.ts';
import { SubjectUnavailable } from '../../conformance/driver/subject/subject.ts';
import { say } from '../support/external-session.ts';
import { CONTAINER_CHECK_MS, vectorsOf } from '../vectors/zookeeper-vectors.ts';

const release = '3.9.2';

// ZooKeeper reads this setting only as a system property.
process.env.JAVA_TOOL_OPTIONS = `${process.env.JAVA_TOOL_OPTIONS ?? ''} -Dznode.container.checkIntervalMs=${CONTAINER_CHECK_MS}`;

const home = mkdtempSync(join(tmpdir(), 'kafka-tck-zookeeper-'));
let zookeeper: ZooKeeperServer | undefined;
try {
  const apache = new ZooKeeperServer(1, home, release, resolveToolchain(release, say));
  zookeeper = apache;
  await apache.start();
  const { host, port } = apache.address;
  const restart = async (): Promise<void> => {
    await apache.stop('kill');
    await apache.start();
  };
  const vectors = vectorsOf();
  let differences = 0;
  for (const { title, run } of vectors) {
    try {
      await run({ address: `${host}:${port}`, restart });
    } catch (error) {
      differences += 1;
      say(`${title}\n${error instanceof Error ? error.message : error}`);
    }
  }
  say(`${vectors.length} vectors ran on Apache ZooKeeper, ${differences} differ`);
  process.exitCode = differences === 0 ? 0 : 1;
} catch (error) {
  say(`${error instanceof Error ? error.message : error}`);
  process.exitCode = error instanceof SubjectUnavailable ? exitCodes.unavailable : 1;
} finally {
  await zookeeper?.stop('kill');
  rmSync(home, { recursive: true, force: true });
}
