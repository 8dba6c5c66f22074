/** Four capabilities have another name under `control` in a subject file. Messages use that name, and `needs` of a case takes both. */
import type { Capability } from './operations.ts';

const byControlName = {
  restart: 'lifecycle',
  kill: 'crash',
  partition: 'links',
  dataDir: 'disk',
} as const satisfies Record<string, Capability>;

export type ControlName = keyof typeof byControlName;

export const capabilityNamed = (name: Capability | ControlName): Capability =>
  Object.hasOwn(byControlName, name) ? byControlName[name as ControlName] : (name as Capability);

export const nameOfCapability = (capability: string): string =>
  Object.entries(byControlName).find(([, each]) => each === capability)?.[0] ?? capability;
