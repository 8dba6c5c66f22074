/**
 * An unfinished broker may advertise API versions that it does not answer, and every test that uses one would
 * wait for its timeout. So a run tries the advertised versions once, and all its clusters then avoid the
 * unusable ones.
 *
 * The probe runs the case `metadata/usable-versions`. A failure counts as the first attempt of that case,
 * which runs again for its evidence. There is no probe if `--skip` names that case.
 */
import { digest } from '../../driver/chance.ts';
import type { Ending } from '../../driver/endings.ts';
import { type UnservedVersions, usableRange } from '../../driver/subject/ranges.ts';
import type { Session } from '../../driver/subject/session.ts';
import { answeredKinds } from '../../driver/subject/stalls.ts';
import { prefixOf } from '../../driver/subject/subject.ts';
import { thresholds } from '../../driver/thresholds.ts';
import type { Learnt } from '../../driver/topics/preconditions.ts';
import type { Trace } from '../../judging/verdict/attempt.ts';
import type { Test } from '../parameters.ts';
import { loadCases } from '../suite.ts';
import { execute } from './execute.ts';

export const probingCase = 'metadata/usable-versions';

/** Gets each API with unanswered versions as soon as it is found, because each takes some seconds. */
export interface ProbeListener {
  began?(session: Session): void;
  found(line: string): void;
}

/**
 * Whether the subject needs the probe. Apache Kafka and the built-in brokers serve what they advertise,
 * except for the limited ones.
 */
export const needsProbe = (address: string): boolean =>
  !/^(apache-kafka@|reference-process|builtin:(?!limited))/.test(address);

export class VersionProbe {
  /**
   * By API, the advertised versions without a usable response. Sessions refer to this object, so they also
   * see what is found after their start.
   */
  readonly unserved: Record<string, readonly number[]> = {};
  readonly failed: (Test & { readonly trace: Trace })[] = [];
  readonly leftovers: string[] = [];
  /** The other facts about the subject that the probe has learnt, for every cluster of the run. */
  readonly learnt: Learnt = {};
  /** The kinds of requests that the subject has answered. */
  readonly answered: string[] = [];
  /** How the cluster has ended under the probe, if it has. */
  loss: string | undefined;
  /**
   * The groups of APIs to try. They are the same for every selection, because a case may use an API that it
   * does not declare.
   */
  readonly #open: string[] = ['topics', 'coordinators'];
  readonly #listener: ProbeListener | undefined;

  constructor(listener?: ProbeListener) {
    this.#listener = listener;
  }

  get isDone(): boolean {
    return this.#open.length === 0;
  }

  /** Replaces the ending of the last attempt, which has lost its cluster, by the exit of a node. */
  noteExit(ending: Ending): void {
    const last = this.failed.pop()!;
    this.failed.push({ ...last, trace: { ...last.trace, ending } });
  }

  /**
   * Runs the probing case on this cluster, and records its failures and the versions without a usable
   * response. It stops if the cluster ends.
   */
  async runOn(session: Session): Promise<void> {
    this.#listener?.began?.(session);
    const definition = (await loadCases([probingCase]))[0]!;
    const { subject, advertised, release, deadlines } = session;
    const salt = subject.clock === 'real' ? `${Date.now()}-${process.pid}` : '';

    for (const apis of this.#open.splice(0)) {
      const common: Session['common'] = (api) => usableRange(advertised, api, release, learnt.unserved);
      const learnt = watched(this.unserved, (unserved) => {
        for (const line of unservedLines({ common, unserved })) this.#listener?.found(line);
      });
      Object.assign(learnt, this.learnt);

      const planned = { definition, axis: { apis } };
      const { trace, leftovers, frames } = await execute({
        ...planned,
        session: { ...session, learnt, common, answered: this.answered },
        seed: 1,
        prefix: `${prefixOf(subject.limits)}${digest(`probe${salt}`).slice(0, 8)}-`,
        tidy: subject.keepsTopics ?? !subject.capabilities.has('restart'),
        limitMs: Math.max(thresholds.caseMs, deadlines.scaled(thresholds.caseMs)),
      });

      this.leftovers.push(...leftovers);
      if (session.hasServed) this.answered.push(...answeredKinds(frames));
      if (learnt.createsNamedTopics) this.learnt.createsNamedTopics = true;
      const hasFailed = trace.observations.some(({ passed, excusedBy }) => !passed && !excusedBy);
      if (trace.ending?.kind === 'gone') this.loss = trace.ending.message;
      if (hasFailed || this.loss) this.failed.push({ ...planned, trace });
      if (this.loss) return;
      if (hasFailed) Object.assign(this.unserved, learnt.unserved);
    }
  }
}

/**
 * Returns the object in which the case stores what it learns about the subject. It calls `added` with the
 * APIs whose unserved versions the case has just set.
 */
function watched(first: UnservedVersions, added: (versions: UnservedVersions) => void): Learnt {
  let known = first;
  return {
    get unserved(): UnservedVersions {
      return known;
    },
    set unserved(now: UnservedVersions) {
      const changed = Object.entries(now).filter(([api, versions]) => versions !== known[api]);
      known = now;
      added(Object.fromEntries(changed));
    },
  };
}

/** Describes the unserved versions in one line for each API, with the versions that the cases use instead. */
export const unservedLines = ({ common, unserved = {} }: Pick<Session, 'common' | 'unserved'>): string[] =>
  Object.entries(unserved).map(([api, versions]) => {
    const left = common(api);
    const instead = left ? `use v${left.min} to v${left.max}` : 'do without this API';
    return `${api} v${versions.join(', v')}: advertised, but without a usable response. The cases ${instead}.`;
  });
