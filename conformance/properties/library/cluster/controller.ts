/**
 * The controller of the fake cluster. It asks the library under test for each decision, checks it, and keeps
 * the returned state.
 *
 * If the library does not offer a decision, `ask` returns `undefined`, and the plainest rule decides without
 * checks. `occurred` notes which requirements a decision has exercised.
 */
import * as code from '../../../../spec/protocol/generated/error-codes.ts';
import type { RequirementId } from '../../../../spec/requirements/index.ts';
import type { LibraryArgs, LibraryOk } from '../../../driver/library/operations.ts';
import { expectRefusal, firstError, type LibraryScenarioContext, type Refusal } from '../library-model.ts';
import { ascending, without } from '../lists.ts';
import {
  type Change,
  candidatesOf,
  eligibleAfter,
  expectChange,
  isUnclean,
  type Metadata,
  type Partition,
  type Settings,
  stateOf,
} from './elections.ts';

type BrokerState = Metadata['brokers'][number]['state'];
type BrokerChange = Partial<Metadata['brokers'][number]>;
type Sender = Omit<Metadata['brokers'][number], 'state'>;
type Intent = 'run' | 'replay' | 'fence' | 'shut-down';
export type Proposal = LibraryArgs<'controller.alterPartition'>['input'];
export type Altered = LibraryOk<'controller.alterPartition'>['response'];

const clusterId = 'cluster';
const metadataVersion = 30;

/** Makes up the UUID of a process or directory: 22 characters that stand for 16 bytes. */
export const uuidOf = (kind: 'process' | 'directory', number: number): string =>
  `${kind}${number}_`.padEnd(22, 'A');

/** Whether the broker is an eligible leader replica of the partition. */
const isEligible = ({ partition }: Metadata, id: number): boolean =>
  partition.eligibleLeaderReplicas.includes(id);

/** The fields that identify a broker's process in its registration. */
const processOf = (id: number, incarnationId: string) => ({
  incarnationId,
  logDirs: [uuidOf('directory', id)],
});

/** Removes the incarnation ids and directories from the brokers of the metadata. */
const withoutProcesses = ({ brokers, partition }: Metadata): Metadata => ({
  brokers: brokers.map(({ id, epoch, state }) => ({ id, epoch, state })),
  partition,
});

export class Controller {
  readonly settings: Settings;
  metadata: Metadata;
  /** The replicas outside the ISR that are known to have all committed records. */
  eligible: readonly number[] = [];
  /** The leader epoch of the last unclean election. */
  uncleanEpoch = 0;
  readonly #context: LibraryScenarioContext;
  readonly #incarnations: Map<number, string>;
  readonly #sessions: Set<number>;
  #lastLeader: number;
  #nextOffset = 100;

  constructor(context: LibraryScenarioContext, settings: Settings, metadata: Metadata) {
    // No plain rule keeps eligible leader replicas, so with them every operation is required.
    this.#context = settings.keepsEligibleLeaders ? { ...context, ask: context.call } : context;
    this.settings = settings;
    this.metadata = metadata;
    this.#incarnations = new Map(metadata.brokers.map(({ id }) => [id, uuidOf('process', id)]));
    this.#sessions = new Set(this.#incarnations.keys());
    this.#lastLeader = metadata.partition.leader;
  }

  get partition(): Partition {
    return this.metadata.partition;
  }

  /** The broker epoch of this broker, if it is registered. */
  epochOf(id: number): string | undefined {
    return this.metadata.brokers.find((broker) => broker.id === id)?.epoch;
  }

  /** The state of this broker, such as `FENCED`. */
  stateOf(id: number): string {
    return stateOf(this.metadata, id);
  }

  /** Changes the partition directly and raises its partition epoch, where no operation makes that change. */
  edit(change: Partial<Partition>): void {
    this.#lastLeader = change.leader ?? this.#lastLeader;
    const partition = { ...this.partition, partitionEpoch: this.partition.partitionEpoch + 1, ...change };
    this.metadata = { ...this.metadata, partition };
  }

  /** Raises the offset of the metadata log, and both epochs of the partition. */
  skipTo(offset: number, epoch: number): void {
    this.#nextOffset = Math.max(this.#nextOffset, offset);
    if (epoch <= Math.max(this.partition.leaderEpoch, this.partition.partitionEpoch)) return;
    this.edit({ leaderEpoch: epoch, partitionEpoch: epoch });
  }

  /** Removes a broker's registration, but only if its loss needs no further decision. */
  unregister(id: number): void {
    if (this.#sessions.has(id) || isEligible(this.metadata, id) || this.eligible.includes(id)) return;
    this.metadata = { ...this.metadata, brokers: this.metadata.brokers.filter((broker) => broker.id !== id) };
    this.#incarnations.delete(id);
  }

  /** Lets a broker's session expire, and checks that the controller fences it. */
  async expire(brokerId: number): Promise<void> {
    if (!this.#sessions.delete(brokerId)) return;
    const answer = await this.#context.ask('controller.expireSession', this.#request({ brokerId }));
    if (answer === undefined) return this.#setState(brokerId, 'FENCED');
    this.#expectBroker('REG-005', answer.state, brokerId, { state: 'FENCED' });
    this.#accept(this.#change(answer.state));
  }

  /** Sends a broker's heartbeat to the controller, and checks the resulting state. */
  async heartbeat({ id: brokerId, epoch: brokerEpoch }: Sender, wants: Intent = 'run'): Promise<void> {
    const isCaughtUp = wants !== 'replay';
    const [wantFence, wantShutDown] = [wants === 'fence', wants === 'shut-down'];
    const currentMetadataOffset = isCaughtUp ? brokerEpoch : String(Number(brokerEpoch) - 1);
    const input = [{ brokerId, brokerEpoch, currentMetadataOffset, wantFence, wantShutDown }];
    const { check, ask } = this.#context;
    const isStale = brokerEpoch !== this.epochOf(brokerId);
    const refusals: Refusal[] = [['FEN-002', code.STALE_BROKER_EPOCH, isStale]];
    const before = this.stateOf(brokerId);
    const staysFenced = wantFence || wantShutDown || (before === 'FENCED' && !isCaughtUp);
    const wanted = staysFenced ? 'FENCED' : 'UNFENCED';
    const answer = await ask('controller.heartbeats', { ...this.#request(input), config: this.#config() });
    if (!isStale) this.#sessions.add(brokerId);
    if (answer === undefined) {
      if (!isStale) this.#setState(brokerId, wanted);
      return;
    }
    check('REG-004', 'the number of responses to one heartbeat', answer.response.length, 1);
    const { errorCode, isFenced, shouldShutDown, ...response } = answer.response[0]!;
    if (this.#isRefused(`a heartbeat of broker ${brokerId}`, errorCode, refusals, answer.state)) return;
    const requirement = before === 'FENCED' ? 'REG-004' : 'REG-032';
    check.errorCode(requirement, `a heartbeat of broker ${brokerId}`, errorCode);
    const isStopping = before === 'CONTROLLED_SHUTDOWN' || (wantShutDown && before === 'UNFENCED');
    const stopping = stateOf(answer.state, brokerId) === 'FENCED' ? 'FENCED' : 'CONTROLLED_SHUTDOWN';
    const state = isStopping ? stopping : wanted;
    this.#expectBroker(isStopping ? 'REG-006' : requirement, answer.state, brokerId, { state });
    if (!isStopping)
      check(
        requirement,
        'is_fenced and should_shut_down',
        [isFenced, shouldShutDown],
        [staysFenced, wantShutDown],
      );
    else if (before === 'UNFENCED' && this.partition.leader !== brokerId)
      check('REG-033', 'should_shut_down of a broker that leads nothing', shouldShutDown, true);
    if (before === 'UNFENCED' && isCaughtUp)
      this.#context.advise('RSP-014', 'is_caught_up', response.isCaughtUp, true);
    const change = this.#change(answer.state);
    if (shouldShutDown && candidatesOf(change).length > 0)
      check(
        'REG-006',
        `broker ${brokerId} as the leader, when it may stop,`,
        answer.state.partition.leader === brokerId,
        false,
      );
    this.#context.occurred({
      'REG-006': isStopping && this.partition.leader === brokerId,
      'REG-032': before === 'UNFENCED' && wantFence,
    });
    if (shouldShutDown && state === 'FENCED') this.#sessions.delete(brokerId);
    this.#accept(change);
  }

  /**
   * Registers a broker's process, and checks the decision. Returns the broker epoch if this process is
   * registered for the first time.
   */
  async register(
    brokerId: number,
    incarnationId: string,
    previousBrokerEpoch: string,
  ): Promise<string | undefined> {
    const { check, ask } = this.#context;
    const isKnown = this.#incarnations.get(brokerId) === incarnationId;
    const { partition } = this;
    const lastEpoch = this.epochOf(brokerId);
    const isDuplicate = !isKnown && this.#sessions.has(brokerId);
    const refusals: Refusal[] = [['REG-003', code.DUPLICATE_BROKER_REGISTRATION, isDuplicate]];
    const brokers = this.metadata.brokers.map((each) => ({
      ...each,
      ...processOf(each.id, this.#incarnations.get(each.id)!),
    }));
    const config = { ...this.#config(), clusterId, metadataVersion, sessions: ascending(this.#sessions) };
    const versions = { minMetadataVersion: 7, maxMetadataVersion: metadataVersion };
    const process = processOf(brokerId, incarnationId);
    const input = { brokerId, clusterId, ...process, ...versions, previousBrokerEpoch };
    const answer = await ask('controller.registerBroker', { config, state: { brokers, partition }, input });
    const after = answer ? withoutProcesses(answer.state) : this.metadata;
    const what = `the registration of broker ${brokerId}`;
    if (answer ? this.#isRefused(what, answer.response.errorCode, refusals, after) : isDuplicate)
      return undefined;
    const epoch = answer?.response.brokerEpoch ?? (isKnown ? lastEpoch! : config.nextOffset);
    const hasCrashed = !isKnown && previousBrokerEpoch !== lastEpoch;
    if (hasCrashed) this.eligible = without(this.eligible, [brokerId]);
    const registration = {
      id: brokerId,
      epoch,
      state: isKnown ? (this.stateOf(brokerId) as BrokerState) : 'FENCED',
    } as const;
    if (answer) {
      check.errorCode('REG-002', what, answer.response.errorCode);
      const least = String(Math.max(Number(epoch), Number(lastEpoch ?? -1) + 1));
      check('REG-002', `the broker epoch of ${what}`, epoch, isKnown ? lastEpoch : least);
      this.#expectBroker(isKnown ? 'REG-031' : 'REG-004', after, brokerId, registration);
      this.#context.occurred({ 'ELE-015': hasCrashed && isEligible(this.metadata, brokerId) });
      if (hasCrashed)
        check(
          'ELE-015',
          `broker ${brokerId} as eligible leader after a crash`,
          isEligible(after, brokerId),
          false,
        );
      this.#accept(this.#change(after));
    } else this.metadata = this.#withBroker(brokerId, registration);
    this.#nextOffset = Math.max(this.#nextOffset, Number(epoch));
    this.#incarnations.set(brokerId, incarnationId);
    this.#sessions.add(brokerId);
    return isKnown ? undefined : epoch;
  }

  /** Sends an AlterPartition proposal to the controller, checks its decision, and returns the response. */
  async alter(input: Proposal): Promise<Altered> {
    const { check, ask } = this.#context;
    const before = this.partition;
    const isr = ascending(input.newIsr.map(({ brokerId }) => brokerId));
    const refusals = this.#refusalsOf(input);
    const answer = await ask('controller.alterPartition', this.#request(input));
    if (answer === undefined) {
      const errorCode = firstError(refusals);
      if (errorCode === 0) this.edit({ isr, leaderRecoveryState: 0 });
      return { errorCode, accepted: errorCode === 0 ? this.partition : null };
    }
    const { errorCode, accepted } = answer.response;
    const what = `AlterPartition of broker ${input.brokerId}`;
    if (this.#isRefused(what, errorCode, refusals, answer.state)) return answer.response;
    const { leader, leaderEpoch, partitionEpoch, replicas, isr: stored } = answer.state.partition;
    const isRemoved = !replicas.includes(before.leader);
    check.errorCode(
      isRemoved ? 'ELE-011' : 'ELE-025',
      what,
      errorCode,
      isRemoved ? code.NEW_LEADER_ELECTED : 0,
    );
    check(
      'ELE-025',
      `the ISR after ${what}`,
      stored,
      isr.filter((id) => replicas.includes(id)),
    );
    const target = without(before.replicas, before.removingReplicas);
    if (target.every((id) => isr.includes(id)))
      check('RAS-003', 'the replicas, once all are in sync,', replicas, target);
    check('ELE-025', `the partition epoch after ${what}`, partitionEpoch, before.partitionEpoch + 1);
    if (!isRemoved)
      check('ELE-025', `the response to ${what}`, accepted, {
        leader,
        leaderEpoch,
        partitionEpoch,
        isr: stored,
      });
    this.#accept({ ...this.#change(answer.state), isr, recoveryState: input.leaderRecoveryState });
    return answer.response;
  }

  /** Asks the controller for an election, and checks its result. */
  async elect(electionType: 'PREFERRED' | 'UNCLEAN'): Promise<void> {
    const { check, ask } = this.#context;
    // After an unclean election of the new replica any change may end a reassignment, also an election
    // without a candidate.
    if (this.partition.addingReplicas.some((id) => this.partition.isr.includes(id))) return;
    const answer = await ask('controller.electLeader', this.#request({ electionType }));
    if (answer === undefined) return;
    const { leader, replicas } = this.partition;
    const isPreferred = electionType === 'PREFERRED';
    const isNeeded = isPreferred ? leader !== replicas[0] : leader < 0;
    const mayPrefer = candidatesOf(this.#change(this.metadata)).includes(replicas[0]!);
    const hasActive = replicas.some((id) => this.stateOf(id) === 'UNFENCED');
    const what = `the ${electionType.toLowerCase()} election`;
    const refusals: Refusal[] = [
      ['ELE-020', code.ELECTION_NOT_NEEDED, !isNeeded],
      ['ELE-021', code.PREFERRED_LEADER_NOT_AVAILABLE, isNeeded && isPreferred && !mayPrefer],
      ['ELE-026', code.ELIGIBLE_LEADERS_NOT_AVAILABLE, isNeeded && !isPreferred && !hasActive],
    ];
    if (this.#isRefused(what, answer.response.errorCode, refusals, answer.state)) return;
    const { partition } = answer.state;
    check.errorCode('ELE-027', what, answer.response.errorCode);
    if (isPreferred) check('ELE-027', `the leader after ${what}`, partition.leader, replicas[0]);
    else
      check(
        'ELE-026',
        `the ISR and the recovery state after ${what}`,
        [partition.isr, partition.leaderRecoveryState],
        [[partition.leader], 1],
      );
    this.#accept({ ...this.#change(answer.state), mayBeUnclean: !isPreferred });
  }

  /** Lists the reasons to refuse a proposal, each with whether it applies. */
  #refusalsOf({ brokerId, brokerEpoch, leaderEpoch, partitionEpoch, newIsr }: Proposal): Refusal[] {
    const { partition } = this;
    return [
      ['FEN-002', code.STALE_BROKER_EPOCH, brokerEpoch !== this.epochOf(brokerId)],
      ['FEN-003', code.FENCED_LEADER_EPOCH, leaderEpoch < partition.leaderEpoch],
      ['FEN-003', code.INVALID_UPDATE_VERSION, partitionEpoch < partition.partitionEpoch],
      ['ELE-012', code.INVALID_REQUEST, brokerId !== partition.leader],
      ['ELE-013', code.INVALID_REQUEST, newIsr.some((each) => !partition.replicas.includes(each.brokerId))],
      [
        'FEN-004',
        code.INELIGIBLE_REPLICA,
        newIsr.some((each) => ![this.epochOf(each.brokerId), '-1'].includes(each.brokerEpoch)),
      ],
      ['ELE-010', code.INELIGIBLE_REPLICA, newIsr.some((each) => this.stateOf(each.brokerId) !== 'UNFENCED')],
    ];
  }

  /** Builds the arguments of an operation from the settings, the metadata and this input. */
  #request<Input>(input: Input): { config: Settings; state: Metadata; input: Input } {
    return { config: this.settings, state: this.metadata, input };
  }

  /** Returns the settings with a new `nextOffset`. It rises, as if others had written metadata meanwhile. */
  #config(): Settings & { readonly nextOffset: string } {
    this.#nextOffset += 10;
    return { ...this.settings, nextOffset: String(this.#nextOffset) };
  }

  /**
   * Whether a reason for a refusal applies. It then checks the error code, and that the state is unchanged.
   */
  #isRefused(what: string, errorCode: number, refusals: readonly Refusal[], after: Metadata): boolean {
    const { check } = this.#context;
    const requirement = expectRefusal(this.#context, what, errorCode, refusals);
    if (requirement) check(requirement, `the state after the refusal of ${what}`, after, this.metadata);
    return requirement !== undefined;
  }

  /**
   * Sets a broker's state without the library, and adjusts the ISR and the leader. The last replica stays in
   * the ISR, and only a member of the ISR leads.
   */
  #setState(id: number, state: BrokerState): void {
    const { brokers, partition: old } = this.#withBroker(id, { state });
    const active = old.isr.filter((each) => stateOf({ brokers, partition: old }, each) === 'UNFENCED');
    const leader = active.includes(old.leader) ? old.leader : (active[0] ?? -1);
    const isr = active.length > 0 ? active : old.isr;
    const leaderEpoch = old.leaderEpoch + Number(leader !== old.leader);
    const partitionEpoch = old.partitionEpoch + Number(leader !== old.leader || isr.length < old.isr.length);
    this.#keep(this.#change({ brokers, partition: { ...old, leader, isr, leaderEpoch, partitionEpoch } }));
  }

  /** Returns the metadata with this change to one broker. */
  #withBroker(id: number, change: BrokerChange): Metadata {
    const { brokers, partition } = this.metadata;
    const changed = { ...brokers.find((each) => each.id === id)!, ...change };
    const others = brokers.filter((each) => each.id !== id);
    return { brokers: [...others, changed].sort((a, b) => a.id - b.id), partition };
  }

  /** Checks that the brokers differ from the present ones by exactly this change. */
  #expectBroker(requirement: RequirementId, after: Metadata, id: number, change: BrokerChange): void {
    this.#context.check(requirement, 'the brokers', after.brokers, this.#withBroker(id, change).brokers);
  }

  /**
   * Describes the step from the present metadata to these. It ignores an eligible replica that a reassignment
   * has just removed, which Apache Kafka may list.
   */
  #change({ brokers, partition }: Metadata): Change {
    const assigned = partition.eligibleLeaderReplicas.filter((id) => partition.replicas.includes(id));
    const { settings, partition: before, eligible } = this;
    return {
      settings,
      before,
      after: { brokers, partition: { ...partition, eligibleLeaderReplicas: assigned } },
      isr: before.isr,
      eligible,
      lastLeader: this.#lastLeader,
      mayBeUnclean: settings.uncleanLeaderElection,
    };
  }

  /** Checks a change against the rules of elections, and then adopts it. */
  #accept(change: Change): void {
    expectChange(this.#context, change);
    this.#keep(change);
  }

  /** Adopts a change as the model's state, without checks. */
  #keep(change: Change): void {
    const { leader, leaderEpoch } = change.after.partition;
    if (isUnclean(change)) this.uncleanEpoch = leaderEpoch;
    if (leader >= 0) this.#lastLeader = leader;
    this.eligible = eligibleAfter(change);
    this.metadata = change.after;
  }
}
