/**
 * Starts, replaces and stops the cluster of one subject. A *host* has at most one cluster at a time, so a run
 * has several hosts if the subject can run several clusters.
 *
 * Every call to the subject passes through the host's wrappers. They count the work, note the faults, notice
 * nodes that exit, and remember changed settings. A cluster that does not start, or does not answer, throws
 * `SubjectUnavailable`.
 */

import { KafkaClient } from '../../driver/client/kafka-client.ts';
import { Transcript } from '../../driver/client/transcript.ts';
import { deadlinesOf } from '../../driver/deadlines.ts';
import { CaseEnded, type Ending, OperationFailed } from '../../driver/endings.ts';
import { AdapterError } from '../../driver/library/subject.ts';
import { perform } from '../../driver/subject/perform.ts';
import { type Recognition, recognise } from '../../driver/subject/recognition.ts';
import {
  answersMetadata,
  measureRoundTrip,
  openSession,
  outage,
  type Session,
} from '../../driver/subject/session.ts';
import { stallAt } from '../../driver/subject/stalls.ts';
import { type NodeExit, type Subject, SubjectUnavailable } from '../../driver/subject/subject.ts';
import { thresholds } from '../../driver/thresholds.ts';
import { endFaults } from '../../judging/acknowledged/end-faults.ts';
import { ClusterWatch } from '../../judging/acknowledged/state/cluster-watch.ts';
import type { Claims } from '../../judging/claims.ts';
import { untilEnded } from '../../judging/timeline/node-output.ts';
import type { ClusterSpec } from '../case-groups.ts';
import { CaseSubject } from './case-subject.ts';
import { ExitCauses } from './exits/exit-causes.ts';
import { NodeExits } from './exits/node-exits.ts';
import { ChangedSettings } from './settings/changed-settings.ts';
import type { VersionProbe } from './version-probe.ts';
import { countedIn, noWork, type WorkCounter } from './work.ts';

const returnStepMs = 500;

export interface HostOptions {
  readonly timeoutScale: number;
  readonly claims: Claims;
  readonly probe?: VersionProbe | undefined;
  /** Counts all that is asked of the subject. */
  readonly work?: WorkCounter;
  /** Is called when the use of a cluster ends, with the exit of a node that no case has reported. */
  readonly onClusterEnd?: (host: ClusterHost, exit: NodeExit | undefined) => void;
  /** Gets the sentences about settings that stay changed. */
  readonly listener?: { note(text: string): void };
}

/** A subject with at most one running cluster. */
export class ClusterHost {
  readonly subject: Subject;
  readonly watch: ClusterWatch;
  readonly exitCauses: ExitCauses;
  readonly exits: NodeExits;
  readonly settings: ChangedSettings;
  /** The ending of the first case that has found this cluster crashed or no longer serving. */
  loss: Ending | undefined;
  /** The number of topics that cases could not delete on this cluster. */
  leftovers = 0;
  /** The kinds of requests that this cluster has answered. */
  readonly answered = new Set<string>();
  onStarted: (() => void) | undefined;
  readonly #options: HostOptions;
  #session: Session | undefined;
  /** The settings and the number of nodes that were requested for the present or last cluster. */
  #spec: ClusterSpec = { config: {}, nodes: 1 };
  /** The number of brokers that the subject has started last, which may be more than were asked for. */
  #size = 0;
  #isUnused = false;
  #isClosed = false;
  #hasStarted = false;
  #hasServed: boolean | undefined;
  #recognition: Recognition | undefined;

  constructor(subject: Subject, options: HostOptions) {
    const counted = countedIn(options.work ?? noWork(), subject);
    this.exitCauses = new ExitCauses(counted, () => this.watch.calls, options.timeoutScale);
    this.watch = new ClusterWatch(this.exitCauses.subject);
    this.settings = new ChangedSettings(this.watch.subject, () => this.#session);
    this.subject = this.settings.subject;
    this.exits = new NodeExits(this.watch, (exit) => {
      this.exitCauses.endCluster();
      options.onClusterEnd?.(this, exit);
    });
    this.#options = options;
  }

  /** The session of the running cluster. It throws `SubjectUnavailable` if none runs. */
  get session(): Session {
    if (!this.#session) throw new SubjectUnavailable(`${this.subject.name} runs no cluster.`);
    return this.#session;
  }

  /** Whether the cluster of this session, or else any cluster, runs now. */
  runs(session?: Session): boolean {
    return this.#session !== undefined && this.#session === (session ?? this.#session);
  }

  /** Whether topics outlive the cluster, so that cases must delete theirs. */
  get keepsTopics(): boolean {
    return this.subject.keepsTopics ?? !this.subject.capabilities.has('restart');
  }

  /** Whether its cluster runs, and no case has used it. */
  get isUnused(): boolean {
    return this.#isUnused;
  }

  /** Whether it has ever started a cluster. */
  get hasStarted(): boolean {
    return this.#hasStarted;
  }

  /**
   * Stops the present cluster, starts a fresh one, and returns its round trip in milliseconds. It throws
   * `SubjectUnavailable` if that fails, or the host is closed.
   */
  async start({ config = {}, nodes = 1, controllers, secured }: Partial<ClusterSpec>): Promise<number> {
    if (this.#isClosed) throw new SubjectUnavailable('The run has ended.');

    await this.stop();
    this.loss = undefined;
    this.leftovers = 0;
    this.answered.clear();
    this.#spec = { config, nodes, controllers, secured };

    try {
      return await this.#open(this.#spec);
    } catch (error) {
      if (error instanceof OperationFailed) throw new SubjectUnavailable(error.error.message);
      if (error instanceof AdapterError || error instanceof CaseEnded)
        throw new SubjectUnavailable(error.message);
      throw error;
    }
  }

  /** Lets the adapter start the cluster, opens its session, and returns its round trip in milliseconds. */
  async #open(spec: ClusterSpec): Promise<number> {
    const { timeoutScale, claims, probe } = this.#options;
    const { subject } = this;
    const { config, secured } = spec;
    const { nodes, controller, zookeeper, ...others } = await perform(subject, 'cluster.start', {
      config: { ...config },
      ...(spec.nodes === 1 ? {} : { nodes: spec.nodes }),
      ...(spec.controllers === undefined ? {} : { controllers: spec.controllers }),
      ...(secured && { secured }),
    });
    const firstDeadlines = deadlinesOf(subject.clock, timeoutScale, 0);
    const first = await openSession(subject, nodes, firstDeadlines, claims.release, probe?.unserved);

    // The request that recognises Apache Kafka may end an unfinished broker. The tests then get a new one.
    if (this.#recognition === undefined) {
      this.#recognition = await recognise(first);
      if (this.#recognition.isUnanswered && subject.capabilities.has('restart')) {
        if (subject.exits) await this.exits.endCluster();
        await subject.call('cluster.stop', {});
        return await this.start(spec);
      }
    }

    Object.assign(first.learnt!, probe?.learnt);
    const roundTripMs = await measureRoundTrip(subject, nodes[0]!.id);
    const deadlines = deadlinesOf(subject.clock, timeoutScale, roundTripMs);
    const controllers = others.controllers ?? (controller === undefined ? [] : [controller]);
    const recognisedAs = this.#recognition.release;
    const session = { ...first, controllers, zookeeper: zookeeper?.id, config, deadlines, recognisedAs };
    // A further request would change what happens in a simulation with the same seed.
    const asksForMetadata = subject.clock === 'real' && !secured;
    if (asksForMetadata) this.#hasServed ??= await answersMetadata(session, nodes[0]!.id);
    this.#session = await withControllerFirst(
      asksForMetadata && this.#hasServed ? { ...session, hasServed: true } : session,
    );

    this.#size = nodes.length;
    this.#isUnused = true;
    this.#hasStarted = true;
    this.onStarted?.();
    return roundTripMs;
  }

  /**
   * Runs the version probe, unless there is none or it is done. Afterwards it replaces a cluster that the
   * probe has ended, if it can, and a simulated one, so that a seed always gives a case the same events.
   */
  async probeVersions(): Promise<void> {
    const { probe } = this.#options;
    if (!probe || probe.isDone) return;
    await probe.runOn(this.session);
    Object.assign(this.session.learnt!, probe.learnt);
    for (const kind of probe.answered) this.answered.add(kind);
    if (probe.loss && this.subject.exits) await this.#giveExitTo(probe);
    if (probe.loss ? !this.subject.capabilities.has('restart') : this.subject.clock === 'real') return;
    await this.discard();
    await this.start({ config: this.#spec.config, nodes: this.#spec.nodes });
  }

  /** Lets the probe report the exit of a node that has ended its cluster, if there is one. */
  async #giveExitTo(probe: VersionProbe): Promise<void> {
    const { ending } = probe.failed.at(-1)!.trace;
    if (ending?.kind === 'gone' && ending.how === 'crash' && ending.node !== undefined)
      await untilEnded(this.subject, ending.node);

    const exit = this.exits.afterFinalRead();
    if (exit === undefined) return;
    probe.noteExit(exit);
    this.exits.noteReported();
  }

  /** Whether the present or last cluster has these settings, nodes and security. */
  fits({ config, nodes, controllers, secured }: ClusterSpec): boolean {
    return (
      Boolean(secured) === Boolean(this.#spec.secured) &&
      (nodes === this.#spec.nodes || nodes === this.#size) &&
      controllers === this.#spec.controllers &&
      JSON.stringify(config) === JSON.stringify(this.#spec.config)
    );
  }

  /**
   * Takes the running cluster if it is unused and fits, or else starts a new one, and marks it as used.
   * Returns the reason if it does not start.
   */
  async prepare(spec: ClusterSpec): Promise<string | undefined> {
    const isReady = this.#isUnused && this.fits(spec);
    this.#isUnused = false;
    this.#spec = { ...this.#spec, nodes: spec.nodes };
    return isReady ? undefined : await this.#tryStart(spec);
  }

  /**
   * Undoes what cases have done to the nodes: by a new cluster, unless the subject reuses it. Returns the
   * reason where that fails.
   */
  async renew(): Promise<string | undefined> {
    return await this.#tryStart(this.#spec);
  }

  /** Replaces a cluster that has ended or stopped serving; returns the reason if none serves afterwards. */
  async replace(): Promise<string | undefined> {
    const isSameCluster = !this.subject.capabilities.has('restart');
    const request = isSameCluster && this.loss?.kind === 'gone' ? this.loss.stalledAt : undefined;
    const why = await this.#restart();
    const session = this.#session;
    return why ?? (session && (await (request ? stallAt(session, request) : outage(session))));
  }

  /** Stops the cluster of a subject that reuses its clusters, so that the next one is new. */
  async discard(): Promise<void> {
    if (!this.#hasStarted || !this.subject.reusesClusters) return;
    if (this.settings.isChanged) await this.restoreSettings();
    if (this.subject.exits) await this.exits.endCluster();
    await this.subject.call('cluster.stop', {});
  }

  /**
   * Restores the settings that are still changed at the end of a cluster, if its data may outlive it. For
   * that it ends the faults, and starts the nodes that are down.
   */
  async restoreSettings(): Promise<void> {
    const session = this.#session;
    if (session && this.keepsTopics) {
      const brokers = session.nodes.map(({ id }) => id);
      await endFaults(this.watch, session, [...(session.controllers ?? []), ...brokers]);
      for (const settings of await this.settings.restore())
        this.#options.listener?.note(
          `ktck could not restore ${settings}. If the cluster keeps its data, reset that before you use it.`,
        );
    }
    this.settings.clear();
  }

  /**
   * Starts a new cluster of the same kind, and returns the reason if that fails. A subject that somebody else
   * runs is given time to come back.
   */
  async #restart(): Promise<string | undefined> {
    await this.discard();
    let why = await this.#tryStart(this.#spec);
    if (this.subject.capabilities.has('restart')) return why;

    const mayReturn = (): boolean => why !== undefined && !this.#isClosed;
    for (let waitedMs = 0; mayReturn() && waitedMs < thresholds.returnMs; waitedMs += returnStepMs) {
      await this.subject.call('time.advance', { ms: returnStepMs });
      why = await this.#tryStart(this.#spec);
    }
    return why;
  }

  /**
   * Forbids further starts, but stops nothing. Cases that were running when the run was interrupted would ask
   * for another cluster.
   */
  close(): void {
    this.#isClosed = true;
  }

  /**
   * Ends the session and stops the cluster. A subject that reuses its cluster keeps it running until the
   * subject itself stops.
   */
  async stop(): Promise<void> {
    if (this.settings.isChanged) await this.restoreSettings();
    const wasRunning = this.#session !== undefined;
    this.#session = undefined;
    this.#isUnused = false;

    if (this.subject.exits) await this.exits.endCluster();
    if (wasRunning && !this.subject.reusesClusters) await this.subject.call('cluster.stop', {});
  }

  /** Starts a cluster and marks it as used. Returns the reason if it does not start. */
  async #tryStart(spec: ClusterSpec): Promise<string | undefined> {
    try {
      await this.start(spec);
      this.#isUnused = false;
      return undefined;
    } catch (error) {
      if (error instanceof SubjectUnavailable) return error.message;
      throw error;
    }
  }
}

/**
 * Returns the session with the node that takes administrative requests first in `nodes`. In ZooKeeper mode
 * that is the controller. Cases place partitions on the first node and cut off the other brokers, and the
 * leader could not change its ISR if one of those were the controller.
 */
async function withControllerFirst(session: Session): Promise<Session> {
  const client = new KafkaClient(session, new Transcript());
  const controller = await client.administrator();
  await client.dispose();
  const nodes = session.nodes.toSorted((a, b) => Number(b.id === controller) - Number(a.id === controller));
  return { ...session, nodes };
}

/**
 * Starts a cluster outside a run of cases, and returns its session, which knows the nodes that the runner has
 * stopped.
 */
export async function startCluster(
  subject: Subject,
  { config, brokers, release, timeoutScale = 1, probe, secured }: ClusterRequest,
): Promise<Session> {
  const host = new ClusterHost(subject, { timeoutScale, probe, claims: { profiles: ['protocol'], release } });
  await host.start({ config, nodes: brokers, secured });
  await host.probeVersions();
  const watched = new CaseSubject(subject);
  const nodes = host.session.nodes.toSorted((one, other) => one.id - other.id);
  return { ...host.session, nodes, subject: watched.subject, isStopped: watched.isStopped };
}

export interface ClusterRequest {
  readonly secured?: boolean;
  readonly config: ClusterSpec['config'];
  readonly brokers: number;
  readonly release: string;
  readonly timeoutScale?: number | undefined;
  readonly probe?: VersionProbe | undefined;
}
