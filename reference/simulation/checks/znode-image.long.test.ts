/**
 * Tests that the simulation reads partitions from znodes, and notices one that a former controller has
 * written.
 */
import { expect, test } from 'vitest';
import { ZkDatabase } from '../../zookeeper/tree/zk-database.ts';
import { encodeControllerEpoch } from '../../zookeeper/znodes/controller.ts';
import { CONTROLLER_EPOCH_PATH, partitionStatePath, topicPath } from '../../zookeeper/znodes/paths.ts';
import { encodePartitionState, encodeTopic } from '../../zookeeper/znodes/topic.ts';
import { Violation } from '../violation.ts';
import { ZnodeImage } from './znode-image.ts';

const state = (controllerEpoch: number, isr: readonly number[]): Uint8Array =>
  encodePartitionState({ leader: 2, leaderEpoch: 7, isr, isRecovering: false, controllerEpoch });

test('a state is read with the replicas of its topic, and has to come from the elected controller', () => {
  const database = new ZkDatabase();
  const session = database.openSession(10_000, new Uint8Array(16), 0);
  const set = (path: string, data: Uint8Array): void => {
    const isNew = database.znodes.get(path) === undefined;
    if (isNew) database.write({ op: 'create', path, data, mode: 'persistent' }, session.id, 0);
    else database.write({ op: 'setData', path, data, version: -1 }, session.id, 0);
  };
  const assignment = { replicas: [2, 3], addingReplicas: [], removingReplicas: [] };
  const partition = partitionStatePath('orders', 0);
  for (const path of ['/brokers', '/brokers/ids', '/brokers/topics']) set(path, new Uint8Array(0));
  set(CONTROLLER_EPOCH_PATH, encodeControllerEpoch(4));
  set(topicPath('orders'), encodeTopic({ topicId: 'a'.repeat(32), partitions: new Map([[0, assignment]]) }));
  for (const path of ['partitions', 'partitions/0']) set(`${topicPath('orders')}/${path}`, new Uint8Array(0));
  set(partition, state(4, [2]));

  const image = new ZnodeImage();
  const read = image.changed(database)?.topics.get('orders')?.partitions.get(0);
  expect(read).toMatchObject({ leader: 2, leaderEpoch: 7, isr: [2], replicas: [2, 3], partitionEpoch: 0 });
  expect(image.changed(database)).toBeUndefined();

  set(CONTROLLER_EPOCH_PATH, encodeControllerEpoch(5));
  expect(image.changed(database)?.topics.size).toBe(1);
  set(partition, state(4, [2, 3]));
  expect(() => image.changed(database)).toThrow(Violation);
});
