/**
 * Runs a release of Apache Kafka from Maven Central on this machine, for the address
 * `apache-kafka@<release>`. `address.ts` has the options for ZooKeeper mode, for mixed clusters and for
 * separate controllers.
 *
 * Shape   each subject holds one cluster at a time, with ports and a directory of its own; `openAnother`
 *         gives more subjects side by side.
 * Errors  a missing toolchain is `SubjectUnavailable` in a clear sentence.
 */

import { mkdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { securityCapabilities } from '../../conformance/driver/subject/capabilities.ts';
import { appliesTo } from '../../conformance/driver/subject/releases.ts';
import {
  type Adapter,
  type AdapterOptions,
  type NodeDescription,
  type Subject,
  SubjectUnavailable,
} from '../../conformance/driver/subject/subject.ts';
import { fileHandlers } from '../common/files.ts';
import { ignoresLetterCase } from '../common/letter-case.ts';
import type { Links } from '../common/links.ts';
import { lostWriteHandlers, lostWriteResponses } from '../common/lost-writes.ts';
import { asksForTier, directoryTierSettings, objectsBelow, remoteHandlers } from '../common/remote-tier.ts';
import { accountHandlers, SecuredSockets } from '../common/secured-cluster.ts';
import { socketOperations } from '../common/sockets.ts';
import { type Handlers, Refused, subjectOf } from '../common/subject.ts';
import { WholeOutput } from '../common/whole-output.ts';
import { parseApacheAddress } from './address.ts';
import { ApacheBroker } from './broker.ts';
import { BrokerJvms } from './broker-jvm.ts';
import { prepareClassArchive } from './class-archive.ts';
import { ApacheCluster, type Config, type KafkaCluster } from './cluster.ts';
import type { LogLevel } from './logging.ts';
import { MigratingCluster } from './migrating-cluster.ts';
import { memberOfEither } from './reference-member.ts';
import { storagePlugInSettings } from './storage-plug-in.ts';
import { resolveToolchain } from './toolchain.ts';
import { wipeHome } from './wipe.ts';
import { ZkCluster } from './zk-cluster.ts';

/**
 * Makes the adapter. The flags come after its own, which suit many small clusters.
 * At the level INFO, the log of each node is kept beside the report.
 */
export const apacheKafkaWith = (flags: readonly string[], logLevel: LogLevel = 'WARN'): Adapter => ({
  scheme: 'apache-kafka',
  open: async (address, { workDirectory, progress, outputFile, hurry }): Promise<Subject> => {
    const parsed = parseApacheAddress(address);
    if (typeof parsed === 'string') throw new SubjectUnavailable(parsed);
    const { release } = parsed;
    const toolchain = resolveToolchain(release, progress);
    const isKraft = parsed.mode === 'kraft';
    await prepareClassArchive(toolchain, release, join(workDirectory, 'archive'), progress);
    const jvms = new BrokerJvms({
      toolchain,
      release,
      directory: join(workDirectory, 'jvms'),
      reuse: isKraft,
      hurry,
      flags,
      logLevel,
    });
    let opened = 0;
    const open = (): Subject =>
      openSubject({
        address,
        release,
        isKraft,
        migrates: !isKraft && release.startsWith('3.9.'),
        // Older releases take no PEM file whose key has no password.
        isSecurable: parsed.mode !== 'mixed' && appliesTo(release, '3.2', undefined),
        ...(appliesTo(release, '3.9', undefined) && {
          plugInSettings: () => storagePlugInSettings(release, progress),
        }),
        makeCluster: (home, brokers, controllers = parsed.controllers) => {
          const parts = { home, release, toolchain, jvms };
          const isMixed = parsed.mode === 'mixed';
          if (!isKraft && controllers !== undefined)
            return new MigratingCluster(brokers, controllers, isMixed, parts);
          if (isMixed) return new ZkCluster(brokers, parts, memberOfEither);
          if (!isKraft) return new ZkCluster(brokers, parts);
          if (brokers > 1 || controllers !== undefined)
            return ApacheCluster.ofSeveral(brokers, controllers ?? 1, parts);
          return ApacheCluster.ofOne(new ApacheBroker(home, release, toolchain, [], jvms));
        },
        directory: join(workDirectory, `subject-${++opened}`),
        outputFile: logLevel === 'INFO' ? outputFile : undefined,
        openAnother: async () => open(),
      });
    const first = open();
    const stop = async (): Promise<void> => {
      await first.stop();
      await jvms.close();
    };
    return { ...first, stop };
  },
});

export const apacheKafkaAdapter: Adapter = apacheKafkaWith([]);

export interface SubjectParts {
  readonly address: string;
  readonly release: string;
  readonly isKraft: boolean;
  /** Its clusters can go from ZooKeeper to KRaft. */
  readonly migrates?: boolean;
  /** Its clusters can have the listeners and accounts of common/secured-cluster.ts. */
  readonly isSecurable?: boolean;
  /** The settings that load a plug-in for a remote tier in a directory, if its clusters can have one. */
  readonly plugInSettings?: () => Promise<Config>;
  readonly makeCluster: (home: string, brokers: number, controllers?: number) => KafkaCluster;
  /** A directory for the files of this subject alone. */
  readonly directory: string;
  /** Creates the file for the whole log of a node. */
  readonly outputFile?: AdapterOptions['outputFile'];
  readonly openAnother: () => Promise<Subject>;
}

/** With enough brokers a coordinator can fail over, as with Kafka's defaults. */
export const replicatedInternalTopics: Config = {
  'offsets.topic.num.partitions': '3',
  'offsets.topic.replication.factor': '3',
  'transaction.state.log.num.partitions': '3',
  'transaction.state.log.replication.factor': '3',
  'transaction.state.log.min.isr': '2',
};

/** Builds a subject that holds one cluster at a time. */
export function openSubject(parts: SubjectParts): Subject {
  const { address, release, isKraft, migrates, isSecurable, makeCluster, directory, openAnother } = parts;
  const { plugInSettings, outputFile } = parts;
  let cluster: KafkaCluster | undefined;
  let clusters = 0;
  /** The ids of all nodes of the cluster, once it has started. */
  let nodeIds: readonly number[] = [];
  const paused = new Set<number>();
  const currentHome = (): string => join(directory, `cluster-${clusters}`);
  const current = (): KafkaCluster => {
    if (!cluster) throw new Refused('NO_CLUSTER', 'no cluster was started');
    return cluster;
  };
  const security = new SecuredSockets();
  const sockets = socketOperations(async (id, opening) => {
    const { address: usual, securedPorts = {} } = current().node(id);
    return (await security.endpoint(opening, securedPorts)) ?? usual;
  });
  const discard = async (how: 'clean' | 'kill' = 'clean'): Promise<void> => {
    sockets.closeAll();
    nodeIds = [];
    paused.clear();
    await cluster?.discard(how);
    cluster = undefined;
  };
  return subjectOf({
    name: 'Apache Kafka',
    version: release,
    address,
    capabilities: [
      ...(['wire', 'restart', 'config', 'dataDir', 'time', 'kill', 'nodes', 'pause', 'partition'] as const),
      'listen',
      'wipe',
      isKraft ? 'controllers' : 'zookeeper',
      ...(isSecurable ? securityCapabilities : []),
      ...(plugInSettings ? (['remote', 'objects'] as const) : []),
      ...(migrates ? (['migration'] as const) : []),
    ],
    clock: 'real',
    ...(!isKraft && { offeredFaults: [lostWriteResponses] }),
    hasCaseInsensitiveFiles: ignoresLetterCase(tmpdir()),
    handlers: {
      ...sockets.handlers,
      ...accountHandlers(),
      ...remoteHandlers(() => objectsBelow(currentHome())),
      ...fileHandlers(
        (node, index) => current().directory(node, index),
        (node) => current().node(node).running,
      ),
      'cluster.start': async ({ config, nodes = 1, controllers: wanted, secured }) => {
        await discard();
        clusters++;
        const home = currentHome();
        mkdirSync(home, { recursive: true });
        cluster = makeCluster(home, nodes, wanted);
        if (outputFile) keepLogs(cluster, nodes, outputFile);
        const { 'delegation.token.secret.key': tokenKey, ...ofSecurity } = secured
          ? await security.settings(home, !isKraft)
          : {};
        // Before 3.6 a node in KRaft mode does not start with this key.
        const hasTokens = !isKraft || appliesTo(release, '3.6', undefined);
        await cluster.start({
          ...(nodes >= 3 ? replicatedInternalTopics : {}),
          ...ofSecurity,
          ...(tokenKey && hasTokens && { 'delegation.token.secret.key': tokenKey }),
          ...(asksForTier(config) && (await plugInSettings?.())),
          ...directoryTierSettings(config, nodes, home),
          ...config,
        });
        const { addresses, controllers, zookeeper } = cluster;
        nodeIds = [...addresses.map(({ id }) => id), ...controllers, ...(zookeeper ? [zookeeper.id] : [])];
        const [controller] = controllers;
        return {
          nodes: addresses,
          ...(controller === undefined ? {} : { controller, controllers: [...controllers] }),
          ...(zookeeper === undefined ? {} : { zookeeper }),
        };
      },
      'cluster.stop': async () => {
        await discard();
        return {};
      },
      ...nodeHandlers(current, paused),
    },
    diagnostics: () => cluster?.diagnostics() ?? '',
    outputs: (sinceMs) =>
      nodeIds.map((node) => ({ node, lines: current().node(node).log?.linesSince(sinceMs) ?? [] })),
    describeNodes: () => nodeIds.map((id) => describeNode(current(), id, currentHome(), paused.has(id))),
    stop: async () => {
      await discard('kill'); // Its JVMs are not needed any more.
      rmSync(directory, { recursive: true, force: true });
    },
    openAnother,
  });
}

/** Gives each broker and controller a file for its whole log. */
function keepLogs(
  cluster: KafkaCluster,
  brokers: number,
  outputFile: NonNullable<AdapterOptions['outputFile']>,
): void {
  const brokerIds = Array.from({ length: brokers }, (_, at) => at + 1);
  for (const id of [...brokerIds, ...cluster.controllers]) {
    const { log } = cluster.node(id);
    if (log) log.file = new WholeOutput(() => outputFile(`node-${id}`));
  }
}

/** Describes a node for `--hold` and `--keep-data`. Its directory has its settings and all its data. */
function describeNode(cluster: KafkaCluster, id: number, home: string, isPaused: boolean): NodeDescription {
  const { address, pid, running } = cluster.node(id);
  const state = !running ? 'stopped' : isPaused ? 'paused' : 'running';
  return id === cluster.zookeeper?.id
    ? { name: 'zookeeper', address, pid, state, dataDir: join(home, 'zookeeper') }
    : { name: `node-${id}`, address, pid, state, dataDir: dirname(cluster.directory(id, 0)) };
}

function linksOf({ links }: KafkaCluster): Links {
  if (!links) throw new Refused('NO_LINKS', 'the cluster has one node');
  return links;
}

/** The operations on single nodes and on the links between them. */
const nodeHandlers = (current: () => KafkaCluster, paused: Set<number>): Handlers => ({
  'node.stop': async ({ node, how }) => await current().node(node).stop(how),
  'node.start': async ({ node, config }) => {
    paused.delete(node);
    await current().startNode(node, config);
    return { node: current().node(node).address };
  },
  'node.alive': async ({ node }) => {
    const { running, exit } = current().node(node);
    return running ? { alive: true } : { alive: false, ...(exit === undefined ? {} : { exit }) };
  },
  'node.pause': async ({ node }) => {
    await current().node(node).pause();
    paused.add(node);
    return {};
  },
  'node.resume': async ({ node }) => {
    current().node(node).resume();
    paused.delete(node);
    return {};
  },
  'node.wipe': async ({ node }) => {
    if (current().node(node).running) throw new Refused('NODE_RUNS', `node ${node} must be stopped first`);
    wipeHome(dirname(current().directory(node, 0)));
    return {};
  },
  'link.set': async ({ from, to, ...state }) => {
    linksOf(current()).set(from, to, state);
    return {};
  },
  ...lostWriteHandlers((broker, losesResponse) =>
    linksOf(current()).loseResponses(broker, current().zookeeper!.id, losesResponse),
  ),
  'link.record': async () => ({ frames: linksOf(current()).takeRecorded() }),
});
