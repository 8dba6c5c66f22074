/**
 * The directories of clusters that released versions have written open with their groups and transactions,
 * and the open one can end. From version 3 on they also have a remote tier, ACLs and credentials.
 */
import { execFileSync } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { checkZkDirectory } from '../../reference/hosts/node/launch/cluster-directory.ts';
import { nodeDirectory } from '../../reference/hosts/node/launch/node-directory.ts';
import { startCluster } from '../../reference/hosts/node/launch/start-cluster.ts';
import { startNode } from '../../reference/hosts/node/launch/start-node.ts';
import { startZooKeeper } from '../../reference/hosts/node/launch/start-zookeeper.ts';
import { clientOn } from '../support/kit-client.ts';
import { folderOfTest } from '../support/temporary-folder.ts';
import { endTransaction, settingsOf, stateOf } from './cluster-state.ts';
import { PASSWORD, tierAndAccessOf, tierAndAccessSettings, topicsSeenWith } from './tier-and-access.ts';

const here = import.meta.dirname;

const withTierAndAccess = (shape, directory) => ({
  ...settingsOf(shape),
  ...tierAndAccessSettings(shape),
  'remote.log.storage.system.enable': 'true',
  'rsm.config.dir': join(directory, 'remote'),
  listeners: 'PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0',
  'sasl.enabled.mechanisms': 'SCRAM-SHA-256',
});

const portOf = ({ listeners }, name) => Number(listeners[name].split(':').at(-1));

/** The brokers. What `onTestFinished` gets runs in reverse order. */
async function start(shape, dataDirectory, config) {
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
    return {
      ...broker,
      listeners: Object.fromEntries(broker.listeners.map(({ name, port }) => [name, `:${port}`])),
    };
  };
  return await Promise.all([1, 2].map(startBroker));
}

test.each(globSync('cluster-*.tar.gz', { cwd: here }))(
  '%s has its records, groups and transactions',
  { timeout: 180_000 },
  async (file) => {
    const [, name, version, shape] = /^(cluster-(\d+)-(\w+))/.exec(file);
    const hasTier = Number(version) >= 3;
    const directory = folderOfTest('ktck-stored-');
    execFileSync('tar', ['xzf', join(here, file), '--no-same-owner', '-C', directory]);
    const nodes = hasTier
      ? await start(shape, join(directory, 'data'), withTierAndAccess(shape, directory))
      : await start(shape, directory, settingsOf(shape));
    const client = await clientOn(
      nodes.map((node, at) => ({ id: at + 1, port: hasTier ? portOf(node, 'PLAINTEXT') : node.port })),
    );
    onTestFinished(() => client.dispose());
    expect([...(await stateOf(client, shape)), ...(hasTier ? await tierAndAccessOf(client) : [])]).toEqual(
      readFileSync(join(here, `${name}.txt`), 'utf8')
        .trimEnd()
        .split('\n'),
    );
    for (const node of hasTier ? nodes : []) {
      const port = portOf(node, 'SASL_PLAINTEXT');
      expect(await topicsSeenWith(port, PASSWORD)).toEqual(['archive']);
      expect(await topicsSeenWith(port, 'another')).toBeUndefined();
    }

    await endTransaction(client, 'open', true);
    const committed = ['stable up to 7, aborted from 3', 'group transactional has offset 3, "at 3"'];
    await expect
      .poll(() => stateOf(client, shape), { timeout: 60_000 })
      .toEqual(expect.arrayContaining(committed));
  },
);
