/**
 * `npm run bench -- security [--write]`: what TLS, a login and ACLs cost a broker, the reference beside
 * Apache Kafka 4.3.1.
 *
 * Shape   both brokers run at the same time and work in turns. For the cost of ACLs each runs a second time,
 *         without an authorizer.
 * Units   in each row.
 * Errors  exit code 64 for invalid flags, 69 for a missing tool. A missing record or a refused login ends the
 *         benchmark.
 */
import { rmSync } from 'node:fs';
import { SecuredSockets, saslSettings } from '../adapters/common/secured-cluster.ts';
import { RawClient } from '../conformance/wire/raw-client.ts';
import { flagsOf, refuse, toggle } from '../tools/flags.ts';
import { type BenchBroker, startApache, startReference } from './lib/brokers.ts';
import { buildClients, type Clients } from './lib/clients.ts';
import { choice, conclude } from './lib/ending.ts';
import { publish } from './lib/page.ts';
import { comparison, type Measured } from './lib/rows.ts';
import { aclTopic, addAcls, produceCpuUs } from './security/acls.ts';
import { addScramUser, loginCpuUs, loginKinds } from './security/logins.ts';
import { type TlsCost, tlsCost } from './security/tls.ts';

const help = `npm run bench -- security [--write]
Broker CPU for records over TLS, for logins, and for a Produce among 10,000 ACLs: the reference beside Apache Kafka 4.3.1.
  --only    some of tls, logins, acls; scram is one of the logins
  --tiny    a hundredth of the work, to try the benchmark
  --write   renews its section of docs/generated/bench.md; with --only, the rows that were measured`;
const { values: flags } = flagsOf(help, {
  options: { only: { type: 'string' }, tiny: toggle, write: toggle },
});
if (flags.write && flags.tiny) refuse(help, '--write needs the full amount of work: leave out --tiny.');
const isChosen = choice(help, flags.only, ['tls', 'logins', 'scram', 'acls']);

const share = flags.tiny ? 0.01 : 1;
const records = 1_000_000 * share;
const logins = 1_000 * share;
const acls = 10_000 * share;
/** Short, so that the speed of the machine changes little between the two brokers of a product. */
const produceSeconds = 0.5 * share;

/** Apache Kafka, then the reference. */
type Pair<Value> = readonly [Value, Value];

/** The results of each broker in the rounds after the first `warm` ones. */
async function inTurns<Result>(
  title: string,
  brokers: readonly BenchBroker[],
  { warm, rounds }: { readonly warm: number; readonly rounds: number },
  measure: (broker: BenchBroker, round: number) => Promise<Result>,
): Promise<Result[][]> {
  const results = brokers.map((): Result[] => []);
  for (let round = flags.tiny ? warm : 0; round < warm + rounds; round++) {
    process.stderr.write(`${title}: round ${round + 1} of ${warm + rounds}\n`);
    for (const [at, broker] of brokers.entries()) results[at]!.push(await measure(broker, round));
  }
  return results.map((all) => all.slice(-rounds));
}

const row = (title: string, digits: number, [apache, reference]: readonly number[][]): Measured => ({
  title,
  digits,
  apache: apache!,
  reference: reference!,
});

async function tlsRows(clients: Clients, brokers: Pair<BenchBroker>): Promise<Measured[]> {
  const costs = await inTurns('TLS', brokers, { warm: 2, rounds: 7 }, (broker, round) =>
    tlsCost(clients, broker, `tls-${round}`, records),
  );
  const of = (work: keyof TlsCost): number[][] => costs.map((all) => all.map((cost) => cost[work]));
  return [
    row('produce a million 100-byte records over TLS with librdkafka: broker CPU-seconds', 2, of('produce')),
    row('consume them over TLS: broker CPU-seconds', 2, of('consume')),
  ];
}

async function loginRows(ca: string, brokers: Pair<BenchBroker>): Promise<Measured[]> {
  for (const broker of brokers) await addScramUser(broker);
  const rows: Measured[] = [];
  for (const kind of isChosen('logins') ? loginKinds : (['SCRAM-SHA-256'] as const)) {
    const costs = await inTurns(kind, brokers, { warm: 2, rounds: 3 }, (broker) =>
      loginCpuUs(broker, kind, ca, logins),
    );
    rows.push(row(`connection and login with ${kind}: broker CPU µs`, 0, costs));
  }
  return rows;
}

async function aclRows(
  clients: Clients,
  secured: Pair<BenchBroker>,
  open: Pair<BenchBroker>,
): Promise<Measured[]> {
  for (const broker of [...open, ...secured]) {
    const client = await RawClient.connect(broker.bootstrap);
    await client.createTopic(aclTopic);
    client.close();
  }
  for (const broker of secured) await addAcls(broker, acls);
  const costs = await inTurns('ACLs', [...open, ...secured], { warm: 14, rounds: 25 }, (broker) =>
    produceCpuUs(clients, broker, produceSeconds),
  );
  const [without, among] = [costs.slice(0, 2), costs.slice(2)];
  const percent = among.map((all, at) => all.map((cpuUs, round) => (100 * cpuUs) / without[at]![round]!));
  return [
    row('Produce of one record without an authorizer: broker CPU µs', 1, without),
    row(`… with ${acls.toLocaleString('en')} ACLs`, 1, among),
    row('… with the ACLs, in % of the time without an authorizer', 0, percent),
  ];
}

const introduction = `Each product runs as one broker. The reference aims to use no more CPU time than Apache Kafka for TLS and logins, and at most
5 % more per Produce with ACLs than without. Connections use TLS 1.3 with a P-256 certificate; each login has a new connection and a full handshake. Half of the ACLs are prefixed, and the
producer is not a super user. Both brokers warm up, and then run alternating rounds. The table shows medians and ranges.`;

await conclude(async () => {
  const clients = buildClients();
  const started: BenchBroker[] = [];
  const startPair = async (settings: Readonly<Record<string, string>>): Promise<Pair<BenchBroker>> => {
    started.push(await startApache(settings));
    started.push(await startReference(undefined, settings));
    return [started.at(-2)!, started.at(-1)!];
  };
  try {
    const sockets = new SecuredSockets();
    const settings = await sockets.settings(clients.folder, false);
    const secured = await startPair({ ...settings, 'listener.name.ssl.ssl.client.auth': 'none' });
    const rows: Measured[] = [];
    // First, so that the two brokers of a product have had the same work.
    if (isChosen('acls')) {
      const open = await startPair(saslSettings('SASL_PLAINTEXT'));
      rows.push(...(await aclRows(clients, secured, open)));
      for (const broker of started.splice(-2)) await broker.stop();
    }
    if (isChosen('logins') || isChosen('scram'))
      rows.unshift(...(await loginRows((await sockets.authority).cert, secured)));
    if (isChosen('tls'))
      rows.unshift(
        ...(await tlsRows({ ...clients, authority: settings['ssl.truststore.location']! }, secured)),
      );
    publish(
      'security',
      [
        {
          title: 'Security',
          text: `${introduction}\n\n${comparison(rows)}`,
          isPartial: flags.only !== undefined,
        },
      ],
      flags.write,
    );
  } finally {
    for (const broker of started) await broker.stop();
    rmSync(clients.folder, { recursive: true, force: true });
  }
});
