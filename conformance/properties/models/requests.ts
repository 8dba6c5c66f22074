/**
 * The model that sends requests which are generated from the message schemas. It does not know which requests
 * a broker accepts. It only checks that an accepted change shows afterwards, and a refused one does not.
 *
 * `ktck compare` saves its steps as scenarios of this model.
 */
import { NONE, UNKNOWN_SERVER_ERROR } from '../../../spec/protocol/generated/error-codes.ts';
import { hasError } from '../../driver/client/destinations.ts';
import { protocolRetriableErrors } from '../../driver/client/retriable-errors.ts';
import { type ApiSet, generatedApis } from '../requests/api-sets.ts';
import { type Change, changesOf } from '../requests/changes.ts';
import { MetadataBarrier } from '../requests/metadata-barrier.ts';
import { removeAll } from '../requests/removal.ts';
import { type Exchange, Sender } from '../requests/sender.ts';
import { Sequence } from '../requests/sequence.ts';
import { type RequestStep, requestFields } from '../requests/templates.ts';
import { drawSteps } from '../scenarios/draw.ts';
import { type Model, type ScenarioContext, type StepKinds, stepKind } from '../scenarios/model.ts';
import { servesStep } from '../scenarios/served-steps.ts';
import { invariants } from './administration/invariants.ts';

interface State {
  readonly context: ScenarioContext;
  readonly sender: Sender;
  readonly sequence: Sequence;
  /** The APIs with which the subject has changed a value, and the settings that it has taken. */
  readonly effective: Set<string>;
}

const firstEffectMs = 1_000;

/** Whether a request has made its change: its response has NONE, and no other error code. */
const isAccepted = ({ body, outcome }: Exchange): boolean =>
  !body.validateOnly && hasError(outcome, new Set([NONE])) && !hasError(outcome, { has: Boolean });

const mayHaveEffect = {
  has: (code: unknown) => code === NONE || code === UNKNOWN_SERVER_ERROR || protocolRetriableErrors.has(code),
};

/** Whether a request cannot have made a change: it was only validated, or refused. */
const isRefused = ({ body, outcome }: Exchange): boolean =>
  body.validateOnly === true || (hasError(outcome, { has: Boolean }) && !hasError(outcome, mayHaveEffect));

/**
 * Sends a generated request, and checks that its changes show if it was accepted, and not if it was refused.
 */
async function perform(state: State, step: RequestStep): Promise<void> {
  const { context, sender, sequence } = state;
  if (sequence.hasHung) {
    context.noteGap('not-occurred', 'the steps after a request without a response', []);
    return context.skipStep('an earlier request has got no response');
  }
  if (!servesStep(context, step.do)) return;
  await sequence.prepare(step);
  // Keep the changes that can be observed: the subject describes the value, and it differs from the requested
  // one.
  const changes: Change[] = [];
  for (const change of changesOf(sender.resolve(step)!, sender))
    if (![undefined, change.value].includes(await change.read())) changes.push(change);
  const exchange = (await sequence.run(step))!;
  for (const change of changes)
    if (isRefused(exchange)) await checkUnchanged(state, exchange, change);
    // A broker may correct an unusual value (an edge) that it accepts.
    else if (isAccepted(exchange) && exchange.edges.length === 0)
      await checkDescribed(state, exchange, change);
}

/** Checks that an accepted change comes to be described. */
async function checkDescribed(
  { context, effective }: State,
  { api }: Exchange,
  { what, value, setting, read }: Change,
): Promise<void> {
  const isFinal = (now: unknown): boolean => now === value || now === undefined;
  if (setting && !effective.has(setting)) {
    if ((await context.client.within(firstEffectMs, read, isFinal)) !== value)
      return context.noteGap(
        'not-offered',
        `${setting}, which the subject has not described for any topic`,
        [],
      );
    effective.add(setting);
  }
  const actual = await context.eventually(read, isFinal);
  if (actual === undefined) return;
  context.check(invariants.nothingElse, `${what}, which ${api} has changed,`, actual, value);
  effective.add(api);
}

/** Checks that a refused or validated request has not made its change. */
async function checkUnchanged(
  { context, sender, sequence, effective }: State,
  { api }: Exchange,
  change: Change,
): Promise<void> {
  const { what, value, mayBeDefault, read } = change;
  // An earlier request for the same value may show only now.
  const earlier = sequence.exchanges
    .filter((each) => !isRefused(each))
    .flatMap((each) => changesOf(each, sender));
  if (mayBeDefault || earlier.some((each) => each.what === what && each.value === value)) return;
  const actual = await read();
  if (actual === value || (actual !== undefined && effective.has(api)))
    context.check(
      invariants.refused,
      `whether a refused or validated ${api} has set ${what} to ${value}`,
      actual === value,
      false,
    );
}

/** Defines a kind of step for each generated API, with these counts. */
const kindsFor = (counts: Readonly<Record<string, number>>, values?: ApiSet['values']): StepKinds<State> =>
  Object.fromEntries(
    generatedApis.map((api) => [
      api,
      stepKind(
        counts[api] ?? 0,
        requestFields(api, values),
        async (state: State, step) => await perform(state, { ...step, do: api }),
      ),
    ]),
  );

export const requests: Model<State> = {
  name: 'requests',
  why: 'In every version and with any values, a refused request changes nothing, and an accepted change is described.',
  checks: [invariants.nothingElse, invariants.refused, 'RSP-001'],
  apis: { Metadata: 4, CreateTopics: 0 },
  since: '2.4',
  limits: { attempts: 24, newStarts: 1, lastStepMs: 40_000 },
  // Only saved scenarios have the other APIs.
  steps: kindsFor({
    CreateTopics: 6,
    CreatePartitions: 6,
    DeleteTopics: 2,
    AlterConfigs: 6,
    IncrementalAlterConfigs: 6,
    OffsetCommit: 6,
    OffsetDelete: 2,
    OffsetFetch: 2,
    Metadata: 2,
    Fetch: 2,
    ListOffsets: 2,
  }),
  async begin(context) {
    const { client, cluster, topicName } = context;
    const brokers = cluster.nodes;
    const terms = {
      prefix: topicName(''),
      replicas: client.replicationFactor,
      isCluster: brokers.length > 1,
    };
    const sender = new Sender(client, brokers[0]!, terms, (await client.now()).wallMs);
    await client.createTopic(topicName('spare'));
    const barrier = new MetadataBarrier(client, brokers, topicName('spare'));
    return { context, sender, sequence: new Sequence(sender, barrier), effective: new Set() };
  },
  end: async ({ context }) => await context.client.expectAlive(),
  discard: async ({ sender, sequence }) => await removeAll(sender, [...sequence.names]),
};

export const stepsPerSequence = 40;

/** Draws the requests of one sequence from a set of APIs. */
export async function drawSequence({ apis, values }: ApiSet, seed: number): Promise<RequestStep[]> {
  const times = Math.ceil(stepsPerSequence / Object.values(apis).reduce((sum, count) => sum + count));
  const counts = Object.fromEntries(Object.entries(apis).map(([api, count]) => [api, count * times]));
  const steps = await drawSteps({ ...requests, steps: kindsFor(counts, values) }, seed, false);
  return steps.slice(0, stepsPerSequence) as RequestStep[];
}
