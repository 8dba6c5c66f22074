/**
 * `kafka-reassign-partitions` on the reference and on Apache Kafka 4.3.1: each command prints the same.
 *
 * Shape   part of `npm run test:external`: the last line on standard error is the verdict. Exit 0 equal, 1
 *         different, 69 a tool is missing.
 */
import { clusterConfig, reassignmentToolOn } from '../reassignment/reassignment-tool.ts';
import { withCluster } from '../support/client-brokers.ts';
import { conclude, expectSameTexts } from '../support/external-session.ts';

await conclude(() =>
  expectSameTexts('kafka-reassign-partitions', (address) =>
    withCluster(address, { nodes: 3, config: clusterConfig }, (_subject, nodes) => reassignmentToolOn(nodes)),
  ),
);
