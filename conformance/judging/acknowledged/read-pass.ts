/**
 * At the end of a test the runner reads the acknowledged data back, in several passes if some of it is late.
 * The readers share what is here: the client, the time limits, and the leaders that the current pass knows.
 *
 * Units   milliseconds of the journal.
 */
import { chanceOf } from '../../driver/chance.ts';
import { thresholds } from '../../driver/thresholds.ts';
import type { ResponseOf } from '../../wire/messages.ts';
import type { Reader } from './reader.ts';
import type { Journal } from './state/journal.ts';
import type { PartitionScope } from './state/partition-scope.ts';

export class ReadPass {
  readonly reader: Reader;
  readonly journal: Journal;
  /** The name of the new topic and the new group with which the read tells lost data from late data. */
  readonly controlName: string;
  /** When the whole read began. */
  readonly readBeganMs: number;
  /** When the current pass began. */
  beganMs = 0;
  /** The subject's wall clock at the last `describe`, by which records expire. */
  wallMs = 0;
  readonly #suspectSinceMs = new Map<object, number>();
  #descriptions = 0;

  constructor(reader: Reader, journal: Journal, controlName: string) {
    this.reader = reader;
    this.journal = journal;
    this.controlName = controlName;
    this.readBeganMs = journal.nowMs();
  }

  /** How long a wrong state must last before it counts. */
  get settleMs(): number {
    return Math.max(thresholds.settleMs, this.reader.session.deadlines.scaled(thresholds.settleMs));
  }

  /** Whether the settling time has passed since the first call for this topic, partition or group. */
  hasLasted(suspect: object): boolean {
    const nowMs = this.journal.nowMs();
    return nowMs - this.#suspectSinceMs.getOrInsert(suspect, nowMs) >= this.settleMs;
  }

  leaderOf({ topic, index }: PartitionScope): number | undefined {
    return this.reader.leaders.get(`${topic.name} ${index}`);
  }

  /**
   * Asks the running brokers for the topics, and notes their leaders and the wall clock. If brokers name
   * different leaders, each is believed in turn. Returns the responses, and how long they took.
   *
   * Most reads need one pass, so the first one ends as soon as the brokers that were asked agree.
   */
  async describe(names: readonly string[]): Promise<{ responses: Description[]; tookMs: number }> {
    const { running, client, leaders } = this.reader;
    const isFirst = this.#descriptions === 0;
    // Each read begins with another broker, so that a run asks them all.
    const turn = (chanceOf(0, this.controlName)(running.length) + this.#descriptions++) % running.length;
    this.wallMs = (await client.now()).wallMs;

    const beganMs = this.journal.nowMs();
    const responses = new Map<number, Description>();
    for (let waiting = [...running.slice(turn), ...running.slice(0, turn)]; waiting.length > 0;) {
      const named = isFirst ? [...responses.values()].flatMap(leadersIn) : [];
      const node = waiting.find((each) => named.includes(each)) ?? waiting[0]!;
      responses.set(node, await this.reader.describe(node, names));
      waiting = isFirst && agree(responses, running.length) ? [] : waiting.filter((each) => each !== node);
    }
    const tookMs = this.journal.nowMs() - beganMs;

    for (const { name, partitions } of [...responses.values()].flatMap((each) => each?.topics ?? []))
      for (const { partitionIndex, leaderId } of partitions.filter((row) => running.includes(row.leaderId)))
        leaders.set(`${name} ${partitionIndex}`, leaderId);
    this.journal.catchUp();
    return { responses: [...responses.values()], tookMs };
  }
}

/** The Metadata of one broker; `undefined` if it has not answered. */
type Description = ResponseOf<'Metadata'> | undefined;

/** Returns the leader of each partition, with -1 for a missing response, topic or leader. */
const leadersIn = (response: Description): number[] =>
  response?.topics.flatMap(({ partitions }) =>
    partitions.length === 0 ? -1 : partitions.map(({ leaderId }) => leaderId),
  ) ?? [-1];

/** Whether a majority of the brokers has named the same leaders, and these leaders are among them. */
function agree(responses: ReadonlyMap<number, Description>, brokers: number): boolean {
  const [first, ...others] = [...responses.values()].map(leadersIn);
  return (
    2 * responses.size > brokers &&
    first!.every((leader) => responses.has(leader)) &&
    others.every((leaders) => leaders.join() === first!.join())
  );
}
