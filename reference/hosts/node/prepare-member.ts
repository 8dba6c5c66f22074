/**
 * The ports and settings of one node of a cluster on real sockets and files.
 *
 * Shape   the port is bound; no connection is accepted before the node is served (serve-node.ts).
 * Errors  `StartRefused` with a sentence.
 */
import { resolve } from 'node:path';
import type { ReleaseName } from '../../../spec/protocol/api-keys.ts';
import type { Disk } from '../../core/ports/disk.ts';
import type { BrokerServerOptions, NodePorts } from '../../node/server/node.ts';
import { nodeCompression } from './compression.ts';
import { loadZstd } from './compression-zstd.ts';
import { nodeDigest } from './digest.ts';
import { nodeExpressions } from './expressions.ts';
import { nodeDisk } from './node-disk.ts';
import { nodeRandom } from './node-random.ts';
import { bind, makeUsable, parseConfig } from './prepare-node.ts';
import { NodeNetwork } from './sockets.ts';

export interface MemberPlace {
  readonly nodeId: number;
  readonly directories: readonly string[];
  readonly host: string;
  /** 0 takes a free one. */
  readonly port: number;
  /** Where other brokers reach this one, if not at `port`. */
  readonly peerPort?: number | undefined;
  readonly clusterId?: string | undefined;
  readonly config?: Readonly<Record<string, string>> | undefined;
  readonly release?: ReleaseName | undefined;
  /** By default that of the machine. */
  readonly disk?: Disk | undefined;
  /** Handles requests before the node does; for faults on demand. */
  readonly intercept?: BrokerServerOptions['intercept'] | undefined;
}

export interface PreparedMember {
  readonly core: BrokerServerOptions & { readonly ports: NodePorts & { readonly network: NodeNetwork } };
  readonly network: NodeNetwork;
}

export async function prepareMember(place: MemberPlace): Promise<PreparedMember> {
  const { nodeId, host, peerPort, clusterId, intercept } = place;
  const config = parseConfig(place.config ?? {}, place.release);
  const directories = place.directories.map((path) => resolve(path));
  makeUsable(directories);
  await loadZstd();
  const network = new NodeNetwork();
  const port = await bind(network, host, place.port);
  const ports = {
    disk: place.disk ?? nodeDisk('/'),
    network,
    random: nodeRandom(),
    compression: nodeCompression(),
    digest: nodeDigest(),
    expressions: nodeExpressions,
  };
  const core = {
    ...{ nodeId, ports, config, host, port, directories },
    ...(clusterId === undefined ? {} : { clusterId }),
    ...(intercept === undefined ? {} : { intercept }),
    ...(peerPort === undefined ? {} : { peerPort }),
  };
  return { core, network };
}
