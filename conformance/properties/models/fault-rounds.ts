/**
 * The rounds of `situations/rounds` as models, so that they are saved, replayed and shrunk like other
 * scenarios.
 */
import { ofAcknowledgedData } from '../../../spec/requirements/ack.ts';
import type { RequirementId } from '../../../spec/requirements/index.ts';
import { thresholds } from '../../driver/thresholds.ts';
import { boundaryNames } from '../../situations/rounds/boundary-table.ts';
import { afterFailover, afterRestart } from '../../situations/rounds/requirements.ts';
import { type Round, roundValues, simplestRound } from '../../situations/rounds/round.ts';
import { Rounds } from '../../situations/rounds/rounds.ts';
import { boundaryChoices, boundaryRoles } from '../../situations/rounds/sequence.ts';
import { partitionApis } from '../../testkit/cluster/partition-requests.ts';
import { between, type Field, oneOf } from '../scenarios/fields.ts';
import { type Model, type StepKinds, stepKind } from '../scenarios/model.ts';

const fields = Object.fromEntries(
  Object.entries(roundValues).map(([name, values]) => [name, oneOf<unknown>(...values)]),
) as { readonly [Name in keyof Round]: Field<Round[Name]> };

const ofFailover = ['GUA-011', 'GUA-015', 'GUA-022', 'GUA-030', 'GUA-094', 'GUA-010', 'TOP-006'] as const;

function modelOf(name: string, nodes: number, steps: StepKinds<Rounds>): Model<Rounds> {
  const checks: RequirementId[] = [...ofAcknowledgedData, 'GUA-097', ...(nodes > 1 ? ofFailover : [])];
  const compared = [...afterFailover, ...(nodes > 1 ? [] : Object.values(afterRestart))];
  return {
    name,
    why: 'Most bugs of replication and recovery need several faults in a row, writes under way, or state that is older than a snapshot.',
    checks: [],
    apis: partitionApis,
    ...(nodes > 1 && { nodes, since: '2.7' }),
    attemptsOnNewClusters: 16,
    isOpenEnded: true,
    mayViolate: compared.filter((id) => !checks.includes(id)),
    steps: {},
    faults: { checks, steps },
    async begin(stage) {
      const rounds = new Rounds(stage, () => stage.openEnded?.findings() ?? 0);
      rounds.leftMs = () => stage.openEnded?.leftMs?.() ?? stage.openEnded?.runLeftMs() ?? Infinity;
      rounds.progress.isShortOfTime = () =>
        (stage.openEnded?.leftMs?.() ?? Infinity) < 3 * thresholds.recoveryMs;
      rounds.onRound = (how, { out, restarted }) =>
        stage.showAs({ do: how, node: out.join(' and '), ...(restarted.length > 0 && { restarted }) });
      rounds.progress.onStall = (requirement, text) => stage.openEnded?.noteLate({ requirement, text });
      stage.atTimeLimit(() => rounds.progress.report());
      await rounds.begin(nodes > 1);
      return rounds;
    },
    end: (rounds) => rounds.progress.end().finally(() => rounds.close()),
    restore: (rounds) => rounds.close(),
  };
}

const round = { ...stepKind(1, fields, (rounds: Rounds, step) => rounds.play(step)), showsRequests: true };
const boundaryFields = {
  fault: oneOf(...boundaryNames),
  at: oneOf(...boundaryRoles),
  choice: between(0, boundaryChoices - 1),
};
const boundary = {
  ...stepKind(1, boundaryFields, (rounds: Rounds, step) => rounds.playAtBoundary(step)),
  showsRequests: true,
};
const { busy, hasBurst } = fields;

export const faultRounds: readonly Model<Rounds>[] = [
  modelOf('fault-rounds', 3, { round, boundary }),
  modelOf('fault-rounds-on-five-brokers', 5, { round, boundary }),
  modelOf('fault-rounds-on-one-broker', 1, {
    kill: stepKind(1, { busy, hasBurst }, (rounds: Rounds, step) => rounds.restartAll(step)),
    boundary,
  }),
];

const how = oneOf('kill', 'pause');

/** @deprecated It only replays the scenarios that `properties/majorities` has saved. */
export const majorities: Model<Rounds> = modelOf('majorities', 3, {
  'leave-controller': stepKind(1, { how }, (rounds: Rounds, step) =>
    rounds.play({
      ...simplestRound,
      ...step,
      out: 'controller',
      aloneMs: 4_000,
      writes: 60,
      until: 'clients',
    }),
  ),
  'leave-two': stepKind(1, { how, without: oneOf('controller', 'next', 'last') }, (rounds: Rounds, step) =>
    rounds.play({ ...simplestRound, ...step, out: step.without, until: 'clients' }),
  ),
});
