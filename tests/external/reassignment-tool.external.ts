/** `kafka-reassign-partitions` on the reference and on Apache Kafka 4.3.1: each command prints the same. */
import { clusterConfig, reassignmentToolOn } from '../reassignment/reassignment-tool.ts';
import { withCluster } from '../support/client-brokers.ts';
import { conclude, expectSameTexts } from '../support/external-session.ts';

await conclude(() =>
  expectSameTexts('kafka-reassign-partitions', (address) =>
    withCluster(address, { nodes: 3, config: clusterConfig }, (_subject, nodes) => reassignmentToolOn(nodes)),
  ),
);
