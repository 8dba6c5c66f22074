/**
 * The order in which a run performs the tests of `situations/*`. Filling the topics takes long, so the tests
 * run in sequences that share a cluster and its topics. A test in such a sequence is a *step*, and asks only
 * the *questions* (the requests with checks of `question-table.ts`) that are likely to find a bug after its
 * fault. The *victim* is the broker that the fault hits.
 *
 * A sequence runs on the cluster of its first step, and any of its steps may be left out. Steps in which a
 * node loses data come last, because the runner requires less of acknowledged data after them.
 */

/** The properties in which the steps of `--quick` differ from each other. */
export interface Coverage {
  readonly fault: 'kill' | 'stop' | 'pause' | 'cut' | 'wipe' | 'power';
  /**
   * Whether the victim is the active controller. It must also lead a partition, so this is only a preference.
   * It also applies when the test runs alone.
   */
  readonly isController: boolean;
  /**
   * When the victim returns. With `after its session` it returns once the others have taken over and got one
   * batch. With `after the recovery` they first get all the clients' work and questions.
   */
  readonly returns: 'at once' | 'after its session' | 'after the recovery';
}

export interface SituationStep extends Partial<Coverage> {
  readonly caseId: string;
  readonly situation: string;
  /** The questions that it asks besides `questionsOfEveryStep`. */
  readonly questions: readonly string[] | 'all';
}

/** The lookups, and the questions that take only a few requests. */
export const questionsOfEveryStep: readonly string[] = [
  ...['single-batches', 'times'],
  ...['metadata', 'latest-offsets', 'followers', 'writes', 'below-minimum', 'groups', 'elections'],
];

/** The other questions, by what they need to find a bug. */
const ofEpochs = ['epochs', 'fencing'];
const ofProducers = ['read-committed', 'producers', 'producer-ids', 'timed-out-writes'];
const ofFormerLeaders = ['non-leaders', 'old-connections', 'waiting-requests', 'sessions'];
const ofMissedChanges = ['topic-changes', 'size-limit'];
const ofCleanup = ['ends', 'cleaning'];

/** Builds a step from its test, written as `CASE/SITUATION`. */
function step(test: string, questions: SituationStep['questions'], coverage?: Coverage): SituationStep {
  const [name, situation] = test.split('/') as [string, string];
  return { caseId: `situations/${name}`, situation, questions, ...coverage };
}

const ofController = (fault: Coverage['fault'], returns: Coverage['returns']): Coverage => ({
  fault,
  isController: true,
  returns,
});

const ofOtherNode = (fault: Coverage['fault'], returns: Coverage['returns']): Coverage => ({
  fault,
  isController: false,
  returns,
});

/**
 * The steps of `--quick`. Each fault hits the controller and another node, and each of these returns at each
 * of the three times. Only the wipe occurs once, because its victim is replaced before it loses its disk.
 */
export const firstSteps: readonly SituationStep[] = [
  step('links/isolated', 'all', ofController('cut', 'after the recovery')),
  step('stop/stopped', [...ofMissedChanges, ...ofProducers], ofOtherNode('stop', 'after the recovery')),
  step('pause/truncated', [...ofEpochs, ...ofCleanup], ofOtherNode('pause', 'after the recovery')),
  step('admin/moved-leader', [...ofEpochs, ...ofFormerLeaders]),
  step('kill/killed', [...ofMissedChanges, ...ofProducers], ofOtherNode('kill', 'after the recovery')),
  step('stop/restarted-cleanly', ofCleanup, ofController('stop', 'at once')),
  step('pause/interrupted-catch-up', ['topic-changes'], ofController('pause', 'after the recovery')),
  step('links/cut-link', [], ofOtherNode('cut', 'at once')),
  step('kill/killed-with-controller', ['producer-ids'], ofController('kill', 'after its session')),
  step('wipe/wiped', ofProducers, ofOtherNode('wipe', 'after its session')),
  step('power/lost-power', [], ofOtherNode('power', 'after the recovery')),
  step('power/lost-power-briefly', ofEpochs, ofController('power', 'at once')),
];

/** All tests of `situations/*`, each once. */
export const stepSequences: readonly (readonly SituationStep[])[] = [
  firstSteps,
  [
    step('pause/truncated-at-start', 'all'),
    step('pause/controller-away', [...ofProducers, ...ofFormerLeaders]),
    step('kill/restarted', [...ofProducers, ...ofCleanup]),
    step('pause/paused', [...ofFormerLeaders, ...ofMissedChanges]),
    step('links/slow-link', ofFormerLeaders),
    step('pause/late-metadata', [...ofEpochs, ...ofFormerLeaders]),
    step('admin/added-replica', [...ofEpochs, ...ofProducers, ...ofCleanup]),
  ],
  [
    step('kill/all-killed', 'all'),
    step('pause/follower-ahead', [...ofEpochs, ...ofMissedChanges]),
    step('pause/stalled-follower', ofProducers),
    step('stop/all-stopped', [...ofProducers, ...ofCleanup]),
    step('pause/stale-last-replica', ofEpochs),
    step('wipe/wiped-last-replica', [...ofEpochs, ...ofCleanup, ...ofMissedChanges]),
  ],
  [
    step('pairs/truncated+restarted', 'all'),
    step('pairs/truncated+moved-leader', ofEpochs),
    step('pairs/stalled-follower+moved-leader', ofFormerLeaders),
    step('pairs/paused+restarted-cleanly', [...ofCleanup, ...ofMissedChanges]),
    step('pairs/restarted+controller-away', ofProducers),
  ],
  [
    step('late/late-after-restart', [...ofEpochs, ...ofProducers]),
    step('late/late-move-response', ofCleanup),
    step('late/late-move-request', ofCleanup),
  ],
  [
    step('controllers/new-controller', [...ofMissedChanges, ...ofProducers]),
    step('controllers/paused+new-controller', [...ofMissedChanges, ...ofFormerLeaders]),
  ],
];

/** Returns the step of a situation or pair. The pairs that `ktck fuzz` draws have none. */
export const stepOf = (situation: unknown): SituationStep | undefined =>
  stepSequences.flat().find((each) => each.situation === situation);
