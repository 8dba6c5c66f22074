/**
 * Presents the clusters that ktck launches as a subject, for `exec:` and for `launch` or `commands` in a
 * subject file. It tells the runner which faults the nodes offer, and passes each operation to the current
 * cluster.
 *
 * Shape   each cluster gets empty directories. A broker that ignores them keeps its data, so the topics of
 *         the run are deleted there.
 * Errors  `SubjectUnavailable` when the first start fails, or is not proven empty; later failures are
 *         results of the cases.
 */

import { boundaryFaults, type OfferedFault } from '../../conformance/driver/subject/boundary-faults.ts';
import type { NodeAddress, Operations } from '../../conformance/driver/subject/operations.ts';
import {
  type AdapterOptions,
  type ExitReports,
  type Subject,
  SubjectUnavailable,
} from '../../conformance/driver/subject/subject.ts';
import { withCheckedFaults } from '../common/checked-faults.ts';
import { ignoresLetterCase } from '../common/letter-case.ts';
import { StatedAccess } from '../common/stated-security.ts';
import { Refused, subjectOf, Unsupported } from '../common/subject.ts';
import { unusedMappings } from '../tcp/discover.ts';
import { operationsOn } from '../tcp/tcp-adapter.ts';
import {
  capabilitiesOf,
  hasSeveralNodes,
  nodeHandlers,
  requireConfig,
  topologyOf,
} from './cluster-handlers.ts';
import { ClusterProvider, type Launch } from './cluster-provider.ts';
import { whyNoSetting } from './config-names.ts';
import { limitsOfCommands } from './faults/command-limits.ts';
import { faultHandlers, offeredFaults } from './faults/fault-table.ts';
import { limitsOfFileEvents } from './faults/file-events.ts';
import { whyNoTornAppend } from './faults/torn-append.ts';
import { statedAddresses } from './launch-options.ts';
import { behindOneAddress } from './one-address.ts';
import type { RunningCluster } from './running-cluster.ts';
import { whyNoPowerLoss } from './unsynced-data.ts';

/** A launch without the faults that this machine cannot inject. */
interface PossibleLaunch extends Launch {
  readonly faults: readonly OfferedFault[];
  /** One sentence for each fault that was removed. */
  readonly lacks: readonly string[];
}

/**
 * Starts the first cluster, and returns its subject. On free ports several clusters can run at the same time,
 * unless they may share something.
 */
export async function openLaunched(stated: Launch, adapterOptions: AdapterOptions): Promise<Subject> {
  requireSignals();
  const launch = await withPossibleFaults(stated, adapterOptions);
  const clusters = new ClusterProvider(launch, adapterOptions);
  const first = await clusters.startFirst().catch((error: unknown) => {
    throw error instanceof Refused ? new SubjectUnavailable(error.message) : error;
  });
  const advertised = first.shownBroker ? [first.shownBroker] : first.brokers;
  for (const note of unusedMappings(advertised, adapterOptions)) adapterOptions.progress(note);
  return subjectOn(clusters, first, launch, adapterOptions);
}

/** Throws on Windows, which lacks the signals that stop and pause nodes. */
export function requireSignals(): void {
  if (process.platform === 'win32')
    throw new SubjectUnavailable(
      'ktck cannot start and stop nodes on Windows. Run it in WSL, or start the broker yourself and test it with tcp:HOST:PORT.',
    );
}

/** Removes the power loss and the torn append, each with a message, if this machine cannot simulate them. */
async function withPossibleFaults(
  launch: Launch,
  { workDirectory, progress }: AdapterOptions,
): Promise<PossibleLaunch> {
  const { options } = launch;
  const [noPowerLoss, noTornAppend] = options.control.includes('powerLoss')
    ? await Promise.all([whyNoPowerLoss(workDirectory), whyNoTornAppend()])
    : [];

  const lacks: string[] = [];
  if (noPowerLoss) lacks.push(`"powerLoss" is left out: ${noPowerLoss}.`);
  if (noTornAppend) lacks.push(`The torn append is left out: ${noTornAppend}.`);
  for (const lack of lacks) progress(lack);

  const control = options.control.filter((each) => each !== 'powerLoss' || !noPowerLoss);
  const faults = offeredFaults(options).filter(({ kind }) => kind !== 'torn-append' || !noTornAppend);
  return { ...launch, options: { ...options, control }, faults, lacks };
}

/** Says what a second cluster might share with the first, or returns `undefined` if both can run at once. */
function whyOneClusterAtATime(
  { options, addresses }: Launch,
  { members }: RunningCluster,
): string | undefined {
  if ('commands' in options) return 'commands start the nodes';
  if (addresses.length + statedAddresses(options).length > 0) return 'a node or service has a fixed address';
  if (members.length === 1) return undefined;
  if (options.externalMetadata && !options.services) return 'the metadata store is not among the services';

  const startsService = Object.values(options.services ?? {}).some((service) => 'launch' in service);
  const hasOwnPorts = (options.launch.ports ?? []).length > 0;
  return startsService || hasOwnPorts ? undefined : 'without launch.ports the nodes may use fixed ports';
}

/**
 * Builds the subject whose operations act on the current one of `clusters`. `first` is the first cluster of
 * the run, which has shown what the command does.
 */
function subjectOn(
  clusters: ClusterProvider,
  first: RunningCluster,
  launch: PossibleLaunch,
  adapterOptions: AdapterOptions,
): Subject {
  const { name, address, options } = launch;
  const access = new StatedAccess(adapterOptions.access);
  const sockets = operationsOn(
    () => clusters.current,
    access,
    (node) => {
      const member = clusters.current.members.find((each) => each.address.id === node);
      return { namedPorts: member?.plan.ports ?? {}, isPaused: member?.state === 'paused', attempts: 1 };
    },
    (node) => backingAddress(clusters.current, node),
  );

  const hasPeers = hasSeveralNodes(options);
  const faults = launch.faults.filter(({ kind }) => hasPeers || boundaryFaults[kind].boundary !== 'peer');
  const offered = first.isOneCommand ? [] : faults;
  const dependence = whyOneClusterAtATime(launch, first);
  const sharedTime =
    dependence && `The faults get less time, because clusters run one at a time: ${dependence}.`;

  const subject = subjectOf({
    name,
    version: 'unknown',
    address,
    capabilities: [...capabilitiesOf(options, first.isOneCommand), ...access.capabilities],
    clock: 'real',
    hasCaseInsensitiveFiles: 'launch' in options && ignoresLetterCase(adapterOptions.workDirectory),
    keepsTopics: options.reuse === true || !options.control.includes('dataDir'),
    discardsStorage: options.services !== undefined && !('commands' in options),
    refusesRestart: !options.control.includes('restart'),
    reusesClusters: options.reuse === true,
    ...topologyOf(options, first.isOneCommand),
    configFault: (configuration) => whyNoSetting(options, configuration),
    offeredFaults: offered,
    faultLimits: [
      ...launch.lacks,
      ...limitsOfCommands(options),
      ...(offered.some(({ kind }) => kind === 'file-event') ? limitsOfFileEvents() : []),
      ...(sharedTime && hasPeers ? [sharedTime] : []),
    ],
    handlers: {
      ...faultHandlers(faults, () => clusters.current),
      ...sockets.handlers,
      ...access.handlers,
      ...nodeHandlers(options, () => clusters.current, adapterOptions.progress),
      'cluster.start': async ({ config, nodes = 1, controllers }) => {
        requireConfig(options, config);
        sockets.closeAll();
        return nodesOf(await clusters.provide(config, nodes, controllers));
      },
      'cluster.stop': async () => {
        sockets.closeAll();
        await clusters.stop();
        return {};
      },
    },
    diagnostics: () => clusters.takeOutput(),
    outputs: (sinceMs) => clusters.outputs(sinceMs),
    exits: exitReportsOf(() => clusters.running),
    describeNodes: () =>
      [...clusters.current.members, ...clusters.current.backing.all].map((each) => each.description),
    stop: async () => {
      sockets.closeAll();
      await clusters.close();
    },
    ...(dependence === undefined && {
      openAnother: async () => subjectOn(clusters.another(), first, launch, adapterOptions),
    }),
  });

  const checked = withCheckedFaults(
    subject,
    adapterOptions.timeoutScale,
    async (node) => await clusters.current.backing.isServingZooKeeper(node),
  );
  return options.oneAddress ? behindOneAddress(checked, () => clusters.current) : checked;
}

/** Reports the exits of the cluster that runs at the moment, if there is one. */
export const exitReportsOf = (running: () => RunningCluster | undefined): ExitReports => ({
  take: () => running()?.exits.splice(0) ?? [],
  settle: async () => await running()?.settleExits(),
});

/** Lists the brokers, the controllers and ZooKeeper as the result of `cluster.start`. */
function nodesOf({ brokers, backing }: RunningCluster): Operations['cluster.start']['ok'] {
  const controllers = backing.controllers.map(({ address }) => address.id);
  return {
    nodes: [...brokers],
    ...(controllers[0] !== undefined && { controller: controllers[0], controllers }),
    ...(backing.zookeeper && { zookeeper: backing.zookeeper.address }),
  };
}

/**
 * Returns the address of a controller or of ZooKeeper, and keeps the cluster from being reused. Returns
 * `undefined` for a broker, and throws for a controller without the APIs of KRaft.
 */
function backingAddress(cluster: RunningCluster, node: number): NodeAddress | undefined {
  const member = cluster.backing.nodes.find(({ address }) => address.id === node);
  if (member === undefined) return undefined;
  if (member !== cluster.backing.zookeeper && !cluster.request.options.kraft) {
    const next = 'if the controllers serve the APIs of KRaft, add topology.kraft: true to the subject file';
    throw new Unsupported('controllers', `the case sends requests to a controller; ${next}`);
  }
  cluster.isSpent = true;
  return member.address;
}
