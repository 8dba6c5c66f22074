/**
 * `builtin:reference`: the reference broker in the simulator, in the tested release; with `?controllers=3`
 * with three nodes that are only controllers, with `?mode=zk` in ZooKeeper mode, with `?brokers=3` on three
 * brokers at least, with `?combined` on brokers that are controllers too. Operations and results are
 * converted to JSON and back, except for frames, which are base64 already.
 */

import type { Capability } from '../../conformance/driver/subject/capabilities.ts';
import { knownRelease } from '../../conformance/driver/subject/ranges.ts';
import type { Adapter, Subject } from '../../conformance/driver/subject/subject.ts';
import { lostWriteResponses } from '../common/lost-writes.ts';
import { subjectOf } from '../common/subject.ts';
import { queryOfMode, type ReferenceAddress, referenceAddress } from './reference-address.ts';
import { simHandlers } from './sim-handlers.ts';

/** What a simulated node can do in both modes. */
const simCapabilities = [
  'wire',
  'restart',
  'config',
  'dataDir',
  'time',
  'kill',
  'nodes',
  'pause',
  'wipe',
  'powerLoss',
  'partition',
  'listen',
  'accounts',
  'acls',
  'sasl',
  'remote',
  'objects',
] as const;
const simKraftCapabilities = [...simCapabilities, 'controllers'] as const;
const simZkCapabilities = [...simCapabilities, 'zookeeper', 'migration'] as const;

export const capabilitiesOf = ({ isZk, isCombined }: ReferenceAddress): Capability[] => {
  if (isCombined) return [...simCapabilities];
  return isZk ? [...simZkCapabilities] : [...simKraftCapabilities];
};

const throughJson = <Content>(content: Content): Content => JSON.parse(JSON.stringify(content)) as Content;

export const referenceAdapter: Adapter = {
  scheme: 'builtin:reference',
  open: async (address, { seed, release }): Promise<Subject> => {
    const parsed = referenceAddress(address);
    const { virtualMs, ...handlers } = simHandlers(
      seed,
      parsed.isZk ? '3.9.2' : release === undefined ? undefined : knownRelease(release),
      parsed,
    );
    const inner = subjectOf({
      name: 'kafka-tck reference',
      version: '0.2.0',
      address,
      capabilities: capabilitiesOf(parsed),
      clock: 'virtual',
      handlers,
      virtualMs,
      diagnostics: () => '',
      stop: async () => undefined,
    });
    return {
      ...inner,
      ...(parsed.isCombined && { linksCarryMetadata: true }),
      ...(parsed.isZk && { offeredFaults: [lostWriteResponses] }),
      call: async (name, args) => {
        const answer = await inner.call(name, name === 'wire.send' ? args : throughJson(args));
        return name === 'wire.receive' ? answer : throughJson(answer);
      },
    };
  },
};

/** The simulated reference for a release and a mode. */
export const openSimulated = async (
  { release, mode }: { readonly release: string; readonly mode?: string },
  query = queryOfMode(mode),
  seed = 1,
): Promise<Subject> =>
  await referenceAdapter.open(`${referenceAdapter.scheme}${query}`, {
    seed,
    release,
    allowRemote: [],
    workDirectory: '',
    progress: () => undefined,
  });
