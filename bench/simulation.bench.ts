/**
 * `npm run bench -- simulation [--quick] [--write]`: the speed of the simulator and of the model, and what
 * replicated partitions cost a broker that has nothing to do.
 *
 * Shape   one process, one thread; each part first runs once without being counted. `--write` writes its
 *         sections of docs/generated/bench.md.
 * Units   CPU-seconds of this process.
 * Errors  exit code 64 for invalid flags.
 */

import { startSimulated } from '../reference/hosts/sim/start-simulated.ts';
import { type FaultKind, faultKinds } from '../reference/simulation/planned-fault.ts';
import { planRun } from '../reference/simulation/run-plan.ts';
import { simulate } from '../reference/simulation/simulation.ts';
import { ask } from '../reference/testing/sim-client.ts';
import { checkReplication, smallBounds } from '../spec/model-checker/replication/model.ts';
import { variants } from '../spec/model-checker/replication/variants.ts';
import { flagsOf, toggle } from '../tools/flags.ts';
import { choice, conclude } from './lib/ending.ts';
import { publish, type Section } from './lib/page.ts';
import { say, table } from './lib/report.ts';

const parts = ['simulator', 'model', 'idle'] as const;
const help = `npm run bench -- simulation [--quick] [--only PART] [--write]
The speed of the simulator and of the model, and the cost of idle partitions.
  --quick   a minute of virtual time, 1,000 partitions
  --only    one of ${parts.join(', ')}
  --write   renews its sections of docs/generated/bench.md`;
const { values: flags } = flagsOf(help, {
  options: { quick: toggle, write: toggle, only: { type: 'string' } },
});
const isWanted = choice(help, flags.only, parts);
const count = (value: number): string => Math.round(value).toLocaleString('en');

function cpuSecondsOf(work: () => void): number {
  const before = process.cpuUsage();
  work();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1e6;
}

/** A run of three brokers and one controller; returns its row. */
function simulated(title: string, kinds: readonly FaultKind[]): string[] {
  const virtualSeconds = flags.quick ? 60 : 600;
  const run = (seed: number, seconds: number): number => {
    const { events, violation } = simulate(planRun({ brokers: 3, seed, durationMs: seconds * 1_000, kinds }));
    if (violation !== undefined) throw new Error(`seed ${seed}: ${violation.message}`);
    return events;
  };
  run(1, 20);
  let events = 0;
  const seconds = cpuSecondsOf(() => {
    events = run(2, virtualSeconds);
  });
  say(`${title}: ${count(events / seconds)} events per CPU-second`);
  return [title, count(events / seconds), (virtualSeconds / seconds).toFixed(1)];
}

function simulatorText(): string {
  const rows = [
    simulated('clients, no faults', []),
    simulated('clients and all kinds of faults', faultKinds),
  ];
  return `\`ktck sim\` runs three brokers, one controller, clients and all checks. An event is one step of an actor or one network event; most requests
are several events. All messages are encoded and decoded, and all logs are written to simulated disks.

${table(['run', 'events per CPU-second', 'virtual seconds per CPU-second'], rows)}
`;
}

function modelText(): string {
  const search = (): number => checkReplication({ ...variants['kip-320'], bounds: smallBounds }).states;
  search();
  let states = 0;
  const seconds = cpuSecondsOf(() => {
    states = search();
  });
  return `\`ktck model kip-320\` searches all ${count(states)} states of the rules since KIP-320 in ${seconds.toFixed(2)} CPU-seconds. TLC needed 20.5 CPU-seconds for the same
states of the [TLA+ model](https://github.com/hachikuji/kafka-specification), with one worker.
`;
}

/** Three brokers that lead a third of the partitions each, and nobody else. */
function idleText(): string {
  const partitions = flags.quick ? 1_000 : 10_000;
  const idleSeconds = 60;
  const brokers = 3;
  const partitionsOfTopic = 500;
  const cluster = startSimulated({ brokers, controllers: 1 }, { seed: 1 });
  const idle = (): number => cpuSecondsOf(() => cluster.advance(idleSeconds * 1_000));
  idle();
  const without = idle();
  for (let topic = 0; topic < partitions / partitionsOfTopic; topic += 1) {
    const wanted = { name: `topic-${topic}`, numPartitions: partitionsOfTopic, replicationFactor: brokers };
    const answer = ask(cluster, 1, 'CreateTopics', 7, { topics: [wanted], timeoutMs: 60_000 }, 60_000);
    if (answer?.topics[0]?.errorCode !== 0)
      throw new Error(`CreateTopics answered ${answer?.topics[0]?.errorCode}`);
  }
  idle();
  const withThem = idle();
  const millisecondsOf = (seconds: number): string => ((seconds * 1_000) / brokers / idleSeconds).toFixed(2);
  return `Without clients, a broker still spends CPU time on heartbeats, follower fetches and checkpoints. Three brokers and their controller run in the
simulator, with three replicas per partition, so the figures exclude the kernel's work for sockets.

${table(
  ['partitions', 'CPU milliseconds per second and broker'],
  [
    ['0', millisecondsOf(without)],
    [count(partitions), millisecondsOf(withThem)],
  ],
)}
`;
}

await conclude(async () => {
  const sections: Section[] = [];
  if (isWanted('simulator')) sections.push({ title: 'Simulator', text: simulatorText() });
  if (isWanted('model')) sections.push({ title: 'Model', text: modelText() });
  if (isWanted('idle')) sections.push({ title: 'Idle partitions', text: idleText() });
  publish('simulation', sections, flags.write);
});
