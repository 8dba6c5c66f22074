/**
 * What differs between the modes of a simulation: the nodes, and the rules that they must keep. A broken rule
 * is a `Violation`.
 */
import type { MetadataImage } from '../cluster/metadata/image.ts';
import type { AnyNodeMaker } from '../hosts/sim/sim-node.ts';
import type { FaultContext, Faults } from './faults.ts';

/** What the simulation gives to its scenario. */
export interface ScenarioContext extends FaultContext {
  readonly faults: Faults;
}

export interface Scenario {
  readonly make: AnyNodeMaker;
  /** As the controller, or ZooKeeper, had it last. */
  readonly image: MetadataImage;
  /** The run goes on beyond its planned time, as for a migration that is under way. */
  readonly isBusy: boolean;
  start(): void;
  /** Called after each thing that has happened in the cluster. */
  watch(): void;
  /** Called after each tick of the clock. */
  tick(): void;
  /** Some time after the last fault: nothing new is begun. */
  finish(): void;
  /** After `finish`: what has not become true yet. */
  unfinished(): string | undefined;
  /** The last checks, once everything is finished. */
  checkEnd(): void;
}
