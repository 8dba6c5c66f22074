/** The names of the topics of a soak. A long soak takes new ones from time to time. */
import { prefixOf } from '../driver/subject/operations.ts';
import type { Session } from '../driver/subject/session.ts';

export class TopicNames {
  /** Whether the topics stay when the subject stops. */
  readonly outliveSoak: boolean;
  /** The beginning of all names. */
  readonly stem: string;
  /** The beginning of the names of the empty topics that are created during the faults. */
  readonly ofEmpty: string;
  /** The topic of the load. */
  current: string;
  /** That of its transactions, if the cluster serves them. */
  transactional: string | undefined;
  readonly former: string[] = [];
  /** The names that the current clients of the rounds have taken. */
  readonly ofRounds = new Set<string>();

  constructor({ subject, limits }: Session, wanted = 'soak') {
    this.outliveSoak = subject.keepsTopics ?? !subject.capabilities.has('lifecycle');
    this.stem =
      this.outliveSoak || limits?.prefix ? `${prefixOf(limits)}${wanted}-${Date.now().toString(36)}` : wanted;
    this.current = this.stem;
    this.ofEmpty = `${this.stem}-created-`;
  }

  get inUse(): string[] {
    return [this.current, this.transactional ?? []].flat();
  }

  /** Returns a name for a client of the rounds, and adds it to `ofRounds`. */
  forRounds(suffix: string): string {
    const name = `${this.current}-${suffix}`;
    this.ofRounds.add(name);
    return name;
  }

  /** Takes new names. */
  renew(faultsDone: number): void {
    this.former.push(...this.inUse);
    this.transactional = undefined;
    this.current = `${this.stem}-after-${faultsDone}`;
  }
}
