/** What each published product is, and how it was set up. `tests/products` has the commands. */
import type { Product } from './model.ts';

export interface Setup {
  /** A test double is made for the tests of clients, and may omit a behaviour on purpose. */
  readonly kind: 'broker' | 'proxy' | 'test double';
  readonly storage: string;
}

/** The keys are the beginnings of the names of the verdict files. */
const setups: Readonly<Record<string, Setup>> = {
  'apache-kafka': { kind: 'broker', storage: 'files' },
  kfake: { kind: 'test double', storage: 'files' },
  'krafka-fake': { kind: 'test double', storage: 'memory' },
  kroxylicious: { kind: 'proxy', storage: 'the reference behind it' },
  'librdkafka-mock': { kind: 'test double', storage: 'memory' },
  reference: { kind: 'broker', storage: 'simulated disk' },
  tansu: { kind: 'broker', storage: 'memory engine, debug build' },
};

export function setupOf({ file }: Pick<Product, 'file'>): Setup {
  const [, setup] = Object.entries(setups).find(([name]) => file.startsWith(name)) ?? [];
  return setup ?? { kind: 'broker', storage: 'not recorded' };
}
