/**
 * The numbers of the runner that can change a verdict, each with its reason. A case states the limits of its
 * own requirements itself.
 *
 * Units   milliseconds of the subject's clock. On a real one `--timeout-scale` makes the deadlines longer.
 */
export const thresholds = {
  /**
   * The timeout for a response. Half of a client's `request.timeout.ms`; it is awaited twice if the broker
   * still answers other requests.
   */
  responseMs: 15_000,
  /**
   * The timeout for the question whether a node is alive. No broker has a reason to hold ApiVersions back.
   */
  probeMs: 10_000,
  /**
   * A node that is silent or closes the connection is asked this many times before it counts as gone: a long
   * pause is no crash.
   */
  probes: 3,
  /**
   * The pause after a closed probe. A listener that is being reopened, or a proxy that reconnects, needs a
   * moment.
   */
  betweenProbesMs: 500,
  /**
   * How long a plain request with a timeout of 5 s may stay unanswered. A broker that is only slow returns
   * REQUEST_TIMED_OUT long before.
   */
  stoppedServingMs: 45_000,
  /**
   * A response that needs no other node and takes so long shows a stall. Sessions and leases expire after a
   * few seconds.
   */
  stallMs: 2_000,

  /**
   * The timeout for a state other than a recovery, if the case names no time. It covers two periods of
   * Kafka's slower timers, such as `replica.lag.time.max.ms`.
   */
  stateMs: 90_000,
  /**
   * A wait counts its pauses, so slow reads extend it. With this limit it still ends within the time of its
   * case.
   */
  slowReadsMs: 45_000,
  /**
   * The timeout for a leader, a coordinator, and the return of data after the last repair: "eventually" in
   * spec/text/39-guarantees.md.
   */
  recoveryMs: 60_000,
  /** The default of `waits.failoverMs`. Apache Kafka fences a broker after 9 s. */
  failoverMs: 15_000,
  /**
   * The timeout until every broker knows a new topic. The case goes on afterwards, because it may have cut
   * one off.
   */
  metadataMs: 10_000,
  /**
   * Once a case has waited in full for a promised state and failed, later cases wait less for the state of
   * that requirement, but at least this long. Such a shortened wait can fail no other requirement.
   */
  overdueMs: 15_000,
  /**
   * The timeout for further states in a case that has already failed after a timeout. It only leaves out
   * further checks.
   */
  afterFailureMs: 10_000,
  /**
   * The timeout for further responses after an example has timed out. It too only leaves out further checks.
   */
  afterTimeoutMs: 2_000,
  /**
   * A case ends after so many examples that have timed out. With the two limits above it ends within its
   * time.
   */
  timedOutExamples: 5,
  /** The timeout for a state whose absence the case has already reported, and without which it goes on. */
  reportedMs: 1_000,

  /** The timeout for a whole case, without the starts of nodes: two waits for a state. */
  caseMs: 180_000,
  /**
   * The time limit of a case grows by these multiples of the waits that the subject states, such as for
   * retention or a failover. No case waits more often.
   */
  statedWaitsPerCase: 12,
  statedFailoversPerCase: 6,

  /**
   * How long a wrong response must last before a control decides, because the high watermark of a new
   * leader lags.
   */
  settleMs: 5_000,
  /**
   * The timeout for a feature that a case can do without, while the subject returns retriable errors. Two
   * such waits leave time for a fault.
   */
  firstUseMs: 25_000,
  /**
   * A case with more partitions or bytes keeps no topics for the restart of its cluster, because they would
   * slow down the cases after it.
   */
  keptPartitions: 32,
  keptBytes: 256 * 1024,

  /** The time in which a supervisor restarts a broker that ktck cannot start. */
  returnMs: 10_000,
  /** So many broken answers end the run on a library, because each may take a new process. */
  adapterErrors: 10,
  /**
   * If the runner is blocked for so long, timeouts of its members and of a tested client can expire. The
   * shortest is 3 s.
   */
  blockedMs: 2_000,
  /** A blocked runner explains a failure only if it was blocked for this share of the case's time. */
  blockedShareOfCase: 1 / 3,
  /** With this margin a run usually stops before a write of the subject fails. */
  freeBytes: 16 * 2 ** 20,
  freeFiles: 100,
} as const;
