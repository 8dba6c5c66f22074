/** Pictures of the chapters on ZooKeeper mode. */
import {
  partitionStatesBefore,
  replicaStatesBefore,
} from '../../../reference/cluster/state-machines/transitions.ts';
import { edgesOfPredecessors, graph } from '../drawing/graph.ts';
import { sequence } from '../drawing/sequence.ts';
import type { Picture } from '../drawing/svg.ts';
import { firstStepOf } from '../sources.ts';

const recorded = 'Recorded with Apache Kafka 3.9.2, without repeated requests. Broker 3 is the controller.';

export const zookeeper: Readonly<Record<string, Picture>> = {
  zookeeper: {
    title: 'The tree of znodes of a cluster, in which those of the controller and the brokers are ephemeral',
    drawing: graph(
      { columns: 4, rowHeight: 58, gap: 4 },
      {
        root: [1.5, 0, '/'],
        controller: [0, 1, 'controller', 'yellow'],
        brokers: [1.5, 1, 'brokers'],
        epoch: [3, 1, 'controller_epoch'],
        ids: [0.5, 2, 'ids'],
        topics: [2.5, 2, 'topics'],
        one: [0, 3, '1', 'yellow'],
        two: [1, 3, '2', 'yellow'],
        orders: [2, 3, 'orders'],
        payments: [3, 3, 'payments'],
      },
      [
        ['root', 'controller'],
        ['root', 'brokers'],
        ['root', 'epoch'],
        ['brokers', 'ids'],
        ['brokers', 'topics'],
        ['ids', 'one'],
        ['ids', 'two'],
        ['topics', 'orders'],
        ['topics', 'payments'],
      ],
    ),
    legend: { plain: 'persistent', yellow: 'ephemeral: ends with the session of its broker' },
  },
  'zookeeper-membership': {
    title: 'A broker creates its znode, and the controller tells it and the other brokers',
    drawing: sequence(
      ['broker 3', 'ZooKeeper', 'controller', 'broker 2'],
      [
        ['broker 3', 'ZooKeeper', 'create /brokers/ids/3'],
        ['ZooKeeper', 'controller', 'watch: children changed', 'response'],
        ['controller', 'ZooKeeper', 'read /brokers/ids, watch again'],
        ['controller', 'broker 2', 'UpdateMetadata: brokers 1, 2, 3'],
        ['controller', 'broker 3', 'UpdateMetadata: all partitions'],
        ['controller', 'broker 3', 'LeaderAndIsr: its replicas'],
      ],
    ),
  },
  'controller-election': {
    title: 'Two brokers try to create /controller, and the first one becomes the controller',
    drawing: sequence(
      ['broker 1', 'ZooKeeper', 'broker 2'],
      [
        'the session of broker 3, the controller of epoch 1, expires',
        ['ZooKeeper', 'broker 1', '/controller was deleted', 'response'],
        ['ZooKeeper', 'broker 2', '/controller was deleted', 'response'],
        ['broker 1', 'ZooKeeper', 'create /controller, set the epoch to 2'],
        ['broker 2', 'ZooKeeper', 'create /controller, set the epoch to 2'],
        ['ZooKeeper', 'broker 2', 'NodeExists', 'refusal'],
        ['broker 1', 'ZooKeeper', 'read brokers, topics and partitions'],
        ['broker 1', 'broker 2', 'UpdateMetadata and LeaderAndIsr, epoch 2'],
      ],
    ),
  },
  'leader-and-isr': {
    title: 'The controller sends LeaderAndIsr and then UpdateMetadata for a new topic',
    drawing: firstStepOf('created-topic'),
    caption: recorded,
  },
  'partition-states': {
    title: 'The four states of a partition in the controller, and the changes between them',
    drawing: graph(
      { columns: 2, rowHeight: 84, gap: 110 },
      {
        NonExistentPartition: [0, 0, 'NonExistentPartition', 'absent'],
        NewPartition: [1, 0, 'NewPartition', 'blue'],
        OfflinePartition: [0, 1, 'OfflinePartition', 'red'],
        OnlinePartition: [1, 1, 'OnlinePartition', 'green'],
      },
      edgesOfPredecessors(partitionStatesBefore),
    ),
    caption: 'An online or offline partition can also enter its state again.',
  },
  'replica-states': {
    title: 'The seven states of a replica in the controller, and the changes between them',
    drawing: graph(
      { columns: 3, rowHeight: 84, gap: 36 },
      {
        NonExistentReplica: [0, 0, 'NonExistent', 'absent'],
        NewReplica: [1.5, 0, 'New', 'blue'],
        OfflineReplica: [1, 1, 'Offline', 'red'],
        OnlineReplica: [2, 1, 'Online', 'green'],
        ReplicaDeletionSuccessful: [0, 2, 'DeletionSuccessful'],
        ReplicaDeletionStarted: [1, 2, 'DeletionStarted'],
        ReplicaDeletionIneligible: [2, 2, 'DeletionIneligible', 'yellow'],
      },
      edgesOfPredecessors(replicaStatesBefore),
    ),
  },
  'broker-failure': {
    title: 'ZooKeeper reports a lost broker, and the controller writes the new leader and tells the brokers',
    drawing: firstStepOf('killed-leader'),
    caption: recorded,
  },
};
