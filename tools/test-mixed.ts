/**
 * `npm run test:mixed`: Apache Kafka and the reference are one cluster, in ZooKeeper mode and in KRaft mode,
 * while leaders move and nodes are killed.
 *
 * Shape   `--write` renews docs/generated/mixed-cluster.md by a whole run of a mode.
 * Errors  exit 1 if a record is lost, replicas differ or a directory is damaged, 2 if the cluster did not
 *         recover in time, 64 for invalid flags, 69 for a missing tool.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { exitCodes } from '../cli/exit.ts';
import { runOnly } from '../cli/run/soak-passes.ts';
import { whileInterruptible } from '../cli/run/stop-signal.ts';
import { SubjectUnavailable } from '../conformance/driver/subject/subject.ts';
import { flagsOf, refuse, toggle, wholeNumber } from './flags.ts';
import { type MixedCluster, type Mode, mixedClusters } from './mixed/clusters.ts';
import { MixedResult, mixedCase } from './mixed/mixed-case.ts';
import { renewed } from './mixed/results-page.ts';

const help = `Runs nodes of Apache Kafka and of the reference as one cluster. In each round a producer for each partition writes with acks=all.
Meanwhile leaders move, nodes are killed and paused, and links are cut. At the end every acknowledged record must be on every replica, all nodes
must have the same metadata log, and \`ktck check\` must find no fault in any directory. Needs JDK 17 and Maven.

The numbers are those of all rounds together, for each cluster.

  npm run test:mixed                                  10 rounds on each cluster, in both modes
  npm run test:mixed -- --rounds 2 --records 2000     a short run
  npm run test:mixed -- --moves 20 --kills 20         more leader moves and kills than 5 and 10
  npm run test:mixed -- --mode kraft                  only the clusters in KRaft mode; zk: in ZooKeeper mode
  npm run test:mixed -- --controller reference        only with controllers of the reference; apache: of Apache Kafka
  npm run test:mixed -- --controller two-reference    two controllers of the reference and one of Apache Kafka; two-apache: the reverse
  npm run test:mixed -- --protocol 2.6                inter.broker.protocol.version of all brokers in ZooKeeper mode
  npm run test:mixed -- --seed 7                      the faults of an earlier run
  npm run test:mixed -- --write                       also updates docs/generated/mixed-cluster.md
`;
const { values: asked } = flagsOf(help, {
  options: {
    rounds: { type: 'string', default: '10' },
    records: { type: 'string', default: '100000' },
    moves: { type: 'string', default: '5' },
    kills: { type: 'string', default: '10' },
    mode: { type: 'string' },
    controller: { type: 'string' },
    protocol: { type: 'string', default: '3.9' },
    seed: { type: 'string', default: String(Date.now() % 1_000_000) },
    write: toggle,
  },
});
const rounds = wholeNumber(help, 'rounds', asked.rounds);
const records = wholeNumber(help, 'records', asked.records);
const moves = wholeNumber(help, 'moves', asked.moves, 0);
const kills = wholeNumber(help, 'kills', asked.kills, 0);
const seed = wholeNumber(help, 'seed', asked.seed, 0);
const { mode, controller, protocol } = asked;
if (!/^\d\.\d+(-IV\d+)?$/.test(protocol))
  refuse(help, `--protocol takes a version like 2.6, not '${protocol}'.`);
const oneOf = (flag: string, value: string | undefined, known: readonly string[]): void => {
  if (value !== undefined && !known.includes(value))
    refuse(help, `--${flag} takes ${[...new Set(known)].join(' or ')}, not '${value}'.`);
};
oneOf(
  'mode',
  mode,
  mixedClusters.map((cluster) => cluster.mode),
);
const ofMode = mixedClusters.filter((cluster) => mode === undefined || cluster.mode === mode);
oneOf(
  'controller',
  controller,
  ofMode.map((cluster) => cluster.controller),
);
if (asked.write && controller !== undefined) refuse(help, '--write needs all controllers.');

/** Repeats this run. */
const commandOf = (one: Mode): string => {
  const numbers = { rounds, records, moves, kills, ...(one === 'zk' ? { protocol } : {}), seed };
  return Object.entries(numbers).reduce(
    (text, [name, value]) => `${text} --${name} ${value}`,
    `npm run test:mixed -- --mode ${one}`,
  );
};
const say = (line: string): void => void process.stderr.write(`${line}\n`);
const settingsOf: Readonly<Record<Mode, Readonly<Record<string, string>>>> = {
  zk: { 'inter.broker.protocol.version': protocol },
  kraft: {
    // Each run compares several snapshots with the log.
    'metadata.log.max.record.bytes.between.snapshots': '20000',
    // On a busy machine the defaults of 1 and 2 s end every election before its votes are counted.
    'controller.quorum.election.timeout.ms': '4000',
    'controller.quorum.fetch.timeout.ms': '8000',
    'controller.quorum.request.timeout.ms': '8000',
  },
};

/** What was done on a cluster, and the exit code that follows from its report and its directories. */
type Outcome = MixedResult & { readonly exitCode: number };

async function run(cluster: MixedCluster): Promise<Outcome> {
  const { mode, controller, release, subject } = cluster;
  say(`Controller: ${cluster.names[0]}. Seed: ${seed}`);
  let result = new MixedResult();
  const plan = { rounds, records, moves, kills, config: settingsOf[mode], tell: say };
  const definition = mixedCase(cluster, plan, (begun) => {
    result = begun;
  });
  const request = { ...subject, release, seed, out: `.ktck/mixed/${mode}-${controller}` };
  const judged = await whileInterruptible((signal) => runOnly({ ...request, signal }, [definition]));
  if (judged.exitCode === exitCodes.interrupted) process.exit(judged.exitCode);

  const { problems = [] } = result.examination ?? {};
  for (const problem of problems.slice(0, 20)) say(`  ${problem}`);
  const exitCode = problems.length > 0 ? 1 : judged.exitCode || (result.examination ? 0 : 2);
  if (judged.exitCode !== 0) say(`${judged.summary.exitReason}\nReport: ${judged.folder}`);
  if (exitCode !== 0) say(`Repeat it: ${commandOf(mode)} --controller ${controller}`);
  return { ...result, exitCode };
}

const isWhole = (results: ReadonlyMap<MixedCluster, Outcome>): boolean =>
  results.values().every(({ examination, exitCode }) => examination !== undefined && exitCode !== 2);

function write(one: Mode, results: ReadonlyMap<MixedCluster, Outcome>): void {
  const file = join(import.meta.dirname, '../docs/generated/mixed-cluster.md');
  writeFileSync(file, renewed(readFileSync(file, 'utf8'), one, results, commandOf(one)));
}

const results = new Map<MixedCluster, Outcome>();
try {
  for (const one of ['zk', 'kraft'] as const) {
    const chosen = ofMode.filter((cluster) => cluster.mode === one);
    const own = new Map<MixedCluster, Outcome>();
    for (const cluster of chosen)
      if (controller === undefined || cluster.controller === controller) own.set(cluster, await run(cluster));
    for (const [cluster, result] of own) results.set(cluster, result);
    if (asked.write && own.size > 0 && isWhole(own)) write(one, own);
  }
  const all = [...results.values()];
  const total = all.reduce((sum, { acknowledged }) => sum + acknowledged, 0);
  const failed = all.filter(({ exitCode }) => exitCode === 1).length;
  say(
    `${total.toLocaleString('en-US')} records acknowledged; ${failed} of ${all.length} clusters lost records or have other faults`,
  );
  process.exitCode = failed > 0 ? 1 : isWhole(results) ? 0 : 2;
} catch (error) {
  if (!(error instanceof SubjectUnavailable)) throw error;
  say(error.message);
  process.exitCode = exitCodes.unavailable;
}
