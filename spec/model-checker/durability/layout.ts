/** Packs the state of the model into a few words. Each `take` function mirrors the `put` before it. */
import type { Layout } from '../explore.ts';
import { Packer } from '../packing.ts';
import type { ReplicaSet } from '../replication/state.ts';
import {
  type Bounds,
  type Broker,
  emptyBroker,
  initialState,
  type Log,
  type Metadata,
  mostProposals,
  noMetadata,
  type Proposal,
  type State,
} from './state.ts';

/** Larger than any state within the limits of `ktck model`. */
const scratchWords = 64;

export class DurabilityLayout implements Layout<State> {
  readonly words: number;
  readonly #bounds: Bounds;
  /** The number of values of a broker id or a minimum, of a set of replicas, of an epoch and of an offset. */
  readonly #ids: number;
  readonly #sets: number;
  readonly #epochs: number;
  readonly #offsets: number;
  #packer = new Packer(new Uint32Array(scratchWords));

  constructor(bounds: Bounds) {
    this.#bounds = bounds;
    this.#ids = bounds.replicas + 1;
    this.#sets = 1 << bounds.replicas;
    this.#epochs = bounds.changes + 1;
    this.#offsets = bounds.records + 1;

    this.pack(largestState(bounds), this.#packer.words);
    this.words = this.#packer.length;
  }

  pack(state: State, into: Uint32Array): void {
    const packer = new Packer(into.fill(0));
    this.#packer = packer;

    this.#putMetadata(state.controller);
    packer.put(state.eligible, this.#sets);
    for (const broker of state.brokers) this.#putBroker(broker);
    packer.put(state.proposals.length, mostProposals + 1);
    for (const proposal of state.proposals) this.#putProposal(proposal);
    this.#putLog(state.promised);
    packer.put(Number(state.hasConflict), 2);
    packer.put(state.records, this.#offsets);
    packer.put(state.changes, this.#epochs);
  }

  unpack(words: Uint32Array): State {
    const packer = new Packer(words);
    this.#packer = packer;

    return {
      controller: this.#takeMetadata(),
      eligible: this.#takeSet(),
      brokers: listOf(this.#bounds.replicas, () => this.#takeBroker()),
      proposals: listOf(packer.take(mostProposals + 1), () => this.#takeProposal()),
      promised: this.#takeLog(),
      hasConflict: packer.take(2) === 1,
      records: packer.take(this.#offsets),
      changes: packer.take(this.#epochs),
    };
  }

  #putBroker(broker: Broker): void {
    const packer = this.#packer;
    this.#putLog(broker.log);
    packer.put(broker.highWatermark, this.#offsets);
    packer.put(broker.brokerEpoch, this.#bounds.crashes + 1);
    this.#putMetadata(broker.view);
    packer.put(broker.unread.length, this.#epochs);
    for (const metadata of broker.unread) this.#putMetadata(metadata);
    for (const position of broker.positions) packer.put(position, this.#offsets);
    packer.put(broker.proposed, this.#sets);
    packer.put(Number(broker.isAccepted), 2);
    packer.put(broker.lateFetchEpoch + 1, this.#epochs + 1);
  }

  #takeBroker(): Broker {
    const packer = this.#packer;
    return {
      log: this.#takeLog(),
      highWatermark: packer.take(this.#offsets),
      brokerEpoch: packer.take(this.#bounds.crashes + 1),
      view: this.#takeMetadata(),
      unread: listOf(packer.take(this.#epochs), () => this.#takeMetadata()),
      positions: listOf(this.#bounds.replicas, () => packer.take(this.#offsets)),
      proposed: this.#takeSet(),
      isAccepted: packer.take(2) === 1,
      lateFetchEpoch: packer.take(this.#epochs + 1) - 1,
    };
  }

  #putMetadata(metadata: Metadata): void {
    const packer = this.#packer;
    packer.put(metadata.leader + 1, this.#ids);
    packer.put(metadata.leaderEpoch, this.#epochs);
    packer.put(metadata.partitionEpoch, this.#epochs);
    packer.put(metadata.isr, this.#sets);
    packer.put(metadata.minIsr, this.#ids);
  }

  #takeMetadata(): Metadata {
    const packer = this.#packer;
    return {
      leader: packer.take(this.#ids) - 1,
      leaderEpoch: packer.take(this.#epochs),
      partitionEpoch: packer.take(this.#epochs),
      isr: this.#takeSet(),
      minIsr: packer.take(this.#ids),
    };
  }

  #putProposal(proposal: Proposal): void {
    const packer = this.#packer;
    packer.put(proposal.leader + 1, this.#ids);
    packer.put(proposal.leaderEpoch, this.#epochs);
    packer.put(proposal.partitionEpoch, this.#epochs);
    packer.put(proposal.isr, this.#sets);
    packer.put(proposal.joiner + 1, this.#ids);
    packer.put(proposal.joinerEpoch, this.#bounds.crashes + 1);
  }

  #takeProposal(): Proposal {
    const packer = this.#packer;
    return {
      leader: packer.take(this.#ids) - 1,
      leaderEpoch: packer.take(this.#epochs),
      partitionEpoch: packer.take(this.#epochs),
      isr: this.#takeSet(),
      joiner: packer.take(this.#ids) - 1,
      joinerEpoch: packer.take(this.#bounds.crashes + 1),
    };
  }

  #putLog(log: Log): void {
    this.#packer.put(log.length, this.#offsets);
    for (const epoch of log) this.#packer.put(epoch, this.#epochs);
  }

  #takeLog(): Log {
    return listOf(this.#packer.take(this.#offsets), () => this.#packer.take(this.#epochs));
  }

  #takeSet(): ReplicaSet {
    return this.#packer.take(this.#sets) as ReplicaSet;
  }
}

function listOf<Item>(length: number, next: () => Item): Item[] {
  const list: Item[] = [];
  while (list.length < length) list.push(next());
  return list;
}

/** A state in which every list is as long as it can be. */
function largestState(bounds: Bounds): State {
  const log = listOf(bounds.records, () => 0);
  const unread = listOf(bounds.changes, () => noMetadata);
  return {
    ...initialState(bounds),
    brokers: listOf(bounds.replicas, () => ({ ...emptyBroker(bounds.replicas), log, unread })),
    proposals: listOf(mostProposals, () => ({ ...noMetadata, joiner: 0, joinerEpoch: 0 })),
    promised: log,
  };
}
