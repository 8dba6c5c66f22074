/** `kafka-acls` on the reference and on Apache Kafka 4.3.1: each command prints the same. */
import { authorizerSettings } from '../../adapters/common/secured-cluster.ts';
import { withBroker } from '../support/client-brokers.ts';
import { conclude, expectSameTexts } from '../support/external-session.ts';
import { javaTool } from '../support/java-tool.ts';

const commands = [
  '--add --allow-principal User:ann --producer --idempotent --topic shop- --transactional-id shop- --resource-pattern-type prefixed',
  '--add --allow-principal User:bob --deny-principal User:eve --deny-host 192.0.2.1 --operation Read --topic shop-orders --group billing',
  '--list',
  '--list --topic shop-orders --resource-pattern-type match',
  '--remove --force --topic shop-orders --resource-pattern-type match',
  '--list',
];

/** The tool prints sets, in no order. */
const sorted = (text: string): string => text.split('\n').sort().join('\n').trim();

async function aclToolOn(server: string): Promise<ReadonlyMap<string, string>> {
  const texts = new Map<string, string>();
  for (const [at, command] of commands.entries())
    texts.set(`${at + 1}. ${command}`, sorted(await javaTool('AclCommand', server, command.split(' '))));
  const left = [...texts.values()].at(-1)!;
  if (!left.includes('name=billing') || left.includes('resourceType=TOPIC'))
    throw new Error(`kafka-acls should list the ACLs of the group and none of a topic, but prints:\n${left}`);
  return texts;
}

await conclude(() =>
  expectSameTexts('kafka-acls', (address) =>
    withBroker(address, ({ bootstrap }) => aclToolOn(bootstrap), undefined, authorizerSettings(false)),
  ),
);
