/**
 * Formats, starts and stops one node of Apache Kafka on free loopback ports. This class is a broker that is
 * its own controller in KRaft mode, and its subclasses are the other roles.
 *
 * Shape   it writes the files of Kafka's format tool itself, which saves the start of a JVM. broker-jvm.ts
 *         has the processes.
 * Units   timeouts are real milliseconds.
 * Errors  a broker that ends before it answers is `START_REFUSED` with the end of its log; one that only
 *         takes too long is `SubjectUnavailable`.
 */

import { mkdirSync, writeFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { NodeAddress } from '../../conformance/driver/subject/operations.ts';
import { appliesTo } from '../../conformance/driver/subject/releases.ts';
import { SubjectUnavailable } from '../../conformance/driver/subject/subject.ts';
import { directoryNames } from '../common/files.ts';
import { freshId } from '../common/fresh-id.ts';
import { OutputLog } from '../common/output-log.ts';
import { freePorts } from '../common/processes.ts';
import { authorizerClasses, type ListenerPorts, portsFor, withListeners } from '../common/secured-cluster.ts';
import { Refused } from '../common/subject.ts';
import { writeBootstrapCheckpoint } from './bootstrap-checkpoint.ts';
import { BrokerJvms, type BrokerRun } from './broker-jvm.ts';
import { ask } from './raw-request.ts';
import type { Toolchain } from './toolchain.ts';

const host = '127.0.0.1';
/** On a busy machine a start has been seen to take two minutes. */
const readyTimeoutMs = 300_000;
/**
 * The time that a clean stop may take on a busy machine. A broker that is killed after it proves nothing
 * about a clean stop.
 */
const graceMs = 60_000;
/** The time for the clean stop of a broker whose data is not needed any more. */
const discardMs = 10_000;
/** ApiVersions v0 as a whole frame: key 18, version 0, correlation id 1, client id "ktck". */
const opening = Buffer.from('0000000e001200000000000100046b74636b', 'hex');

/** Settings that make a broker smaller and quicker than one in production, without changing its responses. */
export const trimmed: Readonly<Record<string, string>> = {
  'num.network.threads': '2',
  'num.io.threads': '4',
  'background.threads': '2',
  'num.recovery.threads.per.data.dir': '1',
  'log.cleaner.dedupe.buffer.size': '2097152',
  'group.initial.rebalance.delay.ms': '0',
  'offsets.topic.num.partitions': '1',
  'offsets.topic.replication.factor': '1',
  'transaction.state.log.num.partitions': '1',
  'transaction.state.log.replication.factor': '1',
  'transaction.state.log.min.isr': '1',
  // A broker that starts asks at this interval whether it may serve.
  'broker.heartbeat.interval.ms': '250',
};

/**
 * After a kill the controller refuses the restarted broker until the session of the killed one has expired, 9
 * s by default. A shorter session fences a broker that a busy machine delays, so only starts after a kill
 * have it.
 */
const afterKill = { 'broker.session.timeout.ms': '3000' };

/** A broker that can be started again on the same data and ports. */
export class ApacheBroker {
  readonly id: number = 1;
  readonly log = new OutputLog();
  /** The first entry of log.dirs. */
  readonly dataDirectory: string;
  protected readonly home: string;
  protected readonly release: string;
  protected readonly toolchain: Toolchain;
  readonly #jvms: BrokerJvms;
  /** The client port, then that of the controller, of ZooKeeper or for the other brokers. */
  protected ports: readonly number[] = [];
  #securedPorts: ListenerPorts = {};
  #run: BrokerRun | undefined;

  /**
   * Creates the broker without starting it. Without `jvms` it gets a new JVM at each start, in which
   * `moreFlags` win over the usual flags.
   */
  constructor(
    home: string,
    release: string,
    toolchain: Toolchain,
    moreFlags: readonly string[] = [],
    jvms = new BrokerJvms({ toolchain, release, directory: home, flags: moreFlags, reuse: false }),
  ) {
    this.home = home;
    this.release = release;
    this.toolchain = toolchain;
    this.dataDirectory = join(home, 'data');
    this.#jvms = jvms;
  }

  get address(): NodeAddress {
    return { id: this.id, host, port: this.ports[0]! };
  }

  get securedPorts(): ListenerPorts {
    return this.#securedPorts;
  }

  get running(): boolean {
    return this.#run !== undefined && this.#run.exit === undefined;
  }

  get pid(): number | undefined {
    return this.#run?.pid;
  }

  /** How the process ended, if it did. */
  get exit(): string | undefined {
    return this.#run?.exit;
  }

  /**
   * Whether the last process has ended without a clean stop, so that the controller keeps its session for a
   * while.
   */
  protected get hasLeftSession(): boolean {
    return this.#run !== undefined && !this.#run.hasStopped;
  }

  /** The entries of log.dirs under this configuration. */
  directories(config: Readonly<Record<string, string>>): string[] {
    return directoryNames(config).map((name) => join(this.home, name));
  }

  /** Prepares fresh directories. */
  async format(config: Readonly<Record<string, string>> = {}, clusterId = freshId()): Promise<void> {
    this.ports = await freePorts(2);
    const metadata = config['metadata.log.dir'];
    const apart = metadata === undefined ? [] : [join(this.home, metadata)];
    for (const directory of new Set([...this.directories(config), ...apart])) {
      mkdirSync(directory, { recursive: true });
      const lines = [
        'version=1',
        `node.id=${this.id}`,
        `cluster.id=${clusterId}`,
        // Older releases require the same file in every directory.
        ...(appliesTo(this.release, '3.7', undefined) ? [`directory.id=${freshId()}`] : []),
      ];
      writeFileSync(join(directory, 'meta.properties'), `${lines.join('\n')}\n`);
    }
    await writeBootstrapCheckpoint(this.toolchain, this.release, apart[0] ?? this.directories(config)[0]!);
  }

  /** Starts the broker and waits until it answers ApiVersions. */
  async start(config: Readonly<Record<string, string>>): Promise<void> {
    const properties = join(this.home, 'server.properties');
    if (this.role()['process.roles'] !== 'controller')
      this.#securedPorts = { ...(await portsFor(config)), ...this.#securedPorts };
    writeFileSync(properties, this.#properties(config));
    await this.#jvms.starts.use(async () => {
      this.#run = this.#jvms.start(properties);
      this.#run.passOutputTo(this.log);
      await this.#untilAnswering(this.#run);
    });
  }

  async pause(): Promise<void> {
    await this.#run?.process.pause();
  }

  resume(): void {
    this.#run?.process.resume();
  }

  async stop(how: 'clean' | 'kill'): Promise<{ bySignal: boolean }> {
    return (await this.#run?.stop(how, graceMs)) ?? { bySignal: false };
  }

  /**
   * Ends a cluster that is not needed any more. An orderly stop is worth its time only where it saves the
   * JVM.
   */
  async discard(): Promise<void> {
    await this.#run?.stop(this.#jvms.reuse ? 'clean' : 'kill', discardMs);
    // Hundreds of partitions take seconds, in which other cases must go on.
    await rm(this.home, { recursive: true, force: true });
  }

  /** The end of the broker's log since it began. */
  diagnostics(): string {
    return this.#run?.log() ?? '';
  }

  /**
   * Returns the settings with the node's id and roles, and with the address of its controller or of
   * ZooKeeper.
   */
  protected role(): Record<string, string> {
    const [port, controllerPort] = this.ports;
    return {
      'process.roles': 'broker,controller',
      'node.id': String(this.id),
      'controller.quorum.voters': `${this.id}@${host}:${controllerPort}`,
      'controller.listener.names': 'CONTROLLER',
      'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT',
      'inter.broker.listener.name': 'PLAINTEXT',
      listeners: `PLAINTEXT://${host}:${port},CONTROLLER://${host}:${controllerPort}`,
    };
  }

  /** Settings that a case may override. */
  protected settings(wasKilled: boolean): Record<string, string> {
    return wasKilled ? afterKill : {};
  }

  #properties(config: Readonly<Record<string, string>>): string {
    const own = {
      'advertised.listeners': `PLAINTEXT://${host}:${this.ports[0]}`,
      ...this.role(),
      'log.dirs': this.directories(config).join(','),
      ...(config['metadata.log.dir'] === undefined
        ? {}
        : { 'metadata.log.dir': join(this.home, config['metadata.log.dir']) }),
    };
    const all: Record<string, string> = {
      ...trimmed,
      ...this.settings(this.hasLeftSession),
      ...config,
      ...withListeners(own, this.#securedPorts),
    };
    // Older releases refuse it on a node that is only a controller. The others know its address from
    // controller.quorum.voters.
    if (all['process.roles'] === 'controller' && !appliesTo(this.release, '3.9', undefined))
      delete all['advertised.listeners'];
    // In a migration the nodes of both modes get the same settings.
    if ('process.roles' in own && all['authorizer.class.name'] === authorizerClasses.zk)
      all['authorizer.class.name'] = authorizerClasses.kraft;
    return `${Object.entries(all)
      .map(([key, value]) => `${key}=${value}`)
      .join('\n')}\n`;
  }

  async #untilAnswering(broker: BrokerRun): Promise<void> {
    const deadline = performance.now() + readyTimeoutMs;
    while (performance.now() < deadline) {
      if (broker.exit !== undefined) {
        const lines = broker.log().trim().split('\n');
        const why = firstCauseIn(lines);
        throw new Refused(
          'START_REFUSED',
          `Apache Kafka ${this.release} ${broker.exit} before it was ready: ${why ?? lines.slice(-3).join(' ')}`,
        );
      }
      if (await answersOpening(this.ports[0]!)) return;
      await sleep(40);
    }
    await broker.stop('kill', 0);
    throw new SubjectUnavailable(
      `Apache Kafka ${this.release} did not answer within ${readyTimeoutMs / 1000} s.`,
    );
  }
}

/**
 * Finds the first error in a log, with its exception. Later errors come from the shutdown, and warnings can
 * have exceptions too.
 */
function firstCauseIn(lines: readonly string[]): string | undefined {
  const fromFirstError = lines.slice(
    Math.max(
      0,
      lines.findIndex((line) => /\b(ERROR|FATAL)\b/.test(line)),
    ),
  );
  return (
    fromFirstError.find((line) => /(Exception|Error): /.test(line)) ??
    fromFirstError.find((line) => /ERROR|FATAL|xception/.test(line) && !line.includes('Exiting Kafka'))
  );
}

/** Whether something on this port answers ApiVersions v0 without an error. */
async function answersOpening(port: number): Promise<boolean> {
  const answer = await ask(port, opening, (got) => got.byteLength >= 10);
  return answer?.readInt16BE(8) === 0;
}
