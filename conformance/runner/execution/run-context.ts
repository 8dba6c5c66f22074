/** The state that all attempts of one run share. */
import { digest } from '../../driver/chance.ts';
import { prefixOf } from '../../driver/subject/subject.ts';
import type { ClusterHost } from './cluster-host.ts';
import { AttemptsUnderWay } from './cut-off.ts';
import { LastRequests, RequestKinds } from './request-kinds.ts';
import { RunResults } from './results/run-results.ts';
import type { RunOptions } from './run-options.ts';
import type { RunStop } from './run-stop.ts';
import type { StepSequence } from './step-sequence.ts';

export class RunContext {
  readonly options: RunOptions;
  readonly results: RunResults;
  readonly stop: RunStop;
  readonly underWay = new AttemptsUnderWay();
  /** The prefix of all topic names of this run. */
  readonly prefix: string;
  /** Whether the rounds of faults are the only case of the run, so that they may use its whole budget. */
  readonly hasOnlyRounds: boolean;
  /** How often each test has run, by its name. */
  readonly attemptCounts = new Map<string, number>();
  readonly requestKinds = new RequestKinds();
  readonly lastRequests = new LastRequests();
  readonly stepSequences = new Map<ClusterHost, StepSequence>();
  /** The user's topics that no test has used yet. */
  readonly #existingTopics: string[];
  /** The last of the user's topics that each test has got, by the name of the test. */
  readonly #givenTopics = new Map<string, string>();

  constructor(options: RunOptions, hasOnlyRounds: boolean) {
    const { subject, seed, listener } = options;
    this.results = new RunResults(options);
    this.stop = this.results.stop;
    this.options = { ...options, listener: { ...listener, failing: this.results.announce } };
    this.hasOnlyRounds = hasOnlyRounds;
    this.#existingTopics = [...new Set(options.existingTopics)];

    // A running broker may have topics of an earlier run, so names contain time and process id. On a
    // simulated one only the seed counts.
    const salt = subject.clock === 'real' && !subject.virtualMs ? `${Date.now()}-${process.pid}` : '';
    this.prefix = `${prefixOf(subject.limits)}${digest(`${seed}${salt}`).slice(0, 8)}-`;
  }

  /** Takes one of the user's unused topics for a test. If none is left, a retry gets its own again. */
  takeExistingTopic(test: string): string | undefined {
    const topic = this.#existingTopics.shift() ?? this.#givenTopics.get(test);
    if (topic !== undefined) this.#givenTopics.set(test, topic);
    return topic;
  }
}
