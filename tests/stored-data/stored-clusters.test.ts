/** The directories of clusters that released versions have written open with their groups and transactions, and the open one can end. */
import { execFileSync } from 'node:child_process';
import { globSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { checkZkDirectory } from '../../reference/hosts/node/launch/cluster-directory.ts';
import { nodeDirectory } from '../../reference/hosts/node/launch/node-directory.ts';
import { startCluster } from '../../reference/hosts/node/launch/start-cluster.ts';
import { startNode } from '../../reference/hosts/node/launch/start-node.ts';
import { startZooKeeper } from '../../reference/hosts/node/launch/start-zookeeper.ts';
import { Brokers } from './brokers.ts';
import { endTransaction, settingsOf, stateOf } from './cluster-state.ts';

const here = import.meta.dirname;

/** The brokers. What `onTestFinished` gets runs in reverse order. */
async function start(shape, dataDirectory) {
  const config = settingsOf(shape);
  if (shape !== 'zk') {
    const cluster = await startCluster({ dataDirectory, config, brokers: shape === 'single' ? 1 : 2 });
    onTestFinished(() => cluster.stop());
    return cluster.nodes;
  }
  checkZkDirectory(dataDirectory);
  const { address, close } = await startZooKeeper({ dataDirectory: join(dataDirectory, 'zookeeper') });
  onTestFinished(close);
  const startBroker = async (nodeId) => {
    const directories = [nodeDirectory(dataDirectory, nodeId)];
    const settings = { ...config, 'controlled.shutdown.enable': 'false' };
    const broker = await startNode({
      isZk: true,
      nodeId,
      directories,
      port: 0,
      zookeeper: address,
      config: settings,
    });
    onTestFinished(broker.stop);
    return broker;
  };
  return await Promise.all([1, 2].map(startBroker));
}

test.each(globSync('cluster-*.tar.gz', { cwd: here }))(
  '%s has its records, groups and transactions',
  { timeout: 180_000 },
  async (file) => {
    const [, name, shape] = /^(cluster-\d+-(\w+))/.exec(file);
    const directory = mkdtempSync(join(tmpdir(), 'ktck-stored-'));
    onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
    execFileSync('tar', ['xzf', join(here, file), '--no-same-owner', '-C', directory]);
    const brokers = await Brokers.connect(await start(shape, directory));
    onTestFinished(() => brokers.close());
    expect(await stateOf(brokers, shape)).toEqual(
      readFileSync(join(here, `${name}.txt`), 'utf8')
        .trimEnd()
        .split('\n'),
    );

    await endTransaction(brokers, 'open', true);
    const committed = ['stable up to 7, aborted from 3', 'group transactional has offset 3, "at 3"'];
    await expect
      .poll(() => stateOf(brokers, shape), { timeout: 60_000 })
      .toEqual(expect.arrayContaining(committed));
  },
);
