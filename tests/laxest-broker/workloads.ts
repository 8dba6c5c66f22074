/**
 * What each real client does on a broker.
 *
 * Shape   a program gets the address of the broker, and a name for its own topics and groups. For each call
 *         it prints a line with the name of the call and its whole result as JSON, or `{"failure": TEXT}`.
 *         prepared-state.ts says what it finds. The applications of `cli/real-clients` check their results
 *         themselves.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Command, commandOf } from '../../cli/real-clients/libraries.ts';
import { RunningProgram } from '../../cli/real-clients/running-program.ts';
import { KafkaClient } from '../../conformance/driver/client/kafka-client.ts';
import { Transcript } from '../../conformance/driver/client/transcript.ts';
import { Permits } from '../../conformance/driver/permits.ts';
import { perform } from '../../conformance/driver/subject/perform.ts';
import type { Session } from '../../conformance/driver/subject/session.ts';
import { knownClients } from '../../conformance/testkit/emulated-clients/clients.ts';
import { tryAt } from '../real-clients/features/real-clients.ts';
import type { Freedom } from './freedom.ts';
import { withBrokers } from './open.ts';
import { preparedConfig, prepareState } from './prepared-state.ts';
import { inGo, inJava, inJavaScript, inPython } from './programs.ts';

/** Clients retry many errors for minutes. */
const limitMs = 90_000;
const atOnce = 4;

export interface Workload {
  readonly client: string;
  readonly name: string;
  /** Downloads and compiles its program, unless that is cached. */
  install(): void;
  /** Returns the lines of its results. */
  run(session: Session, client: KafkaClient): Promise<readonly string[]>;
}

const serverOf = ({ nodes }: Session): string => `${nodes[0]!.host}:${nodes[0]!.port}`;
const line = (call: string, failure: string | undefined): string =>
  `${call} ${JSON.stringify(failure === undefined ? 'works' : { failure })}`;

const program = (client: string, commandFor: (client: string) => Command, name = 'calls'): Workload => ({
  client,
  name,
  install: () => void commandFor(client),
  async run(session, runner) {
    const command = commandFor(client);
    // The programs in Java leave their files in this directory.
    const directory = mkdtempSync(join(tmpdir(), 'ktck-'));
    const environment = ['env', `JDK_JAVA_OPTIONS=-Djava.io.tmpdir=${directory}`];
    const running = new RunningProgram([...environment, ...command, serverOf(session), `own-${client}`]);
    const ending = await runner.within(limitMs, async () => running.ending, Boolean, { intervalMs: 100 });
    running.kill();
    rmSync(directory, { recursive: true, force: true, maxRetries: 3 });
    const failure = `the program ${ending ? 'fails' : 'does not end'}: ${running.error}`;
    return [...running.lines, line('exit', ending?.isSuccess ? undefined : failure)];
  },
});

/** `produce` is left out, because the limitation that forwards requests cannot forward those with acks=0. */
const features = ['compression', 'idempotence', 'groups', 'transactions'] as const;

const applications: readonly Workload[] = knownClients
  .filter(({ isTool }) => !isTool)
  .flatMap((facts) =>
    features
      .filter((feature) => !facts.without?.includes(feature))
      .map((feature) => ({
        client: facts.key,
        name: feature,
        install: () => void commandOf(facts.key),
        run: async (session: Session) => [
          line(feature, await tryAt(session, facts, feature, serverOf(session))),
        ],
      })),
  );

export const workloads: readonly Workload[] = [
  program('java', () => inJava('kafka', 'Calls')),
  program('java', () => inJava('kafka', 'Lists'), 'lists'),
  ...['librdkafka', 'kafka-python', 'aiokafka'].map((client) => program(client, inPython)),
  ...['franz-go', 'sarama', 'kafka-go'].map((client) => program(client, inGo)),
  ...['kafkajs', 'platformatic'].map((client) => program(client, inJavaScript)),
  ...applications,
  program('streams', () => inJava('kafka', 'WordCount'), 'job'),
  program('connect', () => inJava('kafka', 'FileCopy'), 'job'),
  program('flink', () => inJava('flink', 'ExactlyOnce'), 'job'),
];

export interface Layout {
  readonly brokers: number;
  /** The last broker is killed before the workloads begin. */
  readonly losesBroker?: true;
}

/** Kills the last broker, and waits until no partition has it in its ISR beside another broker. */
async function loseBroker({ subject, nodes }: Session, client: KafkaClient): Promise<void> {
  const node = nodes.at(-1)!.id;
  await perform(subject, 'node.stop', { node, how: 'kill' });
  const connection = await client.connect(nodes[0]!.id);
  await client.within(
    limitMs,
    async () => (await connection.call('Metadata', 4, { topics: null })).topics,
    (topics) =>
      topics
        .flatMap(({ partitions }) => partitions)
        .every(({ isrNodes }) => isrNodes.length === 1 || !isrNodes.includes(node)),
  );
}

/** Runs the workloads on a new cluster with these freedoms, and returns the lines of each. */
export async function runWorkloads(
  chosen: readonly Workload[],
  freedoms: readonly Freedom[],
  { brokers, losesBroker }: Layout,
): Promise<(readonly string[])[]> {
  // An installation blocks this process, which forwards the requests of the programs that already run.
  for (const workload of chosen) workload.install();
  return await withBrokers(freedoms, { brokers, config: preparedConfig }, async (session) => {
    const client = new KafkaClient({ ...session, writesText: true }, new Transcript());
    try {
      await prepareState(client);
      if (losesBroker) await loseBroker(session, client);
      const permits = new Permits(atOnce);
      return await Promise.all(chosen.map((workload) => permits.use(() => workload.run(session, client))));
    } finally {
      await client.dispose();
    }
  });
}
