/**
 * `npm run recordings`: records all scenarios on Apache Kafka and on the reference, and compares their
 * events. `--write` renews the committed recordings; `npm run update` then makes the page and the diagrams in
 * the chapters.
 *
 * Errors  exit 1 if a difference has no known reason, 69 if a subject cannot be started.
 */

import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { exitCodes } from '../cli/exit.ts';
import { withSubject } from '../cli/subjects/own-subject.ts';
import { SubjectUnavailable } from '../conformance/driver/subject/subject.ts';
import { currentCommit } from '../conformance/reports/traceability/measured-commit.ts';
import { canonical } from '../conformance/runner/canonical.ts';
import { differencesOf, type Recorded, reasonFor } from '../conformance/runner/node-traffic/compare.ts';
import { recordingsFolder, zkRecordingsFolder } from '../conformance/runner/node-traffic/page.ts';
import { record } from '../conformance/runner/node-traffic/record.ts';
import { scenarios } from '../conformance/runner/node-traffic/scenarios.ts';
import { type Step, stepsOf } from '../conformance/runner/node-traffic/steps.ts';
import { zkScenarios } from '../conformance/runner/node-traffic/zk-scenarios.ts';
import { jsonLines } from '../conformance/wire/json-lines.ts';
import { newestRelease } from '../spec/protocol/releases.ts';
import { flagsOf, toggle } from './flags.ts';

const help = `Records the requests between the nodes of a cluster, on Apache Kafka and on the reference, and compares them.

  npm run recordings                         all scenarios, on both
  npm run recordings -- --only killed        scenarios whose name contains killed
  npm run recordings -- --subject reference  only the reference, compared with the committed recording of Apache Kafka
  npm run recordings -- --mode zk            scenarios of ZooKeeper mode, on Apache Kafka 3.9.2 and the reference
  npm run recordings -- --write              also updates docs/generated/recordings
`;
const { values: asked } = flagsOf(help, {
  options: {
    only: { type: 'string', default: '' },
    subject: { type: 'string', default: '' },
    mode: { type: 'string', default: 'kraft' },
    write: toggle,
  },
});
const isZk = asked.mode === 'zk';
const all = isZk ? zkScenarios : scenarios;
const folder = join(import.meta.dirname, '..', isZk ? zkRecordingsFolder : recordingsFolder);
const subjects = {
  apache: isZk ? 'apache-kafka@3.9.2?mode=zk' : `apache-kafka@${newestRelease}`,
  reference: isZk ? 'reference-process?mode=zk' : 'reference-process',
} as const;
const say = (line: string): void => void process.stderr.write(`${line}\n`);

async function stepsOn(address: string, name: string): Promise<Step[]> {
  let steps: Step[] = [];
  await withSubject({ address, progress: say }, async (subject, release) => {
    steps = stepsOf(await record(subject, name, release));
  });
  return steps;
}

/** The scenario on both products; one that is not asked for keeps its committed steps. */
async function recorded(name: string): Promise<Recorded> {
  const path = join(folder, `${name}.json`);
  const before = existsSync(path) ? (JSON.parse(readFileSync(path, 'utf8')) as Recorded) : undefined;
  const on = async (product: keyof typeof subjects): Promise<readonly Step[]> =>
    subjects[product].includes(asked.subject)
      ? await stepsOn(subjects[product], name)
      : (before?.[product] ?? []);
  const { title } = all[name]!;
  return { title, commit: currentCommit(), apache: await on('apache'), reference: await on('reference') };
}

let unknown = 0;
let compared = 0;
try {
  for (const name of Object.keys(all).filter((one) => one.includes(asked.only))) {
    say(`${name} …`);
    const found = await recorded(name);
    compared += found.apache.reduce((sum, { events }) => sum + events.length, 0);
    for (const difference of differencesOf(found).filter((one) => reasonFor(one) === undefined)) {
      const { step, only, from, to, what } = difference;
      unknown++;
      say(`${name}, ${step}: only ${only}: ${from} → ${to}: ${what}`);
    }
    if (!asked.write) continue;
    mkdirSync(folder, { recursive: true });
    writeFileSync(join(folder, `${name}.json`), jsonLines(JSON.parse(canonical(found)), 4));
  }
  say(`${compared} events compared, ${unknown} differences without a known reason`);
  process.exitCode = unknown === 0 ? 0 : 1;
} catch (error) {
  if (!(error instanceof SubjectUnavailable)) throw error;
  say(error.message);
  process.exitCode = exitCodes.unavailable;
}
