/**
 * Runs cases of the guarantees on three processes of the reference that are connected only by the example
 * subject file. Each run has one mistake of replicated brokers, and must report the requirement that it
 * violates.
 *
 * Shape   Arguments are ids of mutants, or `acks-one`, and select some of the runs.
 * Errors  exit 1 if a mistake is not found.
 */

import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Report } from '../../conformance/judging/report.ts';
import { readMutants } from '../../conformance/mutants/source/catalogue.ts';
import { say } from '../support/external-session.ts';
import { mutantEnvironment } from '../support/mutant-processes.ts';

const root = join(import.meta.dirname, '../..');

interface Mistake {
  readonly id: string;
  readonly what: string;
  readonly requirement: string;
  readonly caseId: string;
  /** The arguments of `ktck run` that name the subject. */
  readonly subject: readonly string[];
  readonly environment?: Readonly<Record<string, string>>;
}

/** The nodes inherit NODE_OPTIONS, and so load the reference with the mutant's change. */
function mutant(id: string, what: string): Mistake {
  const { requirement, killedBy, file, from, to } = readMutants().find((each) => each.id === id)!;
  return {
    id,
    what,
    requirement,
    caseId: killedBy,
    subject: ['--subject', 'examples/cluster/ktck.subject.yaml'],
    environment: mutantEnvironment({ file, from, to }),
  };
}

const mistakes: readonly Mistake[] = [
  mutant('GUA-016-a', 'acknowledging before replication'),
  mutant('GUA-017-a', 'a replaced leader that acknowledges'),
  mutant('GUA-015-a', 'reading beyond the high watermark'),
  mutant('GUA-018-a', 'electing a stale replica'),
  mutant('GUA-020-a', 'losing producer state in a failover'),
  mutant('GUA-030-a', 'losing committed offsets in a failover'),
  mutant('GUA-027-a', 'two coordinators'),
  {
    id: 'acks-one',
    what: 'acks=-1 treated as acks=1',
    requirement: 'GUA-016',
    caseId: 'guarantees/lone-leader',
    subject: ['--adapter', fileURLToPath(import.meta.resolve('./cluster-mutants/acks-one.ts'))],
  },
];

const seed = String(Date.now() % 1_000_000);

function isFound({ id, what, requirement, caseId, subject, environment }: Mistake): boolean {
  const out = mkdtempSync(join(tmpdir(), 'ktck-cluster-mutant-'));
  const words = [
    'cli/ktck.ts',
    'run',
    ...subject,
    '--select',
    caseId,
    '--seed',
    seed,
    '--fail-fast',
    '--out',
    out,
  ];
  const ended = spawnSync(process.execPath, words, {
    cwd: root,
    env: { ...process.env, ...environment },
    encoding: 'utf8',
  });
  const path = join(out, 'report.json');
  const cases = existsSync(path) ? (JSON.parse(readFileSync(path, 'utf8')) as Report).cases : [];
  const checks = cases.filter(({ verdict }) => verdict === 'fail').flatMap((result) => result.checks);
  const violation = checks.find(({ req, verdict }) => req === requirement && verdict === 'fail');
  if (ended.status === 1 && violation !== undefined) {
    say(`${what}: ${requirement}, ${violation.message}`);
    rmSync(out, { recursive: true, force: true });
    return true;
  }
  say(
    `${ended.stdout}${ended.stderr}${what}: no violation of ${requirement} (exit ${ended.status}, seed ${seed})`,
  );
  say(`Repeat it: node tests/external/cluster-mutants.external.ts ${id}`);
  return false;
}

const asked = process.argv.slice(2);
const unknown = asked.filter((id) => !mistakes.some((mistake) => mistake.id === id));
if (unknown.length > 0)
  throw new Error(`${unknown.join(', ')} is none of ${mistakes.map(({ id }) => id).join(', ')}`);
const selected = mistakes.filter(({ id }) => asked.length === 0 || asked.includes(id));
const found = selected.filter(isFound);
say(`${found.length} of ${selected.length} mistakes are found through the subject file`);
process.exitCode = found.length === selected.length ? 0 : 1;
