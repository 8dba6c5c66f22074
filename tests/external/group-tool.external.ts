/** `kafka-consumer-groups` on the reference and on Apache Kafka 4.3.1: each command prints the same. */
import { groupToolOn } from '../group-clients/group-tool.ts';
import { withBroker } from '../support/client-brokers.ts';
import { conclude, expectSameTexts } from '../support/external-session.ts';

await conclude(() =>
  expectSameTexts('kafka-consumer-groups', (address) =>
    withBroker(address, ({ bootstrap }) => groupToolOn(bootstrap)),
  ),
);
