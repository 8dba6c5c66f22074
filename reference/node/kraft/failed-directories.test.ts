/**
 * Goal:   a broker with a failed log directory gives up its replicas there, says so, and recovers after the
 *         repair.
 * Method: two brokers in the simulator. The first log of broker 1 is in `data-2`; its metadata log is in
 *         `data`.
 */
import { expect, test, vi } from 'vitest';
import { partitionEpoch } from '../../core/base/ids.ts';
import type { ClusterSize } from '../../hosts/cluster-layout.ts';
import type { SimCluster } from '../../hosts/sim/sim-cluster.ts';
import { MIGRATES, startSimulated } from '../../hosts/sim/start-simulated.ts';
import { ReplicaManager } from '../../partitions/replication/replica-manager.ts';
import { LogManager } from '../../storage/directories/log-manager.ts';
import { deleteTopic, reassign } from '../../testing/sim-admin.ts';
import { ask, createTopic, produce, readAll, shown } from '../../testing/sim-client.ts';
import { IsrChanges } from '../broker/isr-changes.ts';

const CONTROLLER = 3;
const CONFIG = {
  'log.dirs': 'data-2,data',
  'metadata.log.dir': 'data',
  'log.flush.offset.checkpoint.interval.ms': '500',
  'replica.high.watermark.checkpoint.interval.ms': '500',
};
const KRAFT: ClusterSize = { brokers: 2, controllers: 1 };
const FAILED_OVER = { leaderId: 2, isrNodes: [2], offlineReplicas: [1] };

function start(replicas: readonly number[], size = KRAFT, config = {}): SimCluster {
  const cluster = startSimulated(size, { seed: 1, config: { ...CONFIG, ...config } });
  cluster.advance(10_000);
  const controller = ask(cluster, 1, 'Metadata', 12, { topics: [] })!.controllerId;
  createTopic(cluster, controller, 't', replicas);
  cluster.advance(2_000);
  expect(produce(cluster, replicas[0]!, 't', 'a')).toEqual([0, 0]);
  return cluster;
}

function fail(cluster: SimCluster): void {
  cluster.disk(1).inject({ code: 'EIO', under: 'data-2' });
  cluster.advance(6_000);
}

function restart(cluster: SimCluster, meanwhile = (): void => cluster.disk(1).mend('data-2')): void {
  cluster.stopNode(1, 'clean');
  meanwhile();
  cluster.startNode(1, CONFIG);
  cluster.awaitRunning(1);
  expect(cluster.alive(1)).toEqual({ alive: true });
  cluster.advance(3_000);
}

test.each([
  ['KRaft', KRAFT],
  ['ZooKeeper', { brokers: 2, controllers: 0, hasZooKeeper: true }],
])('%s mode: a full directory is logged once, and the other replica leads at once', (_, size) => {
  const warn = vi.spyOn(LogManager.prototype, 'warn');
  const cluster = start([1, 2], size);
  cluster.disk(1).inject({ code: 'ENOSPC', call: 'write', under: 'data-2' });
  expect(produce(cluster, 1, 't', 'refused')[0]).toBe(56);
  cluster.advance(200);
  expect(produce(cluster, 2, 't', 'b')).toEqual([0, 1]);
  cluster.advance(40_000);
  expect(shown(cluster, 1, 't')).toMatchObject(FAILED_OVER);
  expect(warn.mock.calls).toEqual([[expect.stringMatching(/directory data-2 is offline: .*ENOSPC/)]]);
});

test('DIR-027: an offline follower of an idle partition does not return to the ISR', () => {
  const cluster = start([2, 1]);
  const propose = vi.spyOn(IsrChanges.prototype, 'propose');
  fail(cluster);
  expect(propose).not.toHaveBeenCalled();
  expect(shown(cluster, 2, 't')).toMatchObject(FAILED_OVER);
});

test.each([KRAFT, { brokers: 1, controllers: 0 }])(
  'the only replica leads again after the repair: %o',
  (size) => {
    const cluster = start([1], size);
    fail(cluster);
    expect(shown(cluster, 1, 't')).toMatchObject({ leaderId: -1, offlineReplicas: [1] });
    restart(cluster);
    expect(readAll(cluster, 1, 't')).toEqual(['a']);
  },
);

test('an AlterPartition that arrives after the failure does not add the offline replica to the ISR', () => {
  const cluster = start([2, 1]);
  const propose = vi.spyOn(IsrChanges.prototype, 'propose');
  restart(cluster);
  const [[proposal], sender] = [propose.mock.lastCall!, propose.mock.contexts.at(-1) as IsrChanges];
  produce(cluster, 2, 't', 'b');
  fail(cluster);
  const answered = vi.spyOn(ReplicaManager.prototype, 'isrAnswered');
  // It has joined and left.
  sender.propose({ ...proposal, partitionEpoch: partitionEpoch(proposal.partitionEpoch + 2) });
  cluster.advance(1_000);
  expect(answered.mock.lastCall?.[1].errorCode).toBe(107);
});

test('a replica on a replaced disk is copied again, and can lead', () => {
  const cluster = start([1, 2]);
  restart(cluster, () => cluster.disk(1).removeTree('data-2'));
  cluster.stopNode(2, 'clean');
  expect(readAll(cluster, 1, 't')).toEqual(['a']);
});

test('a replica is offline if the metadata do not know that it is in the failed directory', () => {
  const cluster = start([1]);
  createTopic(cluster, 1, 'u', [1]);
  cluster.advance(100);
  produce(cluster, 1, 'u', 'b');
  restart(cluster, () => {
    cluster.disk(1).rename('data/u-0', 'data-2/u-0');
    fail(cluster);
  });
  expect(shown(cluster, 2, 'u')).toMatchObject({ leaderId: -1, offlineReplicas: [1] });
  restart(cluster);
  expect(readAll(cluster, 1, 'u')).toEqual(['b']);
});

test('the log of a topic that was created again during the failure becomes a stray', () => {
  const warn = vi.spyOn(LogManager.prototype, 'warn');
  const cluster = start([1]);
  fail(cluster);
  deleteTopic(cluster, 1, 't');
  createTopic(cluster, 1, 't', [1]);
  cluster.advance(100);
  produce(cluster, 1, 't', 'new');
  restart(cluster);
  expect(readAll(cluster, 1, 't')).toEqual(['new']);
  expect(warn).toHaveBeenLastCalledWith(
    expect.stringMatching(/^data-2\/t-0\.\w+-stray belongs to no replica/),
  );
});

test('DIR-017: a replica that is removed and added again during the failure gets no second log', () => {
  const cluster = start([1, 2]);
  fail(cluster);
  for (const replicas of [[2], [2, 1]]) {
    reassign(cluster, 2, 't', replicas);
    cluster.advance(2_000);
  }
  restart(cluster);
  expect(shown(cluster, 2, 't')).toMatchObject({ isrNodes: [2, 1], offlineReplicas: [] });
});

test('a broker that cannot report the failure exits after log.dir.failure.timeout.ms', () => {
  const cluster = start([1, 2], KRAFT, { 'log.dir.failure.timeout.ms': '10000' });
  cluster.setLink(1, CONTROLLER, { isCut: true });
  fail(cluster);
  expect(cluster.alive(1).alive).toBe(true);
  cluster.advance(10_000);
  expect(cluster.alive(1).exit).toMatch(/^DiskFault: .*log\.dir\.failure\.timeout\.ms.*data-2/);
});

test('during a migration a broker in ZooKeeper mode exits, and the other replica leads', () => {
  const cluster = start([1, 2], { ...KRAFT, hasZooKeeper: true }, MIGRATES);
  fail(cluster);
  expect(cluster.alive(1).exit).toContain('data-2');
  cluster.advance(30_000);
  expect(shown(cluster, 2, 't')).toMatchObject({ leaderId: 2 });
});

test('a follower logs once that its leader sends a damaged batch', () => {
  const warn = vi.spyOn(LogManager.prototype, 'warn');
  const cluster = start([1]);
  cluster
    .disk(1)
    .open('data-2/t-0/00000000000000000000.log', 'write')
    .write(62, [Uint8Array.of(0x55)]);
  reassign(cluster, 1, 't', [1, 2]);
  cluster.advance(5_000);
  expect(warn.mock.calls).toEqual([[expect.stringMatching(/^t-0 cannot be replicated .*damaged batch/)]]);
});
