/**
 * Runs one scenario for a client library: performs its steps on a new topic, ends the faults, and then checks
 * that the clients go on, and that their results agree with the log.
 */
import type { SkippedStep } from '../../../properties/scenarios/skipped-steps.ts';
import { openProducer } from '../../../testkit/producers/transactions.ts';
import { codecs } from '../../../testkit/records/batches.ts';
import type { ClientContext } from '../client-case.ts';
import { isSame } from '../histories.ts';
import { brokenInvariants, type ClientViolation, silentMember } from '../invariants/invariants.ts';
import { OtherMembers } from '../other-members.ts';
import type { Message } from '../proxy/hold.ts';
import type { RunningClient } from '../running-client.ts';
import { answerTo } from '../situations.ts';
import { Topic } from '../topic.ts';
import { PlannedFaults } from './planned-faults.ts';
import { isPreparation, partitionCount, type Step } from './steps.ts';
import { historyViolations, writerViolations } from './violations.ts';
import { Stalled, Workload } from './workload.ts';

const pauseMs = 100;
/** The next step may wait for the held message, so a timer releases it. */
const holdMs = 700;
/** Emulated members leave after this time, or once they have a partition. */
const rebalanceMs = 3_000;
const allPartitions = Array.from({ length: partitionCount }, (_, partition) => partition);

export interface ScenarioResult {
  readonly violations: readonly ClientViolation[];
  /** The steps that have run, without the skipped ones and the faults that no request has met. */
  readonly effective: readonly Step[];
  /** The steps for which the adapter lacks an operation or a setting. */
  readonly skipped?: readonly SkippedStep[];
}

interface ScenarioState {
  readonly context: ClientContext;
  readonly topic: Topic;
  readonly faults: PlannedFaults;
  readonly workload: Workload;
}

/** Runs the steps of a scenario on a new topic. Returns the violations, and the steps that had an effect. */
export async function runScenario(context: ClientContext, steps: readonly Step[]): Promise<ScenarioResult> {
  const { proxy } = context;
  const topic = await Topic.used(context, partitionCount);
  const hasFaults = steps.some((step) => step.do === 'fault');
  const faults = new PlannedFaults(
    proxy,
    proxy.situation(hasFaults ? { what: 'any of the faults' } : answerTo('Metadata')),
  );
  const begun: Step[] = [];
  const skipped: SkippedStep[] = [];
  // The workload notes a gap only in place of a step.
  const noteGap: ClientContext['noteGap'] = (cause, text, requirements) => {
    context.noteGap(cause, text, requirements);
    skipped.push({ at: begun.length - 1, step: begun.at(-1)!, why: `it needs ${text}` });
  };
  const state = { context, topic, faults, workload: new Workload({ ...context, noteGap }, topic, faults) };
  const runAll = async (): Promise<ClientViolation[]> => {
    for (const step of steps) {
      if (!isPreparation(step) && state.workload.members.length === 0) await state.workload.startMember();
      begun.push(step);
      await perform(state, step);
      if (!isPreparation(step)) await context.client.sleep(pauseMs);
    }
    return await finish(state);
  };
  const violations = await runAll().catch(async (error: unknown): Promise<ClientViolation[]> => {
    if (!(error instanceof Stalled)) throw error;
    const { client, message } = error;
    return [
      ...(await writerViolations(topic, state.workload)),
      { requirement: 'CLT-092', consequence: 'stall', client, message },
    ];
  });
  violations.push(...brokenInvariants(context.testBed.clients.filter((each) => each.proxy === proxy)));
  const hasEffect = (step: Step): boolean =>
    step.do === 'fault' ? faults.met.has(step) : !skipped.some((each) => each.step === step);
  return { violations, effective: begun.filter(hasEffect), skipped };
}

/**
 * Lets the proxy delay the next request or response of this kind for a short time. It also sends a record, so
 * that the clients have a reason to produce, fetch and commit.
 */
async function hold(
  { context: { client, proxy }, workload }: ScenarioState,
  message: Message,
): Promise<void> {
  await workload.settle('idempotent');
  const held = proxy.hold(message);
  await workload.send('idempotent', [0]);
  await client.within(
    holdMs,
    async () => held.isReached,
    (isReached) => isReached,
  );
  setTimeout(() => held.release(), holdMs).unref();
}

/** Lets other members join the client's group and leave again, which causes two rebalances. */
async function joinAndLeave({ context }: ScenarioState, count: number): Promise<void> {
  if (context.proxy.sent('JoinGroup').length === 0) return;
  const others = new OtherMembers(context);
  await others.join(count);
  await context.client.within(rebalanceMs, async () => others.isSettled, Boolean);
  await others.leave();
}

/** Performs one step of a scenario. */
async function perform(state: ScenarioState, step: Step): Promise<unknown> {
  const { topic, faults, workload } = state;
  const { proxy } = state.context;
  switch (step.do) {
    case 'fault':
      return faults.add(step);
    case 'set':
    case 'metadata-age':
    case 'most-members':
      return workload.configure(step);
    case 'send':
      return await workload.send(step.producer, step.partitions, step.bytes);
    case 'stream':
      return await workload.stream(step.producer, step.records, step.namesPartition);
    case 'begin':
    case 'commit':
    case 'abort':
      return await workload.transact(step.do, step.partitions);
    case 'write':
      if (step.bytes)
        return await topic.write([topic.newValues(1)[0]!.padEnd(step.bytes, '.')], step.partition);
      for (const codec of codecs.slice(0, 2)) await topic.write(2, step.partition, { codec });
      return;
    case 'move':
      return await topic.moveTo(topic.brokers[step.broker]!, step.partition);
    case 'move-leader':
      return await topic.moveLeader(step.partition);
    case 'hold':
      return await hold(state, step.message);
    case 'call':
      return await workload.call(step.call);
    case 'start-member':
      return await workload.startMember();
    case 'other-members':
      return await joinAndLeave(state, step.count);
    case 'kill-member':
      return await workload.killMember();
    case 'remove-members':
      return await workload.removeMembers();
    case 'close-connections':
      return proxy.closeConnections();
    case 'grant-sessions':
      proxy.grantsSessions = true;
      return;
  }
}

/** Ends a scenario: lets the clients recover, and returns their violations and those in the history. */
async function finish(state: ScenarioState): Promise<ClientViolation[]> {
  const { context, topic, workload } = state;
  if (workload.members.length === 0) await workload.startMember();
  await workload.endOpenWork();
  const recoveries = await recoveryOfProducers(state);
  // A new producer with the same transactional id ends a transaction that is still open.
  if (workload.transactions.length > 0) await openProducer(context, { name: 'transaction' });
  for (const partition of allPartitions) await topic.write(1, partition);
  const last = topic.records.slice(-partitionCount);
  const groupViolations = await groupReads(state, last);
  const silent = groupViolations.length === 0 ? await silentMember(workload.running) : [];
  topic.records = await topic.stored('read_committed');
  return [...(await historyViolations(topic, workload)), ...groupViolations, ...recoveries, ...silent];
}

/** Checks that each record gets a result, and that one which is sent after the faults is stored. */
async function recoveryOfProducers({ faults, workload }: ScenarioState): Promise<ClientViolation[]> {
  const writers = workload.writers.filter(({ kind }) => kind !== 'transactional');
  for (const writer of writers) await workload.results(writer);
  if (writers.length > 0) faults.end();
  const violations: ClientViolation[] = [];
  for (const writer of writers) {
    const [value] = await workload.send(writer.kind, [0]);
    await workload.results(writer);
    const error =
      writer.producer.failureOf(value!) ??
      (writer.producer.isSettled ? undefined : writer.client.allErrors[0]);
    if (error !== undefined)
      violations.push({
        requirement: 'CLT-002',
        consequence: 'error',
        client: writer.client,
        message: `after the faults, the ${writer.kind} producer gave up a record with "${error}"`,
      });
  }
  return violations;
}

/**
 * Checks that the group delivers `last`, the last record of each partition. As an application would, it
 * replaces a member that has given up.
 */
async function groupReads(
  { faults, workload }: ScenarioState,
  last: Topic['records'],
): Promise<ClientViolation[]> {
  const { members } = workload;
  const isRead = async (): Promise<boolean> => {
    for (const member of workload.running) await member.collect();
    return last.every((record) =>
      members.some((member) => member.named('record').some((one) => isSame(one, record))),
    );
  };
  const endOf = (member: RunningClient): string | undefined => member.named('ended')[0]?.message;
  const hasEnded = (): boolean => workload.running.some((member) => endOf(member) !== undefined);
  try {
    for (let restarts = 0; restarts < 2 && !(await isRead()); restarts++) {
      if (hasEnded()) faults.end();
      while (hasEnded()) await workload.killMember();
      if (workload.running.length === 0) await workload.startMember();
      await workload.until(
        workload.running[0]!,
        'deliver the last record of each partition',
        async () => (await isRead()) || hasEnded(),
      );
    }
  } catch (error) {
    if (!(error instanceof Stalled)) throw error;
    const hasError = workload.running.some(({ allErrors }) => allErrors.length > 0);
    return [
      {
        requirement: hasError ? 'CLT-001' : 'CLT-092',
        consequence: hasError ? 'error' : 'stall',
        client: error.client,
        message: `a consumer: ${error.message}`,
      },
    ];
  }
  await isRead();
  return members.filter(endOf).map((client) => ({
    requirement: 'CLT-001',
    consequence: 'error',
    client,
    message: `a consumer ended with "${endOf(client)}"`,
  }));
}
