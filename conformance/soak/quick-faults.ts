/**
 * The first part of a soak: sequences of the rounds of `properties/fault-rounds`, each on new topics of the
 * same cluster.
 */
import { chanceOf } from '../driver/chance.ts';
import { CaseEnded } from '../driver/endings.ts';
import { Rounds } from '../faults/rounds/rounds.ts';
import { drawSequence } from '../faults/rounds/sequence.ts';
import type { Judge } from '../faults/workload/judge.ts';
import { Stalled } from './enduring-client.ts';
import type { LoadOptions } from './soak-types.ts';

const shareOfBudget = 0.8;

interface Surroundings {
  readonly hasFailover: boolean;
  readonly findings: () => number;
  readonly tell: (line: string) => void;
}

export class QuickFaults {
  played = 0;
  readonly #options: LoadOptions;
  readonly #endMs: number;

  constructor(options: LoadOptions) {
    this.#options = options;
    this.#endMs = performance.now() + shareOfBudget * (options.budgetMs ?? Infinity);
  }

  get isDue(): boolean {
    return this.played < (this.#options.rounds ?? 0) && performance.now() < this.#endMs;
  }

  async playSequence(judge: Judge, { hasFailover, findings, tell }: Surroundings): Promise<void> {
    const first = this.played;
    const rounds = new Rounds(judge, findings);
    let happened = 'kill';
    rounds.onRound = (how, { out, restarted }) => {
      happened = `${how}, node ${out.join(' and ')}${restarted.length > 0 ? `; restarted ${restarted.join(', ')}` : ''}`;
    };
    try {
      await rounds.begin(hasFailover);
      for (const round of drawSequence(judge, hasFailover, chanceOf(this.#options.seed, `rounds ${first}`))) {
        if ('fault' in round) await rounds.playAtBoundary(round);
        else if ('situation' in round) await rounds.playSituation(round);
        else await (hasFailover ? rounds.play(round) : rounds.restartAll(round));
        tell(`round ${++this.played}: ${happened}`);
        if (rounds.progress.hasWrongData || !this.isDue) break;
      }
      await rounds.end();
    } catch (error) {
      const isLate = error instanceof CaseEnded && 'awaited' in error.ending;
      throw isLate ? new Stalled(`the cluster did not recover: ${error.message}`) : error;
    } finally {
      await rounds.close();
    }
  }
}
