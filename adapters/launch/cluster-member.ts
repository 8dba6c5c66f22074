/**
 * Starts, stops, pauses and wipes one node or service of a launched cluster. It remembers what ktck has done
 * to the node, so that an exit which ktck has caused is not taken for a crash.
 */
import { existsSync, mkdirSync, readdirSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { NodeAddress, Operations, PowerLoss } from '../../conformance/driver/subject/operations.ts';
import type { AdapterOptions, NodeDescription, NodeExit } from '../../conformance/driver/subject/subject.ts';
import { tryToRemove } from '../../reference/hosts/node/launch/remove-directory.ts';
import { directoryNames } from '../common/files.ts';
import { Refused } from '../common/subject.ts';
import { WholeOutput } from '../common/whole-output.ts';
import { contractOf, type NodePlan, withAbsolutePaths } from './cluster-plan.ts';
import { CommandedNode } from './commanded-node.ts';
import { ownConfig } from './config-names.ts';
import { type Config, type LaunchOptions, type Starter, settingsOf } from './launch-options.ts';
import { NodeProcess } from './node-process.ts';
import { exitOf, type OwnNode } from './own-node.ts';
import type { RegistrationWatch } from './registration-watch.ts';
import { filesIn, removeRanges, syncFiles, unsyncedRanges } from './unsynced-data.ts';

const defaultReadyTimeoutMs = 30_000;
/**
 * The default time for a clean stop. The last member of an ISR repeats ControlledShutdown, in Apache Kafka
 * three times with pauses of 5 s.
 */
const defaultStopTimeoutMs = 30_000;
/**
 * The time for a stop after an interruption. It is enough for a command such as `docker run` to pass the
 * signal on.
 */
const hurriedStopMs = 200;
const emptyDirectory = 'KTCK_DATA_DIR was empty. If a node keeps data elsewhere, move it there';
const noLocalState = 'KTCK_DATA_DIR was empty, as is right for a node whose services keep all its data';

export interface Surroundings extends Pick<AdapterOptions, 'outputFile' | 'hurry'> {
  readonly options: LaunchOptions;
  readonly timeoutScale: number;
}

export class ClusterMember {
  readonly plan: NodePlan;
  readonly node: OwnNode;
  /** The time limit for a start. */
  readonly readyMs: number;
  /** The time limit for a clean stop, after which it is killed. */
  readonly stopMs: number;
  readonly hasFixedAddress: boolean;
  readonly #options: LaunchOptions;
  readonly #hurry: AbortSignal | undefined;
  #config: Config = {};
  #isNew = true;
  #hasUnsyncedFormat = false;
  /** Stands for the present start, until the runner stops the node or its exit is noted. */
  #watchedStart: symbol | undefined;
  /** Gets each exit that the runner has not caused. */
  onExit: ((exit: NodeExit) => void) | undefined;
  /** The address under which Metadata names the node. Its id need not be KTCK_NODE_ID. */
  address: NodeAddress;
  /** `starting`: it has not answered since its start. */
  state: 'stopped' | 'starting' | 'running' | 'paused' = 'stopped';
  isIsolated = false;
  /** It has lost its data, and has not returned to the cluster since. */
  isWiped = false;
  /** The runner has limited the size of its files until it is stopped, so it may exit by itself. */
  hasFailingWrites = false;
  /** It was started, and has not stopped in good order since. */
  mayHaveSession = false;
  /**
   * Watches the registration of a broker that starts while its former ZooKeeper session still owns its id.
   */
  registration: RegistrationWatch | undefined;

  constructor(plan: NodePlan, starter: Starter, { options, timeoutScale, outputFile, hurry }: Surroundings) {
    const { readyTimeoutMs = defaultReadyTimeoutMs, stopTimeoutMs = defaultStopTimeoutMs } =
      settingsOf(starter);
    this.readyMs = readyTimeoutMs * Math.max(1, timeoutScale);
    this.stopMs = stopTimeoutMs * Math.max(1, timeoutScale);
    this.plan = plan;
    this.#hurry = hurry;
    this.hasFixedAddress = settingsOf(starter).addresses !== undefined;
    this.node =
      'launch' in starter
        ? new NodeProcess(starter.launch)
        : new CommandedNode(starter.commands, contractOf(plan, {}, true), this.readyMs + this.stopMs);
    if (outputFile) this.node.log.file = new WholeOutput(() => outputFile(basename(plan.dataDir)));
    this.#options = options;
    this.address = { id: plan.nodeId, ...plan.listen };
  }

  get #whyNothingRemoved(): string {
    return this.#options.services ? noLocalState : emptyDirectory;
  }

  get description(): NodeDescription {
    const { node, plan } = this;
    const address = plan.advertised ? { ...this.address, ...plan.listen } : this.address;
    const state = !node.isRunning ? 'stopped' : this.state === 'paused' ? 'paused' : 'running';
    return { name: basename(plan.dataDir), address, pid: node.pid, state, dataDir: plan.dataDir };
  }

  /** The path of a log directory: KTCK_DATA_DIR, unless `log.dirs` names others. */
  directory(index: number): string {
    const names = this.#config['log.dirs'] === undefined ? [''] : directoryNames(this.#config);
    return join(this.plan.dataDir, names[index] ?? `directory-${index}`);
  }

  /** Starts the node with `more` added to its configuration. It returns before the node answers. */
  async start(more: Config = {}, registration?: RegistrationWatch): Promise<void> {
    await this.#stopWatching();
    this.registration = registration;
    this.#config = { ...this.#config, ...more };
    // While its disk has failed, a file stands there.
    if (!existsSync(this.plan.dataDir)) mkdirSync(this.plan.dataDir, { recursive: true });
    const config = ownConfig(this.#options, withAbsolutePaths(this.#config, this.plan));
    const contract = contractOf(this.plan, config, this.#isNew);

    this.#hasUnsyncedFormat ||= this.#isNew && this.#options.control.includes('powerLoss');
    this.#isNew = false;
    this.state = 'starting';
    this.mayHaveSession = true;
    await this.node.start(contract);

    this.#watchedStart = Symbol();
    void this.node.ended?.then(async () => await this.noteExit());
  }

  /** Calls `onExit` if the node has ended by itself, once for each start. */
  async noteExit(): Promise<void> {
    const start = this.#watchedStart;
    if (start === undefined) return;
    const seen = { isAtStart: this.state === 'starting', atMs: performance.now(), cause: this.#causeOfExit };
    // A wait command that has failed says nothing about the node.
    const how = await exitOf(this.node).catch(() => undefined);
    if (how === undefined || start !== this.#watchedStart) return;

    this.#watchedStart = undefined;
    this.onExit?.({ node: this.address.id, how, ...seen });
  }

  /** Names the reason for which a correct node may exit at this moment, if there is one. */
  get #causeOfExit(): string | undefined {
    if (this.hasFailingWrites) return 'ktck had limited the size of its files, so that an append fails';
    if (this.state !== 'starting' || !this.registration?.isRefused) return undefined;
    return `ZooKeeper had refused to create ${this.registration.path}, because the session of the former process still owned it`;
  }

  /** Notes an exit that has happened, and takes any later one as caused by the runner. */
  async #stopWatching(): Promise<void> {
    await this.noteExit();
    this.#watchedStart = undefined;
  }

  /**
   * Stops or kills the node, and returns whether it was killed. A clean stop first ends a pause. The stop of
   * a node whose writes fail counts as a kill.
   */
  async stop(how: 'clean' | 'kill', graceMs = this.stopMs): Promise<{ bySignal: boolean }> {
    if (how === 'clean') await this.resume();
    await this.#stopWatching();
    const wasRunning = this.node.isRunning;
    const stopped = await this.node.stop(how, this.#hurry?.aborted ? hurriedStopMs : graceMs);
    const bySignal = stopped.bySignal || this.hasFailingWrites;

    if (wasRunning && !bySignal) this.mayHaveSession = false;
    this.hasFailingWrites = false;
    this.state = 'stopped';
    this.node.log.file?.flush();
    return { bySignal };
  }

  /** Syncs the files of a new node once, because a start script need not sync what it formats. */
  async syncFormat(): Promise<void> {
    if (this.#hasUnsyncedFormat) await syncFiles(this.plan.dataDir);
    this.#hasUnsyncedFormat = false;
  }

  /** Simulates a power loss: kills the node, removes its unsynced data, and returns the lost ranges. */
  async cutPower(how: PowerLoss): Promise<Operations['node.stop']['ok']> {
    await this.pause();
    await this.syncFormat();
    const ranges = await unsyncedRanges(this.plan.dataDir);
    const { files, skipped } = await filesIn(this.plan.dataDir);
    return {
      ...(await this.stop('kill')),
      lost: await removeRanges(this.plan.dataDir, ranges, how),
      ...(files.length + skipped.length === 0 && { noEffect: this.#whyNothingRemoved }),
      ...(skipped.length > 0 && { skipped }),
    };
  }

  async pause(): Promise<void> {
    if (this.state === 'paused' || this.state === 'stopped') return;
    await this.node.pause();
    this.state = 'paused';
  }

  async resume(): Promise<void> {
    if (this.state !== 'paused') return;
    await this.node.resume();
    this.state = 'running';
  }

  /** Cuts the node off from the other nodes, or lets it rejoin them. */
  async isolate(isCut: boolean): Promise<void> {
    if (isCut === this.isIsolated) return;
    await this.node.isolate?.(isCut);
    this.isIsolated = isCut;
  }

  /**
   * Removes all data of the stopped node, so that its next start is that of a new node. Throws if the node
   * runs, or if its files cannot be removed.
   */
  async wipe(): Promise<void> {
    if (this.node.isRunning) throw new Refused('NODE_RUNS', `node ${this.address.id} must be stopped first`);
    await this.node.wipe?.();
    const error = tryToRemove(this.plan.dataDir);
    if (error !== undefined) throw new Refused('STILL_HAS_DATA', error);
    this.#isNew = true;
    this.isWiped = true;
  }

  /**
   * Wipes the node for a case. Says why there was no data to remove, or why that is unknown. Throws if the
   * node runs, or still has data afterwards.
   */
  async checkedWipe(): Promise<{ noEffect?: string; unchecked?: string }> {
    const { node, plan, address } = this;
    const hadFiles =
      statSync(plan.dataDir, { throwIfNoEntry: false })?.isDirectory() &&
      readdirSync(plan.dataDir).length > 0;
    const hadData = await node.hasData?.();

    await this.wipe();
    if (await node.hasData?.())
      throw new Refused(
        'STILL_HAS_DATA',
        `node ${address.id} still has data after the wipe command, as commands.hasData says`,
      );

    if (node.hasData === undefined) return hadFiles ? {} : { noEffect: this.#whyNothingRemoved };
    if (hadData === undefined) return { unchecked: 'add commands.hasData to the subject file' };
    return hadData ? {} : { noEffect: 'commands.hasData failed before the wipe too' };
  }
}
