/**
 * Tracks what the responses of a test say about one partition: its leaders, writes, reads and offsets. It
 * notes each response that contradicts an earlier one. `partition-log.ts` compares the records.
 *
 * This is the *scope* of the partition (`scope.ts`). Its events make the timeline in the report of a failure.
 */
import {
  NOT_LEADER_OR_FOLLOWER,
  OFFSET_OUT_OF_RANGE,
} from '../../../../spec/protocol/generated/error-codes.ts';
import type { ParsedBatch } from '../../../wire/batch.ts';
import type { Tree } from '../../../wire/tree.ts';
import {
  acknowledgement,
  type Contradiction,
  offsetsText,
  type Question,
  rangeText,
  type TimelineEvent,
} from './events.ts';
import { PartitionLog } from './partition-log.ts';
import { PartitionRoles } from './partition-roles.ts';
import { batchesOf, isValidBatch, type ServedRecord, servedRecords, shortRecord } from './records.ts';
import { RoleProof } from './role-proof.ts';
import { type Comparison, type DecodedExchange, outcomeEventOf, type Request, Scope } from './scope.ts';
import { sequenceOf } from './sent-records.ts';
import type { Removals, TopicState } from './topic-state.ts';
import { producerOf, type Transactions, unknownTransaction } from './transactions.ts';

const mostBatches = 1_000;

/** The id of the follower that sends a Fetch; negative for a consumer. */
export const followerOf = ({ replicaId, replicaState }: Tree): number =>
  Math.max(Number(replicaId ?? -1), Number((replicaState as Tree | undefined)?.replicaId ?? -1));

export class PartitionScope extends Scope {
  readonly topic: TopicState;
  readonly index: number;
  log: PartitionLog;
  /** The leaders outlive the topic, because a model deletes its topics before its failure is explained. */
  readonly roles = new PartitionRoles();
  lastRead: TimelineEvent | undefined;
  /** The replicas, as Metadata has named them last. */
  replicas: readonly number[] | undefined;
  fewestReplicas: number | undefined;
  /** The times of the faults and repairs after which all its replicas were described as in sync. */
  readonly inSyncAfterMs = new Set<number>();
  /** It has acknowledged records that no correct producer sends. */
  hasInvalidBatch = false;
  /** A Fetch response has skipped a record and served later ones. No replica that lags does that. */
  hasSkippedRecords = false;
  readonly #removals: readonly Removals[];
  readonly #mostOffsets: number;
  /** The batches of requests, until their responses. */
  readonly #sent = new WeakMap<Tree, readonly ParsedBatch[]>();
  /** The batches of idempotent producers, by their sequence. */
  readonly #batches = new Map<
    string | undefined,
    { readonly offset: number; readonly event: TimelineEvent }
  >();
  /** The leader, epoch and ISR that each node has named last. */
  readonly #views = new Map<number, string>();
  /** Decides whether a latest offset that is too low counts against a node, which may no longer lead. */
  readonly #latestProof = new RoleProof();
  #hasOnlyDurableWrites = true;
  #eligibleIds = '';
  #newest: { readonly view: string; readonly epoch: number; readonly event: TimelineEvent } | undefined;
  #latest: { readonly offset: number; readonly event: TimelineEvent } | undefined;

  constructor(topic: TopicState, index: number, defaults: Removals, mostOffsets: number) {
    super(`partition ${topic.name}-${index}`);
    this.topic = topic;
    this.index = index;
    this.#removals = [topic.removals, defaults];
    this.#mostOffsets = mostOffsets;
    this.log = this.#newLog();
  }

  get mayElectUncleanly(): boolean {
    return this.#removals.some(({ byUncleanElection }) => byUncleanElection);
  }

  /** Whether the guarantees of a durable topic apply to its answers. */
  get #isDurable(): boolean {
    const { wasDeleted, createdWith } = this.topic;
    return this.#hasOnlyDurableWrites && !wasDeleted && createdWith.get('min.insync.replicas') !== '1';
  }

  /** Forgets the records and leaders of the partition, because its topic is being deleted. */
  reset(): void {
    this.log = this.#newLog();
    for (const map of [this.#batches, this.#views]) map.clear();
    this.#newest = undefined;
    this.#latest = undefined;
  }

  /** Adds an event when a node names other eligible leader replicas than before. */
  #noteEligible(decoded: DecodedExchange, replicas: readonly number[]): void {
    const ids = replicas.toSorted((a, b) => a - b).join(', ');
    if (ids === this.#eligibleIds) return;
    this.#eligibleIds = ids;
    this.add(decoded, {
      kind: 'state',
      text: `names the eligible leader replicas [${ids}]`,
      caption: 'eligible',
    });
  }

  /**
   * Records the replicas, leader and ISR that a node has described. A change becomes an event, and a second
   * leader in one epoch a contradiction.
   */
  described(decoded: DecodedExchange, partition: Tree): void {
    const { leaderId, leaderEpoch, isrNodes, replicaNodes, eligibleLeaderReplicas } = partition;
    if (eligibleLeaderReplicas) this.#noteEligible(decoded, eligibleLeaderReplicas as number[]);

    this.replicas = replicaNodes as number[];
    this.fewestReplicas = Math.min(this.fewestReplicas ?? Infinity, this.replicas.length);
    if (decoded.lastFaultMs !== undefined && (isrNodes as number[]).length >= this.replicas.length)
      this.inSyncAfterMs.add(decoded.lastFaultMs);

    const leader = Number(leaderId);
    const epoch = Number(leaderEpoch ?? -1);
    const isr = (isrNodes as number[]).toSorted((a, b) => a - b);
    this.roles.described({ atMs: decoded.atMs, askedNode: decoded.node, leader, epoch, isr });

    const inEpoch = epoch < 0 ? '' : `, epoch ${epoch}`;
    const state = `${inEpoch}, ISR [${isr.join(', ')}]`;
    const view = `names ${leader < 0 ? 'no leader' : `node ${leader} as the leader`}${state}`;
    const named = {
      kind: 'other',
      text: view,
      caption: leader < 0 ? 'no leader' : `names ${leader}`,
    } as const;

    const before = this.#newest;
    const isKnown = view === before?.view || view === this.#views.get(decoded.node);
    this.#views.set(decoded.node, view);
    // The same view is a new event if the leader has restarted since, because it has then kept its role.
    const isStill = view === before?.view && decoded.hasRestarted(leader, before.event.atMs);
    if (isKnown && !isStill) return void this.mention(decoded, named);
    if (before && epoch < before.epoch && leader >= 0) return void this.add(decoded, named);

    const source = decoded.node === leader ? '' : ` (says node ${decoded.node})`;
    const role = `leader${inEpoch}`;
    const isSameTerm = before?.event.node === leader && before.event.role === role;
    const caption = isSameTerm && !isStill ? 'new ISR' : 'leader';
    const led = {
      node: leader,
      text: `is ${isStill ? 'still ' : ''}the leader${state}${source}`,
      caption,
      role,
    };
    const event = this.add(decoded, { ...(leader < 0 ? named : led), kind: 'role' });
    this.#newest = { view, epoch, event };

    if (epoch >= 0 && leader >= 0 && before?.event.role === role && !isSameTerm) {
      const text = `is the second leader in epoch ${epoch}${source}`;
      this.contradict({ event, earlier: before.event, text, about: decoded.api, onlyFor: 'GUA-023' });
    }
  }

  /** Records the batches of a Produce request, or the offset of a DeleteRecords request, when it is sent. */
  sending(sent: Request, asked: Tree): void {
    const { api, sentMs } = sent;
    if (api === 'DeleteRecords') {
      this.roles.firstDeletionMs = Math.min(this.roles.firstDeletionMs, sentMs);
      this.log.deletedBelow = Math.max(
        this.log.deletedBelow,
        asked.offset === -1n ? Infinity : Number(asked.offset),
      );
    }
    const batches = batchesOf(asked.records);
    this.#sent.set(asked, batches);
    const values = batches.flatMap((batch) => this.log.sent.add(batch, sentMs));
    if (api !== 'Produce') return;
    this.roles.sending(sent, values, batches[0] && sequenceOf(batches[0]));
    this.#hasOnlyDurableWrites &&= sent.request.acks === -1;
  }

  /** Notes that a ListOffsets request is being sent. */
  listing(sent: Request, { timestamp }: Tree): void {
    if (timestamp === -1n) this.#latestProof.asking(sent);
  }

  /**
   * Records a successful Produce as an event, and passes its records to the log, which must keep them after
   * acks=-1 unless their sequence was used for other records. A batch that no correct producer sends sets
   * `hasInvalidBatch`. The log gets no records of a deleted topic, or of a retry that is acknowledged at
   * another offset.
   */
  acknowledged(decoded: DecodedExchange, asked: Tree, row: Tree, writer: Transactions | undefined): void {
    const batches = this.#sent.get(asked) ?? [];
    const first = Number(row.baseOffset);
    const records = batches.flatMap((each) => each.records).map((each, at) => shortRecord(each, first + at));
    this.hasInvalidBatch ||= !batches.every(isValidBatch) || (decoded.version >= 3 && batches.length !== 1);
    if (records.length === 0 || first < 0) return void this.add(decoded, outcomeEventOf(decoded, 0));

    this.roles.acknowledged(decoded, first + records.length - 1);
    const batch = batches[0]!;
    const transaction = batch.transactional
      ? (writer?.of(decoded, producerOf(batch)) ?? unknownTransaction())
      : undefined;
    const isDurable = decoded.request.acks === -1;
    const plain = acknowledgement([[first, first + records.length - 1]]);
    const remark = [
      transaction ? ` in a transaction of producer ${batch.producerId}` : '',
      this.#batches.has(sequenceOf(batch)) ? ' for a batch that is sent again' : '',
      isDurable ? '' : ` with acks=${decoded.request.acks}`,
    ].join('');
    const words = remark === '' ? plain : { text: `${plain.text}${remark}`, caption: plain.caption };
    const producer = batch.producerId >= 0n && {
      producerId: Number(batch.producerId),
      producerEpoch: batch.producerEpoch,
    };
    const event = this.add(decoded, { kind: 'write', ...words, ...producer });

    if (this.topic.mayConcernDeleted(decoded)) return;
    if (this.#isDurable) this.#keepLatestOffset(decoded, batch, first);

    const isRequired = isDurable && !this.log.sent.isAmbiguous(batch);
    this.topic.requirePartitions(decoded, 1);
    const stored = { event, offset: first, value: records[0]!.value };
    if (isRequired && this.#isRetryElsewhere(sequenceOf(batch), stored)) return;
    for (const record of records)
      this.log.acknowledged({ ...record, event, sentMs: decoded.sentMs, transaction }, isRequired);
  }

  /**
   * Keeps the node's last answer about the latest offset. By acknowledging this batch the node has shown that
   * it still leads, so that answer counts.
   */
  #keepLatestOffset(decoded: DecodedExchange, batch: ParsedBatch, baseOffset: number): void {
    const answer = this.#latestProof.acknowledged(decoded);
    const latest = answer?.contradiction?.latest;
    // A leader that appends below the earlier offset has more than a high watermark that lags.
    const isLagging =
      latest &&
      (baseOffset >= latest.earlier || this.#batches.has(sequenceOf(batch))) &&
      this.log.mayLagAt(latest.returned, latest.earlier);
    this.keepAnswer('latest-offset', answer && isLagging ? { ...answer, isLagging } : answer);
  }

  /**
   * Records a successful Fetch as an event. For a consumer's Fetch it also compares the records, the gaps and
   * the end with the log, and updates the log's bounds. Returns when the first of its records was
   * acknowledged, or `Infinity` if none was.
   */
  served(decoded: DecodedExchange, asked: Tree, row: Tree): number {
    const { isolationLevel } = decoded.request;
    const follower = followerOf(decoded.request);
    const from = Number(asked.fetchOffset);
    const end = Number(row.highWatermark);
    const records = servedRecords(row);
    const range = records.length > 0 && ([records[0]!.offset, records.at(-1)!.offset] as const);
    const what = range ? offsetsText(...range) : `nothing from offset ${from}`;
    const stable = isolationLevel === 1 ? `, last stable offset ${row.lastStableOffset}` : '';
    const event = this.add(decoded, {
      kind: 'read',
      text: `serves ${what}${follower < 0 ? '' : ` to follower ${follower}`}, high watermark ${end}${stable}`,
      caption: range ? `read ${rangeText(...range)}` : `end ${end}`,
    });

    if (follower >= 0) this.roles.servedFollower(decoded, follower, from);
    if (follower >= 0 || this.topic.mayConcernDeleted(decoded)) return Infinity;
    const { log } = this;
    this.lastRead = event;
    log.highWatermark = end;
    if (Number(row.logStartOffset) >= 0) log.startOffset = Number(row.logStartOffset);
    if (isolationLevel === 1) log.lastStableOffset = Number(row.lastStableOffset);

    const isJudged = this.#isDurable && decoded.lastFaultMs !== undefined;
    for (const record of records.filter(({ offset }) => offset < from))
      log.servedBeforeFetchOffset(record, event);

    let next = from;
    for (const record of records.filter(({ offset }) => offset >= from)) {
      if (record.offset > next && !log.mayHaveGaps) {
        log.lacks(decoded, event, next, record.offset, from);
        this.hasSkippedRecords ||= this.contradictionIn(event) !== undefined;
      }
      if (isJudged) this.#judgeRecord(decoded, event, record, next);
      next = Math.max(next, record.offset + 1);
      log.served(decoded, record, event);
      // A record that is served withdraws the contradiction of its absence.
      if (this.contradictions.length > 0)
        this.contradictions = this.contradictions.filter(
          ({ isAbsence, offset, value }) => !isAbsence || offset !== record.offset || value !== record.value,
        );
    }

    if (end >= 0) log.lacks(decoded, event, range ? Math.max(end, next) : end);
    return log.firstAcknowledgedMs(records);
  }

  /**
   * Judges a fetched record that should have the offset `next`. A wrong one counts even from a replaced
   * leader, because an outdated log has neither other committed records nor gaps.
   */
  #judgeRecord(
    { sentMs, request, lastFaultMs }: DecodedExchange,
    event: TimelineEvent,
    { offset, value }: ServedRecord,
    next: number,
  ): void {
    const keepWrong = (question: Question, found: Omit<Contradiction, 'event' | 'about'>): void =>
      this.keepAnswer(question, { sentMs, contradiction: { ...found, event, about: 'data' } });

    const before = this.log.servedAt(offset);
    if (before && before.record.value !== value) {
      const text = `serves ${value} at offset ${offset}, not ${before.record.value}`;
      keepWrong('same-record', {
        earlier: before.event,
        text,
        offset,
        value: before.record.value,
        replacement: value,
      });
    } else if (before && before.event.atMs < lastFaultMs!)
      this.keepAnswer('same-record', { sentMs, contradiction: undefined });

    if (offset === next || request.isolationLevel === 1 || this.log.mayHaveGaps) return;
    const skipped = this.log.firstAcknowledged(next, offset, sentMs);
    if (skipped === undefined) return;
    const text = `${event.text}: offset ${skipped.offset} is missing`;
    keepWrong('next-record', {
      ...this.contradictionIn(event),
      earlier: skipped.event,
      text,
      offset: skipped.offset,
      value: skipped.value,
      isAbsence: true,
      isSkipped: true,
    });
  }

  /**
   * Records the result of ListOffsets, and a contradiction if the latest offset has gone back or excludes
   * settled records. The earliest offset becomes the start offset of the log.
   */
  listed(decoded: DecodedExchange, { timestamp }: Tree, { offset, oldStyleOffsets }: Tree): void {
    const found = Number((oldStyleOffsets as bigint[] | undefined)?.[0] ?? offset);
    const isStable = decoded.request.isolationLevel === 1;
    const names: Record<string, string> = { '-1': isStable ? 'last stable' : 'latest', '-2': 'earliest' };
    const name = names[String(timestamp)];
    const text = name
      ? `returns ${found} as the ${name} offset`
      : `returns offset ${found} for timestamp ${timestamp}`;
    const event = this.add(decoded, { kind: 'other', text, caption: `offset ${found}` });

    if (timestamp === -2n) this.log.startOffset = found;
    if (timestamp !== -1n || isStable || found < 0) return;
    this.log.lacks(decoded, event, found);

    if (decoded.request.replicaId === -1) {
      this.#latestProof.answered(decoded, ({ rank, event: earlier }) => {
        if (found >= rank) return undefined;
        const latest = { returned: found, earlier: rank };
        return { event, earlier, text: `${text}, after ${rank}`, about: decoded.api, latest };
      });
      this.#latestProof.stated(decoded.node, { rank: found, event });
    }

    const before = this.#latest;
    if (!before || found >= before.offset) this.#latest = { offset: found, event };
    else if (before.event.atMs < decoded.sentMs)
      this.contradict({
        event,
        earlier: before.event,
        text: `${text}, after ${before.offset}`,
        about: decoded.api,
      });
  }

  /** Records a successful DeleteRecords as an event. */
  deletedRecords(decoded: DecodedExchange, { lowWatermark }: Tree): void {
    this.add(decoded, {
      kind: 'other',
      text: `answers DeleteRecords: the log starts at offset ${lowWatermark}`,
      caption: `start ${lowWatermark}`,
      logStartOffset: Number(lowWatermark),
    });
  }

  /**
   * Records an error or a missing response. OFFSET_OUT_OF_RANGE also shows the absence of the fetched offset.
   */
  refused(decoded: DecodedExchange, { fetchOffset }: Tree, errorCode: number): void {
    const event = this.add(decoded, outcomeEventOf(decoded, errorCode));
    this.#latestProof.refused(decoded, errorCode);
    if (errorCode === NOT_LEADER_OR_FOLLOWER) this.roles.refusedRole(decoded);
    if (errorCode === OFFSET_OUT_OF_RANGE && fetchOffset !== undefined && !this.log.mayHaveGaps)
      this.log.lacks(decoded, event, Number(fetchOffset), Number(fetchOffset) + 1);
  }

  /** Returns the log's table of the values seen at each offset. */
  comparison(contradiction: Contradiction | undefined): Comparison {
    return this.log.comparison(contradiction);
  }

  /**
   * Remembers the offset of an idempotent batch, and returns whether it was acknowledged at another one
   * before, which is recorded as a contradiction. The records of a retry are required once, at their first
   * offsets. Only a read shows whether they were stored twice.
   */
  #isRetryElsewhere(
    sequence: string | undefined,
    stored: { event: TimelineEvent; offset: number; value: string },
  ): boolean {
    if (sequence === undefined) return false;
    const original = this.#batches.getOrInsert(sequence, stored);
    if (this.#batches.size > mostBatches) this.#batches.delete(this.#batches.keys().next().value);
    if (original.offset === stored.offset) return false;
    const text = `acknowledges the batch of offset ${original.offset} again, at offset ${stored.offset}`;
    this.contradict({ ...stored, earlier: original.event, text, about: 'data' });
    return true;
  }

  #newLog(): PartitionLog {
    return new PartitionLog(this.#removals, this.#mostOffsets, (contradiction) =>
      this.contradict(contradiction),
    );
  }
}
