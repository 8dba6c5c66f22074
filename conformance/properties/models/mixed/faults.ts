/**
 * The faults of the mixed models, in which all kinds of clients work at once. Each step runs a *situation*:
 * it injects one fault at the leader of a partition (`log`), and then asks the *questions*, which compare the
 * brokers' responses with all that the clients were told. A fault that the subject does not offer becomes a
 * kill, or is left out.
 */

import { questions } from '../../../faults/question-table.ts';
import { runSituation, throwFirstEnding } from '../../../faults/run-situation.ts';
import { Situation, type SituationDefinition, type SituationOptions } from '../../../faults/situation.ts';
import { situations } from '../../../faults/situation-table.ts';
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

/** A situation without a fault, which only asks the questions. */
export const noSituation: SituationDefinition = { needs: [], inject: async () => undefined };

/** Runs a situation with its questions on the leader of a log, unless the options name another broker. */
export async function runAtLeader(
  workload: Workload,
  definition: SituationDefinition,
  { log = 0, ...options }: Partial<SituationOptions & ValuesOf<typeof preparation>> = {},
): Promise<void> {
  const { leader } = await workload.logs[log]!.partition.untilLed();
  await runSituation(
    new Situation(workload, {
      victim: leader,
      other: leader,
      open: 0,
      asksBefore: definition.needs.length > 0,
      ...options,
    }),
    questions,
    definition,
  );
  throwFirstEnding(workload);
}

/** Whether the subject offers all that this fault needs. */
const isOffered = ({ context }: Workload, { needs }: SituationDefinition): boolean =>
  needs.every((need) => context.offers(need) || (need === 'partition' && context.offers('isolate')));

/** Defines the step that injects this fault, if the subject offers it. */
const fault = (count: number, definition: SituationDefinition): StepKind<Workload> =>
  stepKind(count, preparation, async (workload: Workload, step) => {
    if (isOffered(workload, definition)) await runAtLeader(workload, definition, step);
    else skipStep(workload, `the subject does not offer ${definition.needs.join(' and ')}`);
  });

/** What clients do while the broker is away. With `nothing` it returns at once. */
const meanwhile = oneOf('nothing', 'writes', 'everything', 'everything');

/**
 * Defines the step that loses a broker. With `held` it stays away while clients work, and with `atOnce` it
 * returns at once. Either falls back to a kill.
 */
const loss = (count: number, held: SituationDefinition, atOnce = held): StepKind<Workload> =>
  stepKind(count, { ...preparation, meanwhile }, async (workload: Workload, step) => {
    const wanted = step.meanwhile === 'nothing' ? atOnce : held;
    const definition = isOffered(workload, wanted) ? wanted : situations.killed;
    if (definition !== wanted)
      workload.context.noteGap(
        'not-offered',
        `the faults that need ${wanted.needs.join(' and ')}, which became kills`,
        [],
      );
    await runAtLeader(workload, definition, { ...step, isShort: step.meanwhile !== 'everything' });
  });

/** Defines the step that loses all brokers. */
const lossOfAll = (definition: SituationDefinition): StepKind<Workload> =>
  stepKind(1, { ...preparation, lagging: oneOf(false, true) }, async (workload: Workload, step) => {
    await runAtLeader(workload, definition, { ...step, isShort: !step.lagging });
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
      if (!workload.context.offers('pause')) skipStep(workload, 'the subject does not offer pause');
      else if (victim === undefined) skipStep(workload, 'the partition has no such follower');
      else await runAtLeader(workload, situations['stalled-follower'], { ...step, victim });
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
