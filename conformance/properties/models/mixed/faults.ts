/**
 * The situations as steps of the mixed models. One that the subject does not offer becomes a kill, or is left
 * out.
 */
import { play, throwFirstEnding } from '../../../faults/play.ts';
import { questions } from '../../../faults/questions.ts';
import { Scene, type SceneOptions, type Situation } from '../../../faults/scene.ts';
import { situations } from '../../../faults/situations.ts';
import type { Workload } from '../../../faults/workload/workload.ts';
import { between, oneOf, type ValuesOf } from '../../scenarios/fields.ts';
import { delayField } from '../../scenarios/interruptions.ts';
import { type StepKind, type StepKinds, stepKind } from '../../scenarios/model.ts';
import { logField, skipStep } from './workload-steps.ts';

const preparation = {
  log: logField,
  /** The number of transactions that are opened before the fault. */
  open: oneOf(0, 2, 2, 1),
  delayMs: delayField,
};

/** Only the questions. */
export const noSituation: Situation = { needs: [], make: async () => undefined };

/** Plays a fault with its questions on the leader of a log, unless the options name another broker. */
export async function playAt(
  workload: Workload,
  situation: Situation,
  { log = 0, ...options }: Partial<SceneOptions & ValuesOf<typeof preparation>> = {},
): Promise<void> {
  const { leader } = await workload.logs[log]!.partition.untilLed();
  await play(
    new Scene(workload, {
      victim: leader,
      other: leader,
      open: 0,
      asksBefore: situation.needs.length > 0,
      ...options,
    }),
    questions,
    situation,
  );
  throwFirstEnding(workload);
}

/** Whether the subject offers all that this fault needs. */
const isOffered = ({ judge }: Workload, { needs }: Situation): boolean =>
  needs.every((need) => judge.offers(need) || (need === 'links' && judge.offers('isolate')));

/** Defines the step that plays this fault, if the subject offers it. */
const fault = (count: number, situation: Situation): StepKind<Workload> =>
  stepKind(count, preparation, async (workload: Workload, step) => {
    if (isOffered(workload, situation)) await playAt(workload, situation, step);
    else skipStep(workload, `the subject does not offer ${situation.needs.join(' and ')}`);
  });

/** `nothing`: the broker returns at once. */
const meanwhile = oneOf('nothing', 'writes', 'everything', 'everything');

/** Defines the step that loses a broker, with or without requests meanwhile. It falls back to a kill. */
const loss = (count: number, held: Situation, atOnce = held): StepKind<Workload> =>
  stepKind(count, { ...preparation, meanwhile }, async (workload: Workload, step) => {
    const wanted = step.meanwhile === 'nothing' ? atOnce : held;
    const situation = isOffered(workload, wanted) ? wanted : situations.killed;
    if (situation !== wanted)
      workload.judge.noteGap(
        'not-offered',
        `the faults that need ${wanted.needs.join(' and ')}, which became kills`,
        [],
      );
    await playAt(workload, situation, { ...step, isShort: step.meanwhile !== 'everything' });
  });

/** Defines the step that loses all brokers. */
const lossOfAll = (situation: Situation): StepKind<Workload> =>
  stepKind(1, { ...preparation, lagging: oneOf(false, true) }, async (workload: Workload, step) => {
    await playAt(workload, situation, { ...step, isShort: !step.lagging });
  });

export const clusterFaults: StepKinds<Workload> = {
  kill: loss(2, situations.killed, situations.restarted),
  stop: loss(1, situations.stopped, situations['restarted-cleanly']),
  pause: loss(1, situations.paused),
  wipe: loss(1, situations.wiped),
  'kill-with-controllers': fault(1, situations['killed-with-controller']),
  'stall-follower': stepKind(
    1,
    { ...preparation, follower: between(0, 1) },
    async (workload: Workload, step) => {
      const { leader, replicas } = await workload.logs[step.log]!.partition.untilLed();
      const victim = replicas.filter((node) => node !== leader)[step.follower];
      if (!workload.judge.offers('pause')) skipStep(workload, 'the subject does not offer pause');
      else if (victim === undefined) skipStep(workload, 'the partition has no such follower');
      else await playAt(workload, situations['stalled-follower'], { ...step, victim });
    },
  ),
  'strand-leader': fault(1, situations['truncated-at-start']),
  'isolate-leader': fault(1, situations.isolated),
  'kill-all': lossOfAll(situations['all-killed']),
  'stop-all': lossOfAll(situations['all-stopped']),
};

export const brokerFaults: StepKinds<Workload> = {
  kill: fault(3, situations.restarted),
  stop: fault(2, situations['restarted-cleanly']),
};
