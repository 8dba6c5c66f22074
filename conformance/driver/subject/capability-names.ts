/**
 * Four capabilities have another name under `control` in a subject file. Messages use that name, and `needs`
 * of a case takes both.
 */
import type { Capability } from './operations.ts';

const byControlName = {
  restart: 'lifecycle',
  kill: 'crash',
  partition: 'links',
  dataDir: 'disk',
} as const satisfies Record<string, Capability>;

export type ControlName = keyof typeof byControlName;

/** Translates a name under `control`, such as `kill`, into its capability. Other names stay. */
export const capabilityNamed = (name: Capability | ControlName): Capability =>
  Object.hasOwn(byControlName, name) ? byControlName[name as ControlName] : (name as Capability);

/** Returns the name that the capability has in subject files and messages. */
export const nameOfCapability = (capability: string): string =>
  Object.entries(byControlName).find(([, each]) => each === capability)?.[0] ?? capability;
