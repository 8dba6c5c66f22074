/**
 * Apache Kafka under a seeded random workload: `ktck check` finds no errors and no warnings in what its nodes
 * leave on disk.
 *
 * Shape   Exit 0 sound, 1 something was found, or a kind of step or state did not occur.
 */
import { randomInt } from 'node:crypto';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { exitCodes } from '../../cli/exit.ts';
import { SubjectUnavailable } from '../../conformance/driver/subject/subject.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';
import { flagsOf, refuse, wholeNumber } from '../../tools/flags.ts';
import { endAll } from '../support/children.ts';
import { type CampaignResult, runCampaign } from './check-campaign/campaign.ts';
import { states } from './check-campaign/states.ts';
import { steps } from './check-campaign/workload.ts';

const releases = [newestRelease, '3.9.2'];
const leastRounds = 6;
const help = `Runs clusters of Apache Kafka under a random workload, stops or kills their nodes, and checks every directory with \`ktck check\`.

  node tests/external/check-campaign.external.ts                     ${releases.join(' and ')} side by side, about two minutes
  node tests/external/check-campaign.external.ts --release 4.3.1     one release
  node tests/external/check-campaign.external.ts --seed 7            repeats the steps and ends of a run
  node tests/external/check-campaign.external.ts --rounds 40         a longer run (default: ${leastRounds})

A directory with findings is kept, and its path is printed. The seed decides the steps, their contents and how nodes end,
but not how requests meet in time: a finding may need several runs to return.
`;

const { values: flags } = flagsOf(help, {
  options: { seed: { type: 'string' }, rounds: { type: 'string' }, release: { type: 'string' } },
});
const seed = flags.seed === undefined ? randomInt(1_000_000) : wholeNumber(help, 'seed', flags.seed, 0);
const rounds =
  flags.rounds === undefined ? leastRounds : wholeNumber(help, 'rounds', flags.rounds, leastRounds);
if (flags.release !== undefined && !releases.includes(flags.release))
  refuse(help, `--release takes ${releases.join(' or ')}, not '${flags.release}'.`);
const chosen = flags.release === undefined ? releases : [flags.release];
const repeat = `node tests/external/check-campaign.external.ts --seed ${seed} --rounds ${rounds}`;

const say = (line: string): void => void process.stdout.write(`${line}\n`);
const ends = ['clean end', 'kill end', 'marker end', 'lost time indexes'];

/**
 * Prints how often each step, end and state occurred; returns those that did not. One release alone does not
 * reach all of them.
 */
function tell(results: readonly (readonly [release: string, result: CampaignResult])[]): string[] {
  const kinds = { steps: Object.keys(steps), ends, states: Object.keys(states) };
  for (const [release, { counts }] of results) {
    for (const [kind, names] of Object.entries(kinds))
      say(`${release}, ${kind}: ${names.map((name) => `${name} ${counts.get(name) ?? 0}`).join(', ')}`);
  }
  if (results.length < releases.length) return [];
  return Object.values(kinds)
    .flat()
    .filter((name) => results.every(([, { counts }]) => !counts.has(name)))
    .map((name) => `"${name}" did not occur`);
}

async function session(folder: string): Promise<string[]> {
  const results = await Promise.all(
    chosen.map(async (release) => {
      const result = await runCampaign({
        release,
        seed,
        rounds,
        folder: join(folder, `run-${release}`),
        keepIn: join(folder, 'findings'),
        progress: say,
      });
      return [release, result] as const;
    }),
  );
  const missing = tell(results);
  const findings = results.flatMap(([, result]) => result.findings);
  for (const finding of findings) say(finding);
  for (const path of results.flatMap(([, result]) => result.kept)) say(`kept: ${path}`);
  const checked = results.reduce((sum, [, result]) => sum + result.checked, 0);
  process.stderr.write(
    findings.length + missing.length === 0
      ? `seed ${seed}: ${checked} directories checked, no findings\n`
      : `seed ${seed}: ${findings.length} findings in ${checked} directories${missing.map((one) => `; ${one}`).join('')}. Repeat: ${repeat}\n`,
  );
  return [...findings, ...missing];
}

// Nodes are killed when the process exits.
for (const name of ['SIGINT', 'SIGTERM'] as const)
  process.once(name, () => process.exit(exitCodes.interrupted));

const folder = mkdtempSync(join(tmpdir(), 'ktck-check-campaign-'));
say(`seed ${seed}`);
try {
  process.exitCode = (await session(folder)).length === 0 ? 0 : 1;
} catch (error) {
  process.stderr.write(`seed ${seed}: ${(error as Error).message}. Repeat: ${repeat}\n`);
  process.exitCode = error instanceof SubjectUnavailable ? exitCodes.unavailable : 1;
} finally {
  await endAll();
  if (readdirSync(folder).length === 0) rmSync(folder, { recursive: true });
}
