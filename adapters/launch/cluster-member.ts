/** One node of a cluster that the runner has started, with its place in the cluster and what has been done to it. */
import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { NodeAddress } from '../../conformance/driver/operations.ts';
import { directoryNames } from '../common/files.ts';
import { Refused } from '../common/subject.ts';
import { contractOf, type NodePlan, withAbsolutePaths } from './cluster-plan.ts';
import { ownConfig } from './config-names.ts';
import type { Config, LaunchOptions } from './launch-options.ts';
import type { OwnNode } from './own-node.ts';

export class ClusterMember {
  readonly plan: NodePlan;
  readonly node: OwnNode;
  readonly #options: LaunchOptions;
  #config: Config = {};
  /** As Metadata names it; its id need not be KTCK_NODE_ID. */
  address: NodeAddress;
  /** `starting`: it has not answered since its start. */
  state: 'stopped' | 'starting' | 'running' | 'paused' = 'stopped';
  isIsolated = false;

  constructor(plan: NodePlan, node: OwnNode, options: LaunchOptions) {
    this.plan = plan;
    this.node = node;
    this.#options = options;
    this.address = { id: plan.nodeId, ...plan.listen };
  }

  /** The path of a log directory: KTCK_DATA_DIR, unless `log.dirs` names others. */
  directory(index: number): string {
    const names = this.#config['log.dirs'] === undefined ? [''] : directoryNames(this.#config);
    return join(this.plan.dataDir, names[index] ?? `directory-${index}`);
  }

  /** Returns before the node answers. */
  async start(more: Config = {}): Promise<void> {
    this.#config = { ...this.#config, ...more };
    mkdirSync(this.plan.dataDir, { recursive: true });
    const config = ownConfig(this.#options, withAbsolutePaths(this.#config, this.plan));
    this.state = 'starting';
    await this.node.start(contractOf(this.plan, config));
  }

  async stop(how: 'clean' | 'kill', graceMs: number): Promise<{ bySignal: boolean }> {
    if (how === 'clean') await this.resume();
    const stopped = await this.node.stop(how, graceMs);
    this.state = 'stopped';
    return stopped;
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

  async isolate(isCut: boolean): Promise<void> {
    if (isCut === this.isIsolated) return;
    await this.node.isolate?.(isCut);
    this.isIsolated = isCut;
  }

  async wipe(): Promise<void> {
    if (this.state !== 'stopped')
      throw new Refused('NODE_RUNS', `node ${this.address.id} must be stopped first`);
    await this.node.wipe?.();
    rmSync(this.plan.dataDir, { recursive: true, force: true });
  }
}
