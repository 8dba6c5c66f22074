/**
 * Tests the ZooKeeper server and its client with the vectors in spec/vectors/zookeeper.
 * `npm run test:external` runs them on Apache ZooKeeper.
 */
import { afterAll, test } from 'vitest';
import { startZooKeeper } from '../../reference/hosts/node/launch/start-zookeeper.ts';
import { folderOfFile } from '../support/temporary-folder.ts';
import { CONTAINER_CHECK_MS, vectorsOf } from './zookeeper-vectors.ts';

const dataDirectory = folderOfFile('kafka-tck-zookeeper-');
const start = (port) =>
  startZooKeeper({ dataDirectory, port, tickMs: 1_000, containerCheckMs: CONTAINER_CHECK_MS });
const first = await start(0);
const server = {
  address: first.address,
  running: first,
  async restart() {
    await server.running.close();
    server.running = await start(first.port);
  },
};
afterAll(async () => {
  await server.running.close();
});

test.each(vectorsOf())('$title', ({ run }) => run(server));
