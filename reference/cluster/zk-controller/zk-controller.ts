/**
 * The controller of ZooKeeper mode. Every broker has one; the one that wins `/controller` leads the cluster.
 *
 *     const controller = new ZkController({ brokerId, zookeeper, channels, config, random });
 *     // The node passes on the events of its session, and after each registration of its broker:
 *     controller.registered();
 *
 * Shape   an actor. It takes one job at a time from its queue and carries it out in steps, between which it
 *         waits for answers of ZooKeeper. The assembly
 *         - gives `connected`, `disconnected`, `expired` and `watched` every event of the session;
 *         - calls `registered` when `/brokers/ids/N` exists: at the start and in each new session;
 *         - serves `zkControllerApis(controller)`, and `administrativeApis` with a `ZkAdministrator`;
 *         - calls `uncleanElectionEnabled` when a configuration change switches
 *           `unclean.leader.election.enable` on;
 *         - calls `close` before it closes the session.
 * Errors  those of the APIs. A broker that does not lead answers NOT_CONTROLLER, ControlledShutdown
 *         STALE_CONTROLLER_EPOCH.
 * Source  kafka@3.9:core/src/main/scala/kafka/controller/KafkaController.scala, ControllerEventManager.scala
 */
import type { Actor, Now } from '../../core/base/actor.ts';
import { later, type MonotonicMs } from '../../core/base/ids.ts';
import type { BrokerConfig } from '../../core/config/broker-config.ts';
import type { Random } from '../../core/ports/random.ts';
import type { ZkEvent, ZkSessionListener, ZooKeeper } from '../../zookeeper/api/zookeeper.ts';
import { CONTROLLER_PATH } from '../../zookeeper/znodes/paths.ts';
import type { ControlChannels } from '../control-requests/control-channel.ts';
import { ControlSenders } from '../control-requests/control-senders.ts';
import { peerEndpoint } from '../control-requests/request-bodies.ts';
import { ClusterState } from '../state-machines/cluster-state.ts';
import { learnDeletedReplicas, learnFailedReplicas } from './broker-notifications.ts';
import { electMissingLeaders } from './brokers.ts';
import type { Control } from './control.ts';
import { balanceLeaders } from './elect-leaders.ts';
import { type ControllerTerm, namedController, race } from './election.ts';
import { setUpFeatures, takeOver } from './failover.ts';
import { StepRunner, type Steps } from './steps.ts';
import { jobFor } from './watch-jobs.ts';

export interface ZkControllerOptions {
  readonly brokerId: number;
  readonly zookeeper: ZooKeeper;
  readonly channels: ControlChannels;
  readonly config: () => BrokerConfig;
  readonly random: Random;
}

interface Job {
  readonly steps: () => Steps<unknown>;
  /** Responds to the client of a job that is dropped or interrupted. */
  readonly refuse?: () => void;
}

/** After a failover the brokers get some time to come back before leaders are moved. */
const FIRST_BALANCE_MS = 5_000;

export class ZkController implements Actor, ZkSessionListener {
  readonly name = 'zk-controller';
  readonly #options: ZkControllerOptions;
  readonly #runner: StepRunner;
  #queue: Job[] = [];
  #running: Job | undefined;
  /** The current term. It is set exactly while this broker leads the cluster, as far as it knows. */
  #control: Control | undefined;
  #balanceAt: MonotonicMs | undefined;
  #now: Now | undefined;
  #isClosed = false;

  constructor(options: ZkControllerOptions) {
    this.#options = options;
    this.#runner = new StepRunner(options.zookeeper);
  }

  /** Whether this broker leads the cluster, as far as it knows. */
  get isActive(): boolean {
    return this.#control !== undefined;
  }

  /** Whether the controller, which must be this broker, is deleting a topic. */
  isDeleted(topic: string): boolean {
    return this.#control?.cluster.deletedTopics.has(topic) === true;
  }

  /** Queues this broker's attempt to become the controller. Call it once the broker has its znode. */
  registered(): void {
    this.#queue.push(this.#election);
  }

  /**
   * Queues elections for the leaderless partitions of one topic, or of all, after unclean elections were
   * enabled.
   */
  uncleanElectionEnabled(topic?: string): void {
    this.#enqueue((control) => electMissingLeaders(control, topic));
  }

  /**
   * Queues a request as a job. `reply` is called once: with the first answer of the steps, or with `refusal`
   * if this broker does not lead the cluster, or not any more.
   */
  submit<Answer>(
    steps: (control: Control, answer: (answer: Answer) => void) => Steps<void>,
    refusal: Answer,
    reply: (answer: Answer) => void,
  ): void {
    let isAnswered = false;
    const answer = (value: Answer): void => {
      if (!isAnswered) reply(value);
      isAnswered = true;
    };
    this.#enqueue(
      (control) => steps(control, answer),
      () => answer(refusal),
    );
  }

  /**
   * Resigns for good, and refuses the running and queued jobs. The session must be closed after it, so that
   * another broker is elected.
   */
  close(): void {
    this.#isClosed = true;
    this.#resignAndDropJobs();
  }

  /** Does nothing: a new connection needs no work of the controller. */
  connected(): void {
    // Requests that waited are repeated by the runner; after a new session the node calls `registered`.
  }

  /** Does nothing: a lost connection does not end the term. */
  disconnected(): void {
    // The session may still be valid, and this broker still the controller.
  }

  /** Resigns and refuses all jobs, because the session has expired. @requirement CEL-006 */
  expired(): void {
    this.#resignAndDropJobs();
  }

  /** Queues the job for a watch event. A change of `/controller` queues a controller election. */
  watched(event: ZkEvent): void {
    if (event.path === CONTROLLER_PATH) {
      this.#queue.push(this.#election); // CEL-003
      return;
    }
    const job = jobFor(event);
    if (job !== undefined) this.#enqueue(job);
  }

  hasMail(): boolean {
    return this.#runner.hasMail() || (this.#running === undefined && this.#queue.length > 0);
  }

  nextDeadline(): MonotonicMs | undefined {
    return this.#balanceAt;
  }

  /**
   * Queues the leader balancing if it is due, continues the running job, and starts the next one if none
   * runs.
   */
  turn(now: Now): void {
    this.#now = now;
    if (this.#balanceAt !== undefined && now.monotonicMs >= this.#balanceAt) {
      this.#balanceAt = undefined;
      this.#enqueue((control) => this.#balance(control));
    }
    this.#runner.turn(now);
    if (this.#running === undefined) this.#startNextJob();
  }

  /**
   * Queues a job that runs only if this broker is the controller by then, and that calls `refuse` otherwise.
   */
  #enqueue(steps: (control: Control) => Steps<unknown>, refuse?: () => void): void {
    const run = (): Steps<unknown> => {
      if (this.#control !== undefined) return steps(this.#control);
      refuse?.();
      return noSteps();
    };
    this.#queue.push(refuse === undefined ? { steps: run } : { steps: run, refuse });
  }

  /**
   * Starts the first job of the queue. If that job is aborted, it is refused, and a controller election comes
   * next.
   */
  #startNextJob(): void {
    const job = this.#queue.shift();
    if (job === undefined) return;
    this.#running = job;
    const ended = (): void => {
      this.#running = undefined;
    };
    this.#runner.run(job.steps(), ended, () => {
      ended();
      job.refuse?.();
      this.#queue.unshift(this.#election); // Another controller may have been elected.
    });
  }

  readonly #election: Job = { steps: () => this.#elect() };

  /**
   * Reads `/controller`, and resigns unless it belongs to this session. If it is missing, this broker tries
   * to win it and take over the cluster.
   */
  *#elect(): Steps<void> {
    const { config } = this.#options;
    const named = yield* namedController(this.#options);
    if (this.#isClosed || named === 'this session') return;
    this.#resign();
    if (named === 'another') return;

    const leadership = yield* race(this.#options, this.#now!.wallMs);
    if (leadership === undefined) return;

    const features = yield* setUpFeatures(config().text('inter.broker.protocol.version') ?? '');
    const control = this.#beginTerm(leadership, features);
    yield* takeOver(control);
    if (config().boolean('auto.leader.rebalance.enable'))
      this.#balanceAt = later(this.#now!.monotonicMs, FIRST_BALANCE_MS);
  }

  /**
   * Creates the state of a new term, with an empty cluster and senders to the brokers, and makes this
   * controller active.
   */
  #beginTerm(leadership: ControllerTerm, features: ReadonlyMap<string, number>): Control {
    const { brokerId, channels, config, random } = this.#options;
    const cluster = new ClusterState();
    const senders = new ControlSenders({
      channels,
      clientId: `${brokerId}`,
      requestTimeoutMs: config().number('request.timeout.ms'),
      addressOf(id) {
        const broker = cluster.brokers.get(id);
        return broker === undefined ? undefined : peerEndpoint(broker, config());
      },
    });

    const control: Control = {
      brokerId,
      cluster,
      senders,
      config,
      random,
      features,
      ...leadership,
      leaderAndIsrAnswered: (id, answer) => enqueueInTerm(() => learnFailedReplicas(control, id, answer)),
      replicasStopped: (id, answer, stopped) =>
        enqueueInTerm(() => learnDeletedReplicas(control, id, answer, stopped)),
    };

    // A later leadership has a state of its own.
    const enqueueInTerm = (steps: () => Steps<void>): void =>
      this.#enqueue((current) => (current === control ? steps() : noSteps()));
    this.#control = control;
    return control;
  }

  /** Balances the leaders, and schedules the next balancing. */
  *#balance(control: Control): Steps<void> {
    yield* balanceLeaders(control);
    const intervalMs = control.config().number('leader.imbalance.check.interval.seconds') * 1_000;
    this.#balanceAt = later(this.#now!.monotonicMs, intervalMs);
  }

  /**
   * Ends the term in memory, and stops the senders to the brokers. `/controller` and the queued jobs stay.
   */
  #resign(): void {
    this.#control?.senders.removeAll(); // CEL-010
    this.#control = undefined;
    this.#balanceAt = undefined;
  }

  /** Resigns, and drops and refuses the running job and all queued ones. */
  #resignAndDropJobs(): void {
    this.#resign();
    this.#runner.forgetAll();
    const jobs = this.#running === undefined ? this.#queue : [this.#running, ...this.#queue];
    this.#queue = [];
    this.#running = undefined;
    for (const { refuse } of jobs) refuse?.();
  }
}

function* noSteps(): Steps<void> {
  // The job is over.
}
