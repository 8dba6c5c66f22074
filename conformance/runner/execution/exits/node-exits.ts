/**
 * A node may crash without any test noticing, because no test has a connection to it. So the adapter reports
 * every exit, and this file keeps those of one cluster until a test has reported them.
 *
 * An exit ends the tests that are running. If there are none, the last attempt on the cluster gets it
 * (results/later-exits.ts).
 */
import type { Ending } from '../../../driver/endings.ts';
import type { NodeExit } from '../../../driver/subject/subject.ts';
import type { ClusterWatch } from '../../../judging/acknowledged/state/cluster-watch.ts';

/** Returns the ending of a case for an exit. `when` is added to its message. */
export const endingOfExit = ({ node, how }: NodeExit, when = ''): Ending => ({
  kind: 'gone',
  how: 'crash',
  node,
  exit: how,
  message: `node ${node} has ended by itself${when}: ${how}`,
});

/** Gets the exit that no case has reported, or `undefined`, when the use of a cluster ends. */
type OnClusterEnd = (exit: NodeExit | undefined) => void;

export class NodeExits {
  readonly #watch: ClusterWatch;
  readonly #onEnd: OnClusterEnd | undefined;
  #exits: NodeExit[] = [];
  #isRefusalJudged = false;
  #isReported = false;

  constructor(watch: ClusterWatch, onEnd?: OnClusterEnd) {
    this.#watch = watch;
    this.#onEnd = onEnd;
  }

  /** Notes that a result has a crash of this cluster. Further exits need no report of their own. */
  noteReported(): void {
    this.#isReported = true;
  }

  /** Returns the ending for a running case. A failed start is left out, because the case may expect it. */
  whileCaseRuns(): Ending | undefined {
    const exit = this.#unexpected().find(({ isAtStart }) => !isAtStart);
    return exit && endingOfExit(exit);
  }

  /**
   * Returns the ending for a case whose last step is done. A start that a node has refused until now is left
   * out, because the case has judged it.
   */
  afterSteps(): Ending | undefined {
    this.#noteRefusals();
    return this.afterFinalRead();
  }

  /** Returns the ending for a case whose data has been read back, which may have started nodes. */
  afterFinalRead(): Ending | undefined {
    const [exit] = this.#unexpected();
    return exit && endingOfExit(exit);
  }

  /**
   * Waits for exits that the adapter has not noticed yet, passes on the first unreported one, and
   * forgets the cluster. A start that has failed since the last case is reported by the restart with the
   * kept data.
   */
  async endCluster(): Promise<void> {
    await this.#watch.subject.exits?.settle();
    this.#noteRefusals();
    const [exit] = this.#unexpected();
    this.#onEnd?.(this.#isReported ? undefined : exit);

    this.#exits = [];
    this.#isRefusalJudged = false;
    this.#isReported = false;
  }

  #noteRefusals(): void {
    this.#isRefusalJudged ||= this.#watch.calls.some(({ error }) => error === 'START_REFUSED');
  }

  /**
   * Takes the new exits, whose cause exit-causes.ts has not seen, and returns all unjudged ones, oldest
   * first.
   */
  #unexpected(): NodeExit[] {
    this.#exits.push(...(this.#watch.subject.exits?.take() ?? []));
    return this.#exits.filter(({ isAtStart }) => !isAtStart || !this.#isRefusalJudged);
  }
}
