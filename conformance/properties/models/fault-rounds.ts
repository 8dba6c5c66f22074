/**
 * The rounds of `faults/rounds` as models, so that they are saved, replayed and shrunk like other scenarios.
 * A round is one quick fault while clients work. The step `round` takes nodes out, `boundary` injects a fault
 * of a connection, a service or a disk, and `situation` runs a fault of `situations/*`. Elections are races,
 * so the replay of a failure may pass.
 */
import { ofAcknowledgedData } from '../../../spec/requirements/ack.ts';
import type { RequirementId } from '../../../spec/requirements/index.ts';
import { boundaryNames } from '../../faults/rounds/boundary-table.ts';
import { afterFailover, afterRestart, beforeFaults } from '../../faults/rounds/requirements.ts';
import { possibleValues, type Round, simplestRound } from '../../faults/rounds/round.ts';
import type { RoundState } from '../../faults/rounds/round-state.ts';
import { restartAll, runBoundaryRound, runRound, runSituationRound } from '../../faults/rounds/rounds.ts';
import { boundaryChoices, boundaryTargets, roundSituations } from '../../faults/rounds/sequence.ts';
import { brokerChecks, faultChecks, workloadChecks } from '../../faults/situation-cases.ts';
import { partitionApis } from '../../testkit/cluster/partition-requests.ts';
import { between, type Field, type Fields, oneOf, type ValuesOf } from '../scenarios/fields.ts';
import { type Model, type StepKind, type StepKinds, stepKind } from '../scenarios/model.ts';
import { RoundSeries } from './round-series.ts';

const fields = Object.fromEntries(
  Object.entries(possibleValues).map(([name, values]) => [name, oneOf<unknown>(...values)]),
) as { readonly [Name in keyof Round]: Field<Round[Name]> };

const failoverRequirements = [
  'GUA-011',
  'GUA-015',
  'GUA-022',
  'GUA-030',
  'GUA-094',
  'GUA-010',
  'TOP-006',
] as const;

/** Defines the model of the rounds of faults on this number of nodes. */
function modelOf(name: string, nodes: number, steps: StepKinds<RoundSeries>): Model<RoundSeries> {
  const checks: RequirementId[] = [
    ...ofAcknowledgedData,
    'GUA-097',
    ...(nodes > 1 ? failoverRequirements : []),
  ];
  const compared = [
    ...beforeFaults,
    ...afterFailover,
    ...(nodes > 1 ? [...workloadChecks, ...faultChecks] : [...brokerChecks, ...Object.values(afterRestart)]),
  ];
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
    async begin(context) {
      const series = new RoundSeries(context, nodes > 1);
      await series.begin();
      return series;
    },
    isOver: (series) => series.isOver,
    end: (series) => series.end(),
    restore: (series) => series.close(),
  };
}

/** Makes a kind of step that runs one round of the series. */
const roundKind = <Of extends Fields>(
  stepFields: Of,
  run: (rounds: RoundState, step: ValuesOf<Of>) => Promise<void>,
): StepKind<RoundSeries> =>
  stepKind(1, stepFields, (series: RoundSeries, step) => series.run((rounds) => run(rounds, step)));

const round = { ...roundKind(fields, runRound), showsRequests: true };
const boundaryFields = {
  fault: oneOf(...boundaryNames),
  at: oneOf(...boundaryTargets),
  choice: between(0, boundaryChoices - 1),
};
const boundary = {
  ...roundKind(boundaryFields, runBoundaryRound),
  showsRequests: true,
};
const situation = {
  ...roundKind({ situation: oneOf(...roundSituations) }, runSituationRound),
  showsRequests: true,
};
const { busy, hasBurst } = fields;

export const faultRounds: readonly Model<RoundSeries>[] = [
  modelOf('fault-rounds', 3, { round, boundary, situation }),
  modelOf('fault-rounds-on-five-brokers', 5, { round, boundary, situation }),
  modelOf('fault-rounds-on-one-broker', 1, {
    kill: roundKind({ busy, hasBurst }, restartAll),
    boundary,
  }),
];

const how = oneOf('kill', 'pause');

/** @deprecated It only replays the scenarios that `properties/majorities` has saved. */
export const majorities: Model<RoundSeries> = modelOf('majorities', 3, {
  'leave-controller': roundKind({ how }, (rounds, step) =>
    runRound(rounds, {
      ...simplestRound,
      ...step,
      out: 'controller',
      aloneMs: 4_000,
      writes: 60,
      until: 'clients',
    }),
  ),
  'leave-two': roundKind({ how, without: oneOf('controller', 'next', 'last') }, (rounds, step) =>
    runRound(rounds, { ...simplestRound, ...step, out: step.without, until: 'clients' }),
  ),
});
