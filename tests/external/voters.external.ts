/**
 * Voters that join and leave, by the tools of Apache Kafka 4.3.1: each command prints the same on the
 * reference and on Apache Kafka.
 */
import { withBroker } from '../support/client-brokers.ts';
import { conclude, expectSameTexts } from '../support/external-session.ts';
import { voterToolsOn } from './voters/voter-tools.ts';

await conclude(() =>
  expectSameTexts('the tools for voters', (address) =>
    withBroker(`${address}?controllers=3`, ({ bootstrap }) => voterToolsOn(bootstrap)),
  ),
);
