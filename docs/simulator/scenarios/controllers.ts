/** Scenarios about membership and controllers. */
import { hasEvent, isAnswered, node, type Scenario } from '../model/scenario.ts';
import type { ClusterView } from '../model/view.ts';

const isUnfenced = ({ metadata }: ClusterView, id: number): boolean =>
  metadata.brokers.some((broker) => broker.id === id && !broker.isFenced);

export const brokerJoins: Scenario = {
  id: 'broker-joins',
  title: 'A broker joins and leaves',
  chapter: 'membership',
  setup: { mode: 'kraft', brokers: 3, absent: [3], replicas: [1, 2] },
  steps: [
    {
      title: 'Start broker 3',
      text: 'Broker 3 registers and gets a broker epoch. It stays fenced until it has fetched the metadata log up to its own registration.',
      actions: [['start', 3]],
      until: (view) => isUnfenced(view, 3) && node(view, 3).state === 'running',
    },
    {
      title: 'Shut down broker 1',
      text: 'Broker 1 leads the partition. It asks to shut down in its heartbeats, and the controller moves the leadership before it agrees.',
      actions: [['stop', 1]],
      until: (view) => node(view, 1).state === 'down',
    },
    {
      title: 'Kill broker 3',
      text: 'A killed broker sends no notice. The controller fences it only when its session expires, here after three seconds.',
      actions: [['kill', 3]],
      until: (view) => !isUnfenced(view, 3),
    },
  ],
  result: {
    text: 'Broker 2 is the leader, and the other two are fenced. Broker 3 never got a replica: joining moves no partition.',
    holds: (view) =>
      view.metadata.leader === 2 && !isUnfenced(view, 1) && !isUnfenced(view, 3) && !node(view, 3).replica,
  },
};

export const controllerElection: Scenario = {
  id: 'controller-election',
  title: 'A controller is elected',
  chapter: 'controller-election',
  setup: { mode: 'zk', brokers: 3, replicas: [2, 3] },
  steps: [
    {
      title: 'Kill the controller',
      text: 'Broker 1 owns the ephemeral znode /controller. ZooKeeper deletes it when the session expires, and tells the brokers that watch it.',
      actions: [['kill', 1]],
      until: ({ metadata, nodes }) =>
        metadata.controllerEpoch === 2 && nodes.some((each) => each.isActiveController),
    },
    {
      title: 'Restart broker 1',
      text: 'Broker 1 finds /controller taken, and serves as an ordinary broker.',
      actions: [['start', 1]],
      until: (view) => node(view, 1).state === 'running',
    },
  ],
  result: {
    text: 'Both remaining brokers tried to create /controller, and one succeeded. It raised the controller epoch to 2 and is the only controller.',
    holds: ({ metadata, nodes }) =>
      metadata.controllerEpoch === 2 &&
      metadata.controller !== 1 &&
      nodes.filter((each) => each.isActiveController).length === 1,
  },
};

export const zombieController: Scenario = {
  id: 'zombie-controller',
  title: 'The zombie controller',
  chapter: 'fencing',
  setup: { mode: 'zk', brokers: 3, replicas: [2], focus: 'epochs' },
  steps: [
    {
      title: 'Delay the controller, kill broker 3',
      text: 'Broker 1 is the controller, with epoch 1. It sends broker 2 an UpdateMetadata about the loss of broker 3, but the network holds it back.',
      actions: [
        ['cut', 1, 2],
        ['kill', 3],
      ],
      until: ({ messages }) =>
        messages.some(({ api, arrivesMs }) => api === 'UpdateMetadata' && arrivesMs === undefined),
    },
    {
      title: 'Pause the controller',
      text: 'Broker 1 stalls, as in a long garbage collection pause. Its session expires, and broker 2 becomes the controller with epoch 2. Broker 1 still thinks that it is the controller.',
      actions: [['pause', 1]],
      until: (view) =>
        node(view, 2).isActiveController &&
        view.messages.some(({ api, from }) => api === 'UpdateMetadata' && from === 2),
    },
    {
      title: 'Deliver the old request',
      text: 'The UpdateMetadata of epoch 1 arrives after those of epoch 2.',
      actions: [['mend', 1, 2]],
      until: (view, sinceMs) => view.nowMs > sinceMs + 100,
    },
    {
      title: 'Ask broker 2 for Metadata',
      text: 'A client asks who is in the cluster.',
      actions: [['metadata', 2]],
      until: isAnswered,
    },
  ],
  result: {
    text: 'Broker 2 rejected the request with STALE_CONTROLLER_EPOCH, and gives clients the current controller.',
    holds: ({ findings, client }) =>
      client.namedController === 2 && findings.staleCheck?.error === 'STALE_CONTROLLER_EPOCH',
  },
  rule: {
    text: 'A broker remembers the highest controller epoch',
    mutant: 'CTL-011-a',
    without: {
      text: 'Broker 2 accepted the request of the former controller. It now sends clients to broker 1, which is not in the cluster.',
      holds: ({ findings: { staleCheck }, client }) =>
        client.namedController === 1 && staleCheck !== undefined && !staleCheck.error,
    },
  },
};

export const kraftElection: Scenario = {
  id: 'kraft-election',
  title: 'A KRaft election',
  chapter: 'quorum',
  setup: { mode: 'kraft', brokers: 2, controllers: 3, replicas: [1, 2] },
  steps: [
    {
      title: 'Cut off the active controller',
      text: 'The Fetch requests of the two followers time out. One asks for pre-votes, then for votes in a new epoch, and announces its leadership with BeginQuorumEpoch.',
      actions: ({ metadata }) => [['isolate', metadata.controller ?? 0]],
      until: ({ nodes }) => nodes.some(({ isActiveController, isCutOff }) => isActiveController && !isCutOff),
    },
    {
      title: 'Reconnect it',
      text: 'Alone, the former leader had no majority and could commit nothing. It learns of the newer epoch and becomes a follower.',
      actions: ({ nodes }) => nodes.filter(({ isCutOff }) => isCutOff).map(({ id }) => ['rejoin', id]),
      until: (view) => isInAgreement(view),
    },
  ],
  result: {
    text: 'The three voters have the same epoch and the same log, and one of them is the active controller.',
    holds: (view) => isInAgreement(view) && hasEvent(view, 'is candidate'),
  },
};

function isInAgreement({ nodes }: ClusterView): boolean {
  const voters = nodes.flatMap(({ voter }) => voter ?? []);
  const states = new Set(voters.map(({ epoch, logEndOffset }) => `${epoch} ${logEndOffset}`));
  return (
    states.size === 1 &&
    voters
      .map(({ role }) => role)
      .sort()
      .join() === 'follower,follower,leader'
  );
}
