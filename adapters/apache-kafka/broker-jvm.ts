/**
 * Manages the JVMs in which Apache Kafka runs. A broker starts much faster in a warm JVM. So when a broker
 * has ended by itself or by a clean stop, its JVM is kept for the next broker of any cluster. A kill ends the
 * JVM too.
 *
 * Shape   `BrokerJvms` starts brokers; a `BrokerRun` is one broker from its start to its end.
 * Units   timeouts are real milliseconds.
 */

import { existsSync, mkdirSync, readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { dirname, join, sep } from 'node:path';
import { Permits } from '../../conformance/driver/permits.ts';
import { usableProcessors } from '../common/machine-share.ts';
import type { OutputLog } from '../common/output-log.ts';
import { ManagedProcess } from '../common/processes.ts';
import { hostClass } from './broker-host.ts';
import { followJvm, sizeOf, textBetween } from './log-file.ts';
import { type LogLevel, loggingFlags } from './logging.ts';
import type { Toolchain } from './toolchain.ts';

/** Each broker leaves some memory behind, so a JVM is not used forever. */
const mostBrokers = 25;
const keptLogBytes = 64 * 1024;
/** More brokers at once would only wait for the processor, and some of them until their time is up. */
const startsPerCore = 2;

/** The options that all JVMs of one `BrokerJvms` share. */
export interface JvmOptions {
  readonly toolchain: Toolchain;
  readonly release: string;
  /** The directory for the logs of the JVMs. */
  readonly directory: string;
  /** Flags of the JVM that replace `shortLifeFlags`, and win over `quickStartFlags`. */
  readonly flags?: readonly string[];
  readonly logLevel?: LogLevel;
  /** Whether a JVM runs several brokers, one after the other. */
  readonly reuse: boolean;
  /** Once it is aborted, no further broker needs a JVM. */
  readonly hurry?: AbortSignal | undefined;
}

interface Jvm {
  readonly process: ManagedProcess;
  readonly logFile: string;
  brokers: number;
}

/** Starts brokers, and keeps the JVMs that can run another one. */
export class BrokerJvms {
  /** Limits how many brokers start at the same time. */
  readonly starts = new Permits(startsPerCore * usableProcessors());
  readonly #options: JvmOptions;
  readonly #isHost: boolean;
  readonly #idle: Jvm[] = [];
  #spawned = 0;

  constructor(options: JvmOptions) {
    this.#options = options;
    this.#isHost = options.reuse && options.toolchain.hasHost;
  }

  /** Whether brokers after the first one start much faster. */
  get reuse(): boolean {
    return this.#isHost && !this.#options.hurry?.aborted;
  }

  /** Starts a broker with this configuration file. */
  start(properties: string): BrokerRun {
    const jvm = this.#idle.pop() ?? this.#spawn(properties);
    jvm.brokers++;
    if (this.#isHost) jvm.process.child.stdin!.write(`start ${properties}\n`);
    const home = `${dirname(properties)}${sep}`;
    return new BrokerRun(jvm, this.#isHost ? async () => await this.#keep(jvm, home) : undefined);
  }

  /** Ends the JVMs that run no broker; `orderly` lets them write their class data archive. */
  async close(how: 'kill' | 'orderly' = 'kill'): Promise<void> {
    const end = async ({ process }: Jvm): Promise<void> => {
      if (how === 'kill') return void (await process.stop('kill', 0));
      process.child.stdin!.end();
      await process.exited;
    };
    await Promise.all(this.#idle.splice(0).map(end));
  }

  /**
   * Keeps a JVM for the next broker, or ends it. A broker that lost a directory or failed to start may leave
   * locks and ports behind, which the next one could not take.
   */
  async #keep(jvm: Jvm, home: string): Promise<void> {
    const { child } = jvm.process;
    if (jvm.brokers < mostBrokers && !holdsAnything(child.pid!, home)) this.#idle.push(jvm);
    else await jvm.process.stop('kill', 0);
  }

  #spawn(properties: string): Jvm {
    const { toolchain, release, directory, flags = [], logLevel } = this.#options;
    const name = `server-${++this.#spawned}`;
    mkdirSync(directory, { recursive: true });
    const own = flags.length > 0 ? flags : shortLifeFlags;
    const jvm = [...quickStartFlags(toolchain), ...own, ...loggingFlags(directory, release, name, logLevel)];
    const main = this.#isHost ? [hostClass] : ['kafka.Kafka', properties];
    const args = [...jvm, '-cp', toolchain.classPath, ...main];
    const process = new ManagedProcess(toolchain.java, args, { cwd: directory });
    process.keepStdout();
    return { process, logFile: join(directory, `${name}.log`), brokers: 0 };
  }
}

/** The flags of a small JVM that starts quickly. */
export const quickStartFlags = ({ classArchive }: Toolchain): string[] => [
  '-Xms64m',
  '-Xmx320m',
  '-XX:+UseSerialGC',
  '-XX:TieredStopAtLevel=1',
  '-Djava.net.preferIPv4Stack=true',
  '-Xshare:auto',
  '-Xlog:cds=off',
  '-Xlog:cds+dynamic=off',
  ...(existsSync(classArchive) ? [`-XX:SharedArchiveFile=${classArchive}`] : []),
];

/**
 * The flags of a JVM that lives for a few cases. Fewer collections, checks of classes and page faults shorten
 * its start.
 */
export const shortLifeFlags: readonly string[] = [
  '-Xms160m',
  '-Xmn80m',
  '-XX:MetaspaceSize=128m',
  '-XX:-UsePerfData',
  '-XX:+UnlockDiagnosticVMOptions',
  '-XX:-BytecodeVerificationRemote',
  '-XX:ArchiveRelocationMode=0',
  ...(process.platform === 'linux' ? ['-XX:+UseTransparentHugePages'] : []),
];

/** Whether a process holds TCP sockets, or files below a directory. Where the system does not say, it may. */
function holdsAnything(pid: number, directory: string): boolean {
  try {
    return holdsOnLinux(pid, directory);
  } catch {
    return true;
  }
}

/**
 * A broker that stops leaves the segments open that it was about to delete. The next one does not need them.
 */
const awaitsDeletion = /-delete\/[^/]+$|\.deleted$| \(deleted\)$/;

function holdsOnLinux(pid: number, directory: string): boolean {
  const targets = readdirSync(`/proc/${pid}/fd`).map((file) => {
    try {
      return readlinkSync(`/proc/${pid}/fd/${file}`);
    } catch {
      return ''; // It was closed meanwhile.
    }
  });
  if (targets.some((target) => target.startsWith(directory) && !awaitsDeletion.test(target))) return true;
  const inodes = targets.flatMap((target) => /^socket:\[(\d+)\]$/.exec(target)?.[1] ?? []);
  const tables = ['tcp', 'tcp6'].map((name) => `/proc/${pid}/net/${name}`).filter((path) => existsSync(path));
  // The tenth column of these tables is the inode.
  const rows = tables.flatMap((path) => readFileSync(path, 'utf8').split('\n'));
  const connected = new Set(rows.map((row) => row.trim().split(/\s+/)[9]));
  return inodes.some((inode) => connected.has(inode));
}

/** One broker from its start to its end. */
export class BrokerRun {
  readonly #jvm: Jvm;
  readonly #isHosted: boolean;
  readonly #logStart: number;
  /** Resolves when the broker has ended and its JVM was given back, or is gone. */
  readonly #ended: Promise<void>;
  #exit: string | undefined;
  #hasStopped = false;
  /** The JVM may still report the end of its broker, but must not get another one. */
  #wasSignalled = false;

  /** `giveBack` takes the JVM when the broker has ended in it; absent where the JVM ends with its broker. */
  constructor(jvm: Jvm, giveBack: (() => Promise<void>) | undefined) {
    this.#jvm = jvm;
    this.#isHosted = giveBack !== undefined;
    this.#logStart = sizeOf(jvm.logFile);
    const { exited } = jvm.process;
    this.#ended = giveBack
      ? Promise.race([exited, endInJvm(jvm.process)]).then(async (exit) => {
          if (this.#wasSignalled) await exited;
          else if (jvm.process.exit === undefined) await giveBack();
          this.#exit = exit;
        })
      : exited.then(() => undefined);
  }

  get pid(): number | undefined {
    return this.#jvm.process.child.pid;
  }

  /** How the broker ended, if it did. */
  get exit(): string | undefined {
    return this.#isHosted ? this.#exit : this.#jvm.process.exit;
  }

  /** Whether the broker has ended by a clean stop, which also ends its session at the controller. */
  get hasStopped(): boolean {
    return this.#hasStopped;
  }

  get process(): Pick<ManagedProcess, 'pause' | 'resume'> {
    return this.#jvm.process;
  }

  /** Ends the broker, and says whether it took SIGKILL. */
  async stop(how: 'clean' | 'kill', graceMs: number): Promise<{ bySignal: boolean }> {
    const { process } = this.#jvm;
    if (this.exit !== undefined) return { bySignal: wasKilled(this.exit) };
    if (how === 'kill' || !this.#isHosted) {
      this.#wasSignalled = true;
      const stopped = await process.stop(how, graceMs);
      await this.#ended;
      this.#hasStopped = !stopped.bySignal;
      return stopped;
    }
    const timer = setTimeout(() => {
      this.#wasSignalled = true;
      void process.stop('kill', 0);
    }, graceMs);
    process.child.stdin!.write('stop\n');
    await this.#ended;
    clearTimeout(timer);
    this.#hasStopped = this.exit === 'ended with code 0';
    return { bySignal: wasKilled(this.exit) };
  }

  passOutputTo(log: OutputLog): void {
    const ended = this.#ended.then(() => this.exit!);
    void followJvm(log, this.#jvm.process, this.#jvm.logFile, ended);
  }

  /** Returns the end of what the broker has written to its log and to standard error. */
  log(): string {
    const { process, logFile } = this.#jvm;
    const mayServeAnother = this.exit !== undefined && process.exit === undefined;
    const output = mayServeAnother ? '' : process.takeOutput();
    return `${output}${textBetween(logFile, this.#logStart, sizeOf(logFile))}`.slice(-keptLogBytes);
  }
}

const wasKilled = (exit: string | undefined): boolean => exit?.endsWith('SIGKILL') ?? false;

/** Waits until the host program says that its broker has ended. */
function endInJvm({ child }: ManagedProcess): Promise<string> {
  return new Promise((resolve) => {
    const listen = (chunk: Buffer): void => {
      const code = /^ended (\d+)$/m.exec(chunk.toString('latin1'))?.[1];
      if (code === undefined) return;
      child.stdout!.off('data', listen);
      resolve(`ended with code ${code}`);
    };
    child.stdout!.on('data', listen);
  });
}
