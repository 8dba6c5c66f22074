/**
 * What follows the faults of a soak, one set of topics at a time: everything is read again, the checker of
 * acknowledged data decides what was kept, and the files of the replicas are compared.
 */

import type { Cluster } from '../driver/subject/cluster.ts';
import { probe, type Session } from '../driver/subject/session.ts';
import { CaseData } from '../judging/acknowledged/case-data.ts';
import { endFaults } from '../judging/acknowledged/end-faults.ts';
import type { Journal } from '../judging/acknowledged/state/journal.ts';
import { unreadableKey } from '../judging/acknowledged/unreadable.ts';
import { dataVerdict } from '../judging/acknowledged/verdict.ts';
import type { Finding } from '../judging/verdict/soak-outcome.ts';
import { type EnduringClient, finalReadMs } from './enduring-client.ts';
import type { History } from './history.ts';
import { storedLogs } from './log-files.ts';
import { logProblems } from './replica-logs.ts';
import type { SoakVerdict } from './soak-verdict.ts';

interface Parts {
  readonly session: Session;
  readonly journal: Journal;
  readonly history: History;
  readonly verdict: SoakVerdict;
  readonly tell: (line: string) => void;
}

export class FinalChecks {
  readonly controlTopics: string[] = [];
  readonly #parts: Parts;
  readonly #data: CaseData;

  constructor(parts: Parts, stem: string, isOfLoad: (topic: string) => boolean) {
    const { session, journal } = parts;
    // The soak takes new topics before their records take too much memory.
    journal.scopes().topics.mostOffsets = Number.POSITIVE_INFINITY;
    const demands = { isJudged: isOfLoad, survivesAll: true, playsRounds: true };
    this.#data = new CaseData(session, journal, demands, (number) => `${stem}-control-${number}`);
    this.#parts = parts;
  }

  /** The number of violations after which the data of the current topics is wrong. */
  get wrongDataCount(): number {
    return this.#data.acknowledged.findings.length + Number(this.#data.unreadable !== undefined);
  }

  /** The violations of the acknowledged data of the current topics, and the wrong answers about it. */
  get findings(): Finding[] {
    const failed = dataVerdict(this.#data).observations.filter(({ passed }) => !passed);
    return failed.map(({ requirement, consequence, at, actual, after: exchanges = [], partition, key }) => ({
      requirement,
      consequence,
      message: `${at} is ${actual}`,
      exchanges,
      partition,
      isUnreadable: key === unreadableKey,
    }));
  }

  /** It needs only leaders, and each of the clients' reads goes on whatever happens to the others. */
  async readBack(beginReads: (hasRecovered: boolean) => Promise<void>[]): Promise<void> {
    const { session, journal, history, verdict, tell } = this.#parts;
    const hasRecovered = verdict.isHealthy;
    const nodes = [...(session.controllers ?? []), ...session.nodes.map(({ id }) => id)];
    const refusal = hasRecovered ? undefined : await endFaults(journal.watch, session, nodes);
    if (refusal !== undefined && !(await hasLiveBroker(session))) {
      tell('nothing can be read again, because no broker starts');
      await this.#data.giveUp(refusal);
      const { found, lost, unread } = this.#data.readBack!;
      history.finalRead.unread += found + lost + unread;
      return;
    }
    tell('reading everything again');
    await Promise.all(beginReads(hasRecovered).map((read) => read.catch(verdict.noteUndecided)));
    await this.readAcknowledged();
  }

  async readAcknowledged(): Promise<void> {
    const { session, journal, history, verdict } = this.#parts;
    await this.#data.read(journal.nowMs() + session.deadlines.scaled(finalReadMs));
    const { found, lost, unread } = this.#data.readBack!;
    history.finalRead.read += found;
    history.finalRead.unread += lost + unread;
    this.controlTopics.push(...this.#data.controlTopics);
    const unserved = journal.scopes().all.find(({ isUnreadable }) => isUnreadable);
    verdict.undecided ??=
      this.#data.whyUnread ?? (unserved && `${unserved.name} does not return what it has just acknowledged`);
    for (const finding of this.findings) history.note(finding);
  }

  /**
   * The last records may still be on their way to some followers, so a difference counts only when it stays.
   */
  async compareReplicas(cluster: Cluster, client: EnduringClient, topic: string): Promise<void> {
    const { history, tell } = this.#parts;
    tell('comparing the logs of all replicas');
    for (const [partition, acknowledged] of history.acknowledged.entries()) {
      const compare = async (): Promise<string[]> =>
        logProblems(acknowledged, await storedLogs(cluster, topic, partition));
      for (const problem of await client.lastWithin(10_000, compare, ({ length }) => length === 0))
        history.note({ message: `partition ${partition}: ${problem}` });
    }
  }
}

async function hasLiveBroker(session: Session): Promise<boolean> {
  for (const { id } of session.nodes) if ((await probe(session, id)).alive) return true;
  return false;
}
