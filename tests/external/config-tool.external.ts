/**
 * `kafka-configs` manages quotas and SCRAM users on the reference and on Apache Kafka 4.3.1: each command
 * prints the same, and a user that it has made can log in until it is deleted.
 */
import { execFile } from 'node:child_process';
import { resolveToolchain } from '../../adapters/apache-kafka/toolchain.ts';
import type { Partner } from '../../cli/exchange/partner.ts';
import { asList } from '../../conformance/driver/client/destinations.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';
import { conclude, expectSameTexts } from '../support/external-session.ts';
import { loggedIn, withSecuredPartner } from '../support/secured-partner.ts';

const ann = '--entity-type users --entity-name ann';
const app = '--entity-type clients --entity-name app';
const address = '--entity-type ips --entity-name 192.0.2.1';
const login = { name: 'SCRAM-SHA-512', user: 'ann', password: 'secret' } as const;

/**
 * Each command with a text that it must print; `true` and `false` say whether ann can log in at that point.
 */
const script: readonly (readonly [command: string, printed: string] | boolean)[] = [
  [`--alter ${ann} --add-config producer_byte_rate=1024,request_percentage=12.5`, 'Completed'],
  [`--alter ${ann} ${app} --add-config consumer_byte_rate=2048`, 'Completed'],
  ['--alter --entity-type clients --entity-default --add-config controller_mutation_rate=5', 'Completed'],
  [`--alter ${address} --add-config connection_creation_rate=7`, 'Completed'],
  [`--alter ${app} --add-config producer_byte_rate=0.5`, 'InvalidRequestException'],
  [`--alter ${ann} --add-config SCRAM-SHA-512=[iterations=8192,password=secret]`, 'Completed'],
  true,
  ['--describe --entity-type users', 'iterations=8192'],
  ['--describe --entity-type users --entity-type clients', 'consumer_byte_rate=2048'],
  ['--describe --entity-type clients', 'controller_mutation_rate=5'],
  ['--describe --entity-type ips', 'connection_creation_rate=7'],
  [`--alter ${ann} --delete-config producer_byte_rate`, 'Completed'],
  [`--alter ${ann} --delete-config SCRAM-SHA-512`, 'Completed'],
  false,
  [`--describe ${ann}`, 'request_percentage=12.5'],
];

/**
 * The sorted lines that the tool prints, and the class of the exception with which it fails. It is in the
 * jars of the broker.
 */
function kafkaConfigs(server: string, command: string): Promise<string> {
  const { java, classPath } = resolveToolchain(
    newestRelease,
    (line) => void process.stderr.write(`${line}\n`),
  );
  const machine = ['-Xmx64m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1', '-cp', classPath];
  const args = [...machine, 'kafka.admin.ConfigCommand', '--bootstrap-server', server, ...command.split(' ')];
  return new Promise((resolve) => {
    execFile(java, args, (failure, stdout, stderr) => {
      const exception = /org\.apache\.kafka\.common\.errors\.\w+/.exec(stdout + stderr)?.[0];
      resolve(failure ? `fails: ${exception ?? stderr}` : stdout.trim().split('\n').sort().join('\n'));
    });
  });
}

async function expectLogin(partner: Partner, isAccepted: boolean): Promise<void> {
  const tryLogin = async (): Promise<boolean> => (await loggedIn(partner, login)) !== undefined;
  if ((await partner.client.eventually(tryLogin, (found) => found === isAccepted)) !== isAccepted)
    throw new Error(`${partner.name} ${isAccepted ? 'refuses a new' : 'accepts a deleted'} user`);
}

async function textsOn(partner: Partner): Promise<ReadonlyMap<string, string>> {
  const [broker] = asList((await partner.client.request('Metadata', 9, { topics: [] })).brokers);
  const texts = new Map<string, string>();
  for (const step of script) {
    if (typeof step === 'boolean') {
      await expectLogin(partner, step);
      continue;
    }
    const [command, printed] = step;
    const text = await kafkaConfigs(`${broker!.host}:${broker!.port}`, command);
    if (!text.includes(printed))
      throw new Error(`${command}: ${partner.name} prints no ${printed}, but:\n${text}`);
    texts.set(command, text);
  }
  return texts;
}

await conclude(() => expectSameTexts('kafka-configs', (product) => withSecuredPartner(product, {}, textsOn)));
