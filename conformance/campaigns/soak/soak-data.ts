/** The verdict of a soak on its acknowledged data. The checker of the cases gives it, one round of topics at a time. */
import { CaseData } from '../../acknowledged/case-data.ts';
import type { Journal } from '../../acknowledged/state/journal.ts';
import { dataVerdict } from '../../acknowledged/verdict.ts';
import type { Session } from '../../driver/subject/session.ts';
import { finalReadMs } from './enduring-client.ts';
import type { FinalRead, Finding } from './history.ts';

export class SoakData {
  /** Of the rounds that were read. */
  readonly finalRead = { read: 0, unread: 0 } satisfies FinalRead;
  readonly controlTopics: string[] = [];
  readonly #journal: Journal;
  readonly #data: CaseData;
  readonly #session: Session;

  constructor(session: Session, journal: Journal, stem: string, isOfLoad: (topic: string) => boolean) {
    // A round ends before its records take too much memory.
    journal.scopes().topics.mostOffsets = Number.POSITIVE_INFINITY;
    const demands = { isJudged: isOfLoad, survivesAll: true };
    this.#data = new CaseData(session, journal, demands, (number) => `${stem}-control-${number}`);
    this.#journal = journal;
    this.#session = session;
  }

  /** Of the current round. */
  get findings(): Finding[] {
    const failed = dataVerdict(this.#data).observations.filter(({ passed }) => !passed);
    return failed.map(({ requirement, consequence, at, actual, after: exchanges = [], partition }) => ({
      requirement,
      consequence,
      message: `${at} is ${actual}`,
      exchanges,
      partition,
    }));
  }

  /** Counts the data of the current round as unread. */
  async giveUp(why: string): Promise<void> {
    await this.#data.giveUp(why);
    const { found, lost, unread } = this.#data.readBack!;
    this.finalRead.unread += found + lost + unread;
  }

  /** Returns why some data could not be read. */
  async read(): Promise<string | undefined> {
    await this.#data.read(this.#journal.nowMs() + this.#session.deadlines.scaled(finalReadMs));
    const { found, lost, unread } = this.#data.readBack!;
    this.finalRead.read += found;
    this.finalRead.unread += lost + unread;
    this.controlTopics.push(...this.#data.controlTopics);
    const unserved = this.#journal.scopes().all.find(({ isUnreadable }) => isUnreadable);
    return (
      this.#data.whyUnread ?? (unserved && `${unserved.name} does not return what it has just acknowledged`)
    );
  }
}
