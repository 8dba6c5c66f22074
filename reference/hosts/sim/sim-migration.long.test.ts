/**
 * Goal:   a cluster goes from ZooKeeper to KRaft while clients use it, and keeps its topics, settings and
 *         records.
 * Method: the whole cluster in the simulator; an operator restarts its nodes one after another.
 */
import { expect, test } from 'vitest';
import { migrationStateOf, migrationStates } from '../../cluster/metadata/migration-state.ts';
import { BROKERS, CONTROLLERS, MigrationRig } from '../../testing/migration-rig.ts';
import { deleteTopic } from '../../testing/sim-admin.ts';
import { ask, createTopic, produce, readAll, shown } from '../../testing/sim-client.ts';
import { decodeController } from '../../zookeeper/znodes/controller.ts';
import { IN_KRAFT_MODE, MIGRATES } from './start-simulated.ts';

const leaderOf = ({ cluster }: MigrationRig, topic: string): number =>
  (shown(cluster, 2, topic) as { leaderId: number }).leaderId;

const write = (rig: MigrationRig, topic: string, value: string): unknown =>
  produce(rig.cluster, leaderOf(rig, topic), topic, value);

function createAt(rig: MigrationRig, name: string): void {
  const { cluster } = rig;
  const controller = ask(cluster, 1, 'Metadata', 12, { topics: [] })!.controllerId;
  expect(createTopic(cluster, controller, name, BROKERS)).toBe(0);
  rig.pass(1_000);
}

test('topics and records stay on the whole way, and both stores have the changes', () => {
  const rig = new MigrationRig({ seed: 1 });
  createAt(rig, 'before');
  expect(write(rig, 'before', 'a')).toEqual([0, 0]);
  rig.startControllers();
  rig.restart(MIGRATES);
  rig.await('DUAL_WRITE');
  const { id: active, server } = rig.active!;
  const controller = rig.znodes.znodes.get('/controller')!;
  expect(controller.ephemeralOwner).toBe(0n);
  expect(decodeController(controller.data!)).toMatchObject({ brokerId: active });
  expect(server.image.topics.has('before')).toBe(true);
  expect(write(rig, 'before', 'b')).toEqual([0, 1]);
  createAt(rig, 'between');
  expect(write(rig, 'between', 'c')).toEqual([0, 0]);
  expect(rig.znode('/brokers/topics/between')).toContain('"0":[1,2,3]');
  rig.restart(IN_KRAFT_MODE);
  expect(write(rig, 'before', 'd')).toEqual([0, 2]);
  rig.finish();
  rig.pass(2_000);
  expect(migrationStateOf(rig.active!.server.image)).toBe(migrationStates.postMigration);
  expect(write(rig, 'between', 'e')).toEqual([0, 1]);
  expect(readAll(rig.cluster, leaderOf(rig, 'before'), 'before')).toEqual(['a', 'b', 'd']);
  expect(readAll(rig.cluster, leaderOf(rig, 'between'), 'between')).toEqual(['c', 'e']);
});

test('a cluster that is half way goes back to ZooKeeper mode with what has changed since', () => {
  const rig = new MigrationRig({ seed: 2 });
  createAt(rig, 'before');
  rig.startControllers();
  rig.restart(MIGRATES);
  rig.await('DUAL_WRITE');
  createAt(rig, 'between');
  rig.restart(IN_KRAFT_MODE, [1, 2]);
  expect(write(rig, 'between', 'a')).toEqual([0, 0]);
  rig.restart(MIGRATES, [1, 2]);
  expect(write(rig, 'between', 'b')).toEqual([0, 1]);
  for (const id of CONTROLLERS) rig.cluster.stopNode(id, 'kill');
  for (const path of ['/controller', '/migration']) rig.remove(path);
  rig.pass(3_000);
  expect(decodeController(rig.znodes.znodes.get('/controller')!.data!)).toMatchObject({ kraftEpoch: -1 });
  rig.restart({});
  createAt(rig, 'after');
  expect(write(rig, 'before', 'c')).toEqual([0, 0]);
  expect(write(rig, 'between', 'd')).toEqual([0, 2]);
  expect(readAll(rig.cluster, leaderOf(rig, 'between'), 'between')).toEqual(['a', 'b', 'd']);
});

test('a broker that was fenced while a topic was deleted forgets it, and serves the next one of its name', () => {
  const rig = new MigrationRig({ seed: 3 });
  for (const name of ['gone', 'kept']) createAt(rig, name);
  rig.startControllers();
  rig.restart(MIGRATES);
  rig.await('DUAL_WRITE');
  rig.cluster.node(3).paused = true;
  rig.until(() => rig.active!.server.image.brokers.get(3)!.fenced, 'broker 3 is fenced');
  expect(deleteTopic(rig.cluster, 1, 'gone')).toBe(0);
  rig.cluster.node(3).paused = false;
  rig.pass(5_000);
  expect(shown(rig.cluster, 3, 'gone')).toBe(3);
  expect(shown(rig.cluster, 3, 'kept')).toMatchObject({ errorCode: 0 });
  expect(createTopic(rig.cluster, 1, 'gone', [3])).toBe(0);
  rig.pass(1_000);
  expect(produce(rig.cluster, 3, 'gone', 'a')).toEqual([0, 0]);
});
