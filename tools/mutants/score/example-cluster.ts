/**
 * The simulated reference with only the means of `examples/cluster`: what the maker of another broker has
 * through a subject file.
 *
 * Shape   nodes, faults and waits come from the example's subject file, and the settings from its start
 *         script. In ZooKeeper mode ZooKeeper takes the place of the controllers. No case reads a file, acts
 *         as a node, or connects to anything but a broker.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { capabilitiesOf, topologyOf } from '../../../adapters/launch/cluster-handlers.ts';
import { openSimulated } from '../../../adapters/reference/reference-adapter.ts';
import { readSubjectFile } from '../../../cli/subjects/subject-file.ts';
import { launchOf } from '../../../cli/subjects/subject-settings.ts';
import type { Capability } from '../../../conformance/driver/subject/capabilities.ts';
import type { Operations } from '../../../conformance/driver/subject/operations.ts';
import type { Subject } from '../../../conformance/driver/subject/subject.ts';
import type { Claims } from '../../../conformance/judging/claims.ts';

const folder = join(import.meta.dirname, '../../../examples/cluster');
const path = join(folder, 'ktck.subject.yaml');
const file = readSubjectFile(path);
const options = launchOf(path, file)!;
const brokers = Math.max(...options.sizes!);

const script = readFileSync(join(folder, 'start-node'), 'utf8');
/**
 * The settings with a number as their value. The others are addresses and directories, which the simulator
 * chooses.
 */
const settings: Record<string, string> = Object.fromEntries(
  [...script.matchAll(/^([a-z.]+)=(\d+)$/gm)].map(([, name, value]) => [name, value]),
);

export async function openLikeExample(claims: Claims): Promise<Subject> {
  const isZk = claims.mode === 'zk';
  const inner = await openSimulated(claims, `?brokers=${brokers}${isZk ? '&mode=zk' : ''}`);
  const inMode = (capability: Capability): Capability =>
    isZk && capability === 'controllers' ? 'zookeeper' : capability;
  const usual = isZk
    ? { ...settings, 'zookeeper.session.timeout.ms': settings['broker.session.timeout.ms']! }
    : settings;
  const call: Subject['call'] = async (name, args) => {
    const { node = 1, config } = args as { node?: number; config?: Record<string, string> };
    if (/^(disk|remote|account)\.|^wire\.listen$/.test(name) || (name === 'wire.open' && node > brokers))
      return { unsupported: { feature: name.split('.')[0]!, reason: `examples/cluster refuses ${name}` } };
    if (name !== 'cluster.start') return await inner.call(name, args);
    const start: Operations['cluster.start']['args'] = { ...args, config: { ...usual, ...config } };
    return await inner.call(name, start as typeof args);
  };
  return {
    ...inner,
    ...topologyOf(options, false),
    ...(isZk && { controllerCounts: [], hasOwnControllers: false }),
    capabilities: new Set(capabilitiesOf(options, false).map(inMode)),
    waits: file.waits!,
    call,
  };
}
