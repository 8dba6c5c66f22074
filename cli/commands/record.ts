/**
 * `ktck record <subject> <scenario>`: shows the requests that the nodes of a cluster send to each other, for
 * example while a leader is killed.
 */

import { Argument, Command } from 'commander';
import { commandsAsTyped } from '../../conformance/driver/as-typed.ts';
import { record } from '../../conformance/runner/node-traffic/record.ts';
import { type Scenario, scenarios } from '../../conformance/runner/node-traffic/scenarios.ts';
import { diagramOf, stepsOf } from '../../conformance/runner/node-traffic/steps.ts';
import { transcriptText } from '../../conformance/runner/node-traffic/transcript-text.ts';
import { zkScenarios } from '../../conformance/runner/node-traffic/zk-scenarios.ts';
import { writeOutputFile } from '../io/output-file.ts';
import { withSubject } from '../subjects/own-subject.ts';

/** Lists scenarios with their titles for the help. */
const listed = (some: Readonly<Record<string, Scenario>>): string =>
  Object.entries(some)
    .map(([name, { title }]) => `  ${name.padEnd(24)}${title}`)
    .join('\n');
const names = new Set([...Object.keys(scenarios), ...Object.keys(zkScenarios)]);

const examples = `
Three brokers and a controller are started. Each request between them is one line, with its response and its time in milliseconds. With
--diagram there is one line for each event, without times, requests that find nothing new, and errors after which a broker retries.
In ZooKeeper mode changes of znodes and watches are recorded too.

Scenarios:
${listed(scenarios)}

Scenarios in ZooKeeper mode, where broker 3 is the controller at the start:
${listed(zkScenarios)}

Examples:
  ktck record apache-kafka@4.3.1 killed-leader
  ktck record apache-kafka@4.3.1 controlled-stop --out stop.txt
  ktck record reference-process lost-records --diagram
  ktck record 'apache-kafka@3.9.2?mode=zk' killed-controller --diagram`;

export function recordCommand(): Command {
  return new Command('record')
    .description('record the requests between the nodes of a cluster in a scenario')
    .argument('<subject>', 'cluster to start, for example apache-kafka@4.3.1')
    .addArgument(new Argument('<scenario>', 'scenario to record').choices([...names]))
    .option('--out <file>', 'file for the transcript (default: standard output)')
    .option('--diagram', 'a sequence diagram in text instead of all requests', false)
    .addHelpText('after', commandsAsTyped(examples))
    .action(recordAction);
}

interface RecordFlags {
  readonly out?: string;
  readonly diagram: boolean;
}

async function recordAction(address: string, name: string, { out, diagram }: RecordFlags): Promise<void> {
  const progress = (line: string): void => void process.stderr.write(`${line}\n`);
  await withSubject({ address, progress }, async (subject, release) => {
    const recording = await record(subject, name, release);
    const text = diagram ? `${diagramOf(stepsOf(recording))}\n` : transcriptText(recording);
    if (out === undefined) process.stdout.write(text);
    else writeOutputFile(out, text);
  });
}
