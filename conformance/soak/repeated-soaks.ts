/**
 * Several soaks on one cluster, each with a topic of its own, and an examination of all directories at the
 * end.
 *
 * Shape   leader moves and kills are spread over the soaks; the seed chooses more faults. Soak N has the seed
 *         of the first plus N − 1. The first soak with a problem is the last one.
 */
import { CaseEnded } from '../driver/endings.ts';
import { makeCluster } from '../driver/subject/node-control.ts';
import type { Subject } from '../driver/subject/operations.ts';
import { soakCluster } from './soak.ts';
import type { SoakResult } from './soak-types.ts';
import { type StartOptions, startForSoak } from './start-cluster.ts';
import { type Examination, examineStopped } from './stopped-cluster.ts';

export interface RepeatedSoaksOptions extends StartOptions {
  readonly rounds: number;
  /** The least number of acknowledged records in all soaks. */
  readonly records: number;
  /** The numbers in all soaks. */
  readonly moves: number;
  readonly kills: number;
  readonly seed: number;
  /** See `LoadOptions`. Each soak has the next entry, and after the last one the first again. */
  readonly controllers: readonly (readonly number[])[];
}

export interface RepeatedSoaksResult {
  readonly rounds: number;
  readonly acknowledged: number;
  readonly moves: number;
  readonly kills: number;
  readonly killedControllers: number;
  readonly createdTopics: number;
  /** Absent if a soak failed. */
  readonly examination?: Examination;
  readonly problems: readonly string[];
  /** Why there is no verdict, if there is none. */
  readonly undecided?: string | undefined;
}

export async function repeatSoak(
  subject: Subject,
  options: RepeatedSoaksOptions,
): Promise<RepeatedSoaksResult> {
  const { rounds, records, moves, kills, seed, controllers, progress } = options;
  const shareOf = (total: number, soak: number): number =>
    Math.floor((soak * total) / rounds) - Math.floor(((soak - 1) * total) / rounds);
  const session = await startForSoak(subject, options);
  const results = new Map<string, SoakResult>();
  for (let soak = 1; soak <= rounds; soak++) {
    const topic = `round-${soak}`;
    const result = await soakCluster(session, {
      topic,
      seed: seed + soak - 1,
      hasOnlyRecords: true,
      controllers: controllers[(soak - 1) % controllers.length]!,
      moves: shareOf(moves, soak),
      kills: shareOf(kills, soak),
      killsBefore: Math.floor(((soak - 1) * kills) / rounds),
      records: Math.ceil(records / rounds),
      progress: (line) => progress(`${topic}  ${line}`),
    });
    results.set(topic, result);
    if (result.problems.length > 0 || result.undecided !== undefined)
      return { ...sumOf([...results.values()]), problems: result.problems, undecided: result.undecided };
  }
  const sum = sumOf([...results.values()]);
  progress('Stopping all nodes and checking their directories …');
  const acknowledged = new Map([...results].map(([topic, { acknowledgedIn }]) => [topic, acknowledgedIn]));
  try {
    const examination = await examineStopped(
      makeCluster(session, () => undefined),
      acknowledged,
    );
    return { ...sum, examination, problems: examination.problems };
  } catch (error) {
    if (!(error instanceof CaseEnded)) throw error;
    return { ...sum, problems: [], undecided: error.message };
  }
}

function sumOf(
  results: readonly SoakResult[],
): Omit<RepeatedSoaksResult, 'examination' | 'problems' | 'undecided'> {
  const sum = (value: (result: SoakResult) => number): number =>
    results.reduce((total, result) => total + value(result), 0);
  return {
    rounds: results.length,
    acknowledged: sum(({ acknowledged }) => acknowledged),
    moves: sum(({ counts }) => counts.moves),
    kills: sum(({ counts }) => counts.kills),
    killedControllers: sum(({ counts }) => counts.killedControllers),
    createdTopics: sum(({ createdTopics }) => createdTopics),
  };
}
