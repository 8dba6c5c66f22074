/**
 * Checks the requirements that hold in every client case, whatever it is about: the fields of all requests
 * are right, heartbeats go on, and no error is reported without a cause.
 *
 * Shape   clients that share a proxy are checked together. A case that declares one of these requirements
 *         also gives it a pass.
 */
import type { RequirementId } from '../../../../spec/requirements/index.ts';
import type { CaseExpect, Expect } from '../../../driver/checks/expect.ts';
import type { Consequence } from '../../../driver/checks/meaning.ts';
import { CaseEnded } from '../../../driver/endings.ts';
import type { CheckedId, ClientCase, ClientContext } from '../client-case.ts';
import { expectNone, type Violation } from '../expect-none.ts';
import { errorsIn } from '../proxy/answers.ts';
import type { Exchange } from '../proxy/proxy-connection.ts';
import type { Focus, RunningClient } from '../running-client.ts';
import { batchRule } from './batch-rule.ts';
import { requestRules, type Seen } from './request-rules.ts';
import { Told } from './told.ts';

export interface ClientViolation extends Violation {
  readonly requirement: RequirementId;
  readonly client: RunningClient;
}

/** The consequence of breaking each invariant for the application. */
const invariants = {
  // Requests have the right destination, epochs and ids.
  'CLT-102': 'detail',
  // Fetches and commits have the right offsets and isolation level.
  'CLT-103': 'offset',
  // No partition is assigned twice.
  'CLT-104': 'records',
  // Batches have the right form, producer id and sequences.
  'CLT-105': 'records',
  // Transactional requests agree with the calls of the application.
  'CLT-106': 'records',
  // Heartbeats go on.
  'CLT-107': 'stall',
  // No error is reported without a cause.
  'CLT-108': 'error',
} as const satisfies Partial<Record<RequirementId, Consequence>>;

type Invariant = keyof typeof invariants;

/** Builds the violation of a broken invariant. */
function violationOf(requirement: Invariant, message: string, focus: Focus): ClientViolation {
  return { requirement, consequence: invariants[requirement], client: focus.client, message, focus };
}

/**
 * Returns the first violation of each requirement by the clients of one proxy. It replays their messages in
 * the order of time: a response adds to what the clients were told, and a request is checked against that.
 */
export function brokenInvariants(clients: readonly RunningClient[]): ClientViolation[] {
  const allCalls = clients.flatMap(({ calls }) => calls);
  const messages = clients[0]!.proxy.exchanges.flatMap((exchange) => {
    const { arrivedMs, answeredMs, outcome: response } = exchange;
    const request = { exchange, atMs: arrivedMs, response: undefined };
    return typeof response === 'object' ? [request, { exchange, atMs: answeredMs!, response }] : [request];
  });
  const [told, rules] = [new Told(), [...requestRules, batchRule(clients[0]!.proxy.exchanges)]];
  const found = new Map<RequirementId, ClientViolation>();
  for (const { exchange, atMs, response } of messages.sort((one, other) => one.atMs - other.atMs)) {
    if (response) told.learn(exchange, response);
    const calls = (name: string): object[] =>
      allCalls.filter((call) => call.operation === name && call.atMs <= atMs).map(({ args }) => args);
    const broken = response ? [] : rules.flatMap((rule) => [...rule({ exchange, told, calls } as Seen)]);
    for (const { requirement, what, partition, earlier } of broken) {
      if (found.has(requirement)) continue;
      const client = clients.find((each) => each.maySend(exchange)) ?? clients[0]!;
      const focus = { client, partition, exchanges: earlier ? [earlier, exchange] : [exchange] };
      found.set(requirement, violationOf(requirement as Invariant, `its ${exchange.api} ${what}`, focus));
    }
  }
  return [...found.values(), ...clients.flatMap((client) => errorWithoutCause(client, told) ?? [])];
}

/** Whether an exchange gives the client a cause for an error: it was changed, held, unanswered or refused. */
const mayCauseError = ({ isChanged, held, outcome }: Exchange): boolean =>
  Boolean(isChanged || held || typeof outcome === 'string') ||
  errorsIn(outcome ?? null).some((name) => name !== 'MEMBER_ID_REQUIRED');

/** Finds an error that the client has reported although all its requests had succeeded (CLT-108). */
function errorWithoutCause(client: RunningClient, told: Told): ClientViolation | undefined {
  const { events, seenMs, calls, proxy } = client;
  const errors = events.flatMap((each, at) =>
    each.event === 'error' || each.event === 'ended' ? { ...each, atMs: seenMs[at]! } : [],
  );
  const falseLoss = errors.find(({ dataLoss }) => dataLoss && !told.hasLoss);
  const { atMs, message } = falseLoss ?? errors[0] ?? {};
  if (atMs === undefined) return undefined;
  const earlier = proxy.exchanges.filter(({ arrivedMs }) => arrivedMs <= atMs);
  const focus = {
    client,
    atMs,
    exchanges: earlier.filter(({ api }) => api === 'OffsetForLeaderEpoch').slice(-1),
  };
  if (falseLoss)
    return violationOf('CLT-108', `no record that it had read was gone, and it reported "${message}"`, focus);
  const isExplained =
    // The errors of a client that never works say nothing about this requirement.
    !events.some(({ event }) => event === 'record' || event === 'sent') ||
    told.hasCompressedBatch ||
    calls.some(({ args }) => 'reset' in args && args.reset === 'none') ||
    client.named('failed').length > 0 ||
    proxy.notes.some((note) => note.atMs <= atMs) ||
    proxy.situations.some(({ facts, receivedMs }) => !facts.isIn && receivedMs <= atMs) ||
    earlier.some(mayCauseError);
  if (isExplained) return undefined;
  return violationOf('CLT-108', `all its requests had succeeded, and it reported "${message}"`, focus);
}

/**
 * Returns a violation of CLT-107 unless each of these members, which share a proxy, soon sends its
 * coordinator another request or reports an error.
 */
export async function silentMember(consumers: readonly RunningClient[]): Promise<ClientViolation[]> {
  const sinceMs = performance.now();
  const members = (): RunningClient[] => consumers.filter((each) => each.isRunning && !each.errors.length);
  const [client] = members();
  if (client === undefined) return [];
  const isSignOfLife = ({ api, arrivedMs, outcome }: Exchange): boolean =>
    /^(Heartbeat|(Join|Sync)Group)$/.test(api) && (arrivedMs > sinceMs || (!outcome && api !== 'Heartbeat'));
  const instead = await client.until(async () => {
    for (const other of members().slice(1)) await other.collect();
    const ids = client.proxy.exchanges.filter(isSignOfLife).map(({ request }) => request.memberId);
    return new Set(ids).size >= members().length;
  });
  if (instead === undefined || client.errors.length > 0) return [];
  const focus = { client, exchanges: client.proxy.sent('Heartbeat').slice(-1) };
  return [violationOf('CLT-107', `it had to send another heartbeat, but ${instead}`, focus)];
}

/**
 * Checks each invariant against the violations. One that the case does not declare is checked only if it is
 * broken.
 */
export function expectInvariants(
  expect: CaseExpect<CheckedId>,
  violations: readonly ClientViolation[],
  declared: readonly string[] = [],
): void {
  for (const requirement of Object.keys(invariants) as Invariant[]) {
    const own = violations.filter((each) => each.requirement === requirement);
    if (declared.includes(requirement)) expectNone(expect, requirement, own);
    else if (own.length > 0) expectNone(expect.undeclared as Expect<CheckedId>, requirement, own);
  }
}

/**
 * Runs a case, and then checks the invariants on all requests of its clients. A wrong request also counts if
 * it keeps the case from reaching its situation.
 */
export async function runWithInvariants(definition: ClientCase, context: ClientContext): Promise<void> {
  const { expect, proxy, subject, testBed } = context;
  const broken = (): ClientViolation[] =>
    [...Map.groupBy(testBed.clients, (each) => each.proxy).values()].flatMap(brokenInvariants);
  await definition.run(context).catch((error: unknown) => {
    if (error instanceof CaseEnded && error.ending.kind === 'inconclusive')
      expectInvariants(expect, broken());
    throw error;
  });
  const isAlone = testBed.clients.length === 1;
  if (isAlone) for (const check of testBed.finalChecks) check();
  // A stall that the case has reported explains the silence.
  const mayIdle = subject.deadline === undefined || definition.checks.includes('CLT-107');
  const silent =
    isAlone && mayIdle && !subject.unreached && proxy.sent('SyncGroup').length > 0
      ? await silentMember([subject])
      : [];
  expectInvariants(expect, [...broken(), ...silent], definition.checks);
}
