/**
 * Goal    a correct history has no anomaly, and each kind of damage gives its own anomaly and no other.
 * Method  generates what clients see of a correct broker, with lost responses, retries and truncated records.
 *         Then damages it at a random place.
 */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { type AnomalyKind, anomalies } from './anomalies.ts';
import { HistoryChecker } from './check-history.ts';

const topic = 't';
const partitions = [0, 1];
const isolations = ['read_uncommitted', 'read_committed'];

/** A correct broker, and the history of its clients. */
class Workload {
  operations = [];
  /** By partition and offset. The marker of a transaction has no value. */
  logs = partitions.map(() => []);
  /** Whether each ended transaction was committed. */
  outcomes = new Map();
  #open = new Map();
  #positions = new Map();
  #late = [];
  #count = 0;
  #committedOffset = 0;

  constructor(numbers: number[]) {
    this.pick = (choices) => {
      fc.pre(choices.length > 0);
      return choices[numbers.pop() % choices.length];
    };
    const steps = [this.#send, this.#send, this.#send, this.#poll, this.#poll, this.#end, this.#commit];
    for (let step = 0; step < 80; step++) this.pick(steps).call(this);
    for (const process of this.#open.keys()) this.#end(process);
    for (const isolation of isolations)
      for (const partition of partitions) this.#poll(isolation, partition, true);
  }

  #send() {
    const process = this.pick(['plain', 'leader-only', 'idempotent', 'transactor-1', 'transactor-2']);
    if (process.startsWith('transactor') && !this.#open.has(process))
      this.#open.set(process, `t${this.#count++}`);
    const transaction = this.#open.get(process);
    const partition = this.pick(partitions);
    const log = this.logs[partition];
    const values = Array.from({ length: this.pick([1, 2]) }, () => `v${this.#count++}`);
    const result = this.pick(['ok', 'ok', 'ok', 'unknown', 'failed']);
    const acks = process === 'leader-only' ? 'leader' : 'all';
    const offset = result === 'ok' ? this.pick([log.length, undefined]) : undefined;
    const idempotent = process === 'idempotent' || transaction !== undefined;
    const send = {
      op: 'send',
      process,
      topic,
      partition,
      values,
      result,
      offset,
      acks,
      idempotent,
      transaction,
    };
    const append = () => log.push(...values.map((value) => ({ value, send })));
    if (result !== 'failed' && ((result === 'ok' && acks === 'all') || this.pick([true, false]))) append();
    this.#late.pop()?.();
    // Without idempotence, an attempt that timed out may be appended after the next send.
    if (result !== 'failed' && !idempotent && this.pick([true, false])) this.#late.push(append);
    // A reader may get the records before the producer gets its response.
    if (this.pick([true, false, false])) this.#poll();
    this.operations.push(send);
  }

  #end(process = this.pick(['transactor-1', 'transactor-2'])) {
    const transaction = this.#open.get(process);
    if (!this.#open.delete(process)) return;
    const outcome = this.pick(['committed', 'committed', 'aborted']);
    this.outcomes.set(transaction, outcome === 'committed');
    for (const log of this.logs) log.push({});
    this.#poll();
    this.operations.push({ op: 'end', transaction, result: this.pick([outcome, 'unknown']) });
  }

  #poll(isolation = this.pick(isolations), partition = this.pick(partitions), final = false) {
    const process = `${final ? 'last' : 'reader'}-${isolation}-${partition}`;
    const place = { process, topic, partition };
    const log = this.logs[partition];
    const firstOpen = log.findIndex(({ send }) => send?.transaction && !this.outcomes.has(send.transaction));
    const lastStableOffset = firstOpen < 0 ? log.length : firstOpen;
    const seesAll = isolation === 'read_uncommitted';
    const end = seesAll ? log.length : lastStableOffset;
    let from = this.#positions.get(process);
    if (from === undefined || this.pick([true, false, false])) {
      from = final ? 0 : this.pick([0, end >> 1, end]);
      this.operations.push({ op: 'seek', ...place, offset: from });
    }
    this.#positions.set(process, end);
    const records = log
      .slice(from, end)
      .flatMap(({ value, send }, at) =>
        send && (seesAll || this.outcomes.get(send.transaction) !== false) ? [[from + at, value]] : [],
      );
    const watermarks = { leaderEpoch: 0, lastStableOffset, highWatermark: log.length };
    const transaction = this.#open.get(`transactor-${partition + 1}`);
    this.operations.push({ op: 'poll', ...place, records, isolation, final, transaction, ...watermarks });
  }

  #commit() {
    const place = { process: 'member', group: 'g', topic, partition: 0 };
    const offset = ++this.#count;
    const result = this.pick(['ok', 'unknown', 'failed']);
    if (result === 'ok' || (result === 'unknown' && this.pick([true, false]))) this.#committedOffset = offset;
    this.operations.push(
      { op: 'own', ...place, generation: offset },
      { op: 'commit', ...place, offset, result },
      { op: 'committed', ...place, offset: this.#committedOffset },
    );
  }

  all(op: string, fits = () => true) {
    return this.operations.filter((each) => each.op === op && fits(each));
  }

  any(op: string, fits = undefined) {
    return this.pick(this.all(op, fits));
  }

  /** A send with acks=all that was acknowledged. */
  anyDurable(fits) {
    return this.any('send', (send) => send.result === 'ok' && send.acks === 'all' && fits(send));
  }

  /** What the producer knows of the end of the transaction of this send. */
  endOf({ transaction }) {
    return this.all('end', (end) => end.transaction === transaction)[0]?.result;
  }

  insertAfter(operation, ...added) {
    this.operations.splice(this.operations.indexOf(operation) + 1, 0, ...added);
  }

  hide(hidden: string, polls = this.all('poll')) {
    for (const poll of polls) poll.records = poll.records.filter(([, value]) => value !== hidden);
  }

  /** A poll of a new process that gets the first record of the send. */
  readOf({ partition, values: [value] }, more = {}) {
    const records = [[this.logs[partition].findIndex((entry) => entry.value === value), value]];
    return { op: 'poll', process: value, topic, partition, records, isolation: 'read_committed', ...more };
  }
}

const hasRecords = ({ records }) => records.length > 0;
const anyCommitted = (w: Workload) => w.anyDurable(({ transaction }) => w.outcomes.get(transaction));

const damages: Record<AnomalyKind, (workload: Workload) => void> = {
  'lost-record': (w) =>
    w.hide(w.pick(w.anyDurable((send) => !send.transaction || w.endOf(send) === 'committed').values)),
  'skipped-record': (w) => {
    const { values } = w.anyDurable((send) => !send.transaction);
    const isolation = w.pick(isolations);
    w.hide(
      w.pick(values),
      w.all('poll', (poll) => poll.isolation === isolation),
    );
  },
  'changed-record': (w) => {
    const poll = w.any('poll', (each) => !each.final && hasRecords(each));
    w.pick(poll.records)[1] = 'changed';
  },
  'duplicate-record': (w) => {
    const { partition, values } = w.anyDurable(({ process }) => process === 'idempotent');
    for (const poll of w.all('poll', (each) => each.final && each.partition === partition))
      poll.records.push([poll.highWatermark++, values[0]]);
  },
  'aborted-read': (w) => {
    const send = anyCommitted(w);
    if (w.pick([true, false])) send.result = 'failed';
    else w.any('end', ({ transaction }) => transaction === send.transaction).result = 'aborted';
  },
  'torn-transaction': (w) => {
    const send = anyCommitted(w);
    w.anyDurable((other) => other !== send && other.transaction === send.transaction);
    w.any('end', ({ transaction }) => transaction === send.transaction).result = 'unknown';
    w.hide(
      w.pick(send.values),
      w.pick([w.all('poll'), w.all('poll', (poll) => poll.isolation === 'read_committed')]),
    );
  },
  'uncommitted-read': (w) => {
    const send = anyCommitted(w);
    w.operations.splice(w.operations.indexOf(send), 0, w.readOf(send));
  },
  'own-uncommitted-read': (w) => {
    const send = anyCommitted(w);
    w.insertAfter(send, w.readOf(send, { transaction: send.transaction }));
  },
  'circular-read': (w) => {
    const [one, other] = [anyCommitted(w), anyCommitted(w)];
    fc.pre(one.transaction !== other.transaction);
    w.insertAfter(one, w.readOf(other, { transaction: one.transaction }));
    w.insertAfter(other, w.readOf(one, { transaction: other.transaction }));
  },
  'send-order': (w) => {
    const one = w.anyDurable((send) => !send.transaction);
    const other = w.anyDurable(
      (send) => send !== one && send.process === one.process && send.partition === one.partition,
    );
    const [at, otherAt] = [one, other].map((send) => w.operations.indexOf(send));
    w.operations = w.operations.with(at, other).with(otherAt, one);
  },
  'read-order': (w) => {
    const { records } = w.any('poll', hasRecords);
    records.push(w.pick(records));
  },
  'watermark-back': (w) => {
    const poll = w.any('poll', hasRecords);
    w.insertAfter(poll, { ...poll, records: [], lastStableOffset: 0, highWatermark: poll.highWatermark - 1 });
  },
  'watermark-order': (w) => {
    const poll = w.any('poll');
    poll[w.pick(['logStartOffset', 'lastStableOffset'])] = poll.highWatermark + 1;
  },
  'two-owners': (w) => w.operations.push({ ...w.any('own'), process: 'another' }),
  'lost-commit': (w) => {
    const { offset } = w.any('commit', ({ result }) => result === 'ok');
    w.any('committed', (read) => read.offset >= offset).offset = 0;
  },
};

async function expectAfter(
  change: (workload: Workload) => void,
  kinds: readonly string[],
  numRuns: number,
): Promise<void> {
  const holds = async (seed: number): Promise<void> => {
    const workload = new Workload(await fc.sample(fc.noBias(fc.nat()), { seed, numRuns: 1_000 }));
    change(workload);
    const checker = new HistoryChecker();
    for (const operation of workload.operations) checker.take(operation);
    const { counts, anomalies: found } = checker.end();
    expect(Object.keys(counts), JSON.stringify(found)).toEqual(kinds);
  };
  await fc.assert(fc.property(fc.noShrink(fc.noBias(fc.nat())), holds), { numRuns });
}

test('a correct history has no anomaly', () => expectAfter(() => undefined, [], 200));

test('a correct history has no anomaly if it ends early', () =>
  expectAfter((w) => w.operations.splice(w.pick([...w.operations.keys()])), [], 100));

test('a correct history has no anomaly if records were deleted before they were read', async () => {
  const deleteRecords = (w: Workload): void => {
    const before = w.pick([...w.logs[0].keys()]);
    for (const poll of w.all('poll', ({ partition }) => partition === 0))
      poll.records = poll.records.filter(([offset]) => offset >= before);
    w.operations.push({ op: 'delete', topic, partition: 0, before });
  };
  await expectAfter(deleteRecords, [], 100);
});

test.each(Object.keys(anomalies))('%s is found at a random place', (kind) =>
  expectAfter(damages[kind], [kind], 25),
);
