/** Parses the options after the question mark in the address of a reference broker. */
export interface ReferenceAddress {
  /** `?mode=zk`: the cluster has ZooKeeper. */
  readonly isZk: boolean;
  /** `?controllers=3`: the number of nodes that are only controllers. */
  readonly controllers?: number;
  /** `?brokers=3`: the least number of brokers of every cluster, also for cases that need only one. */
  readonly brokers?: number;
  /** `?combined`: every broker is a controller too. */
  readonly isCombined?: boolean;
}

export function referenceAddress(address: string): ReferenceAddress {
  const options = new URLSearchParams(address.split('?')[1]);
  const count = (name: string): Record<string, number> =>
    options.has(name) ? { [name]: Number(options.get(name)) } : {};
  return {
    isZk: options.get('mode') === 'zk',
    ...count('controllers'),
    ...count('brokers'),
    ...(options.has('combined') && { isCombined: true }),
  };
}

/** The query of the address for the `mode` of a mutant or of claims. */
export function queryOfMode(mode: string | undefined): string {
  if (mode === 'combined') return '?combined';
  return mode === 'zk' ? '?mode=zk' : '';
}
