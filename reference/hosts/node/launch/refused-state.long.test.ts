/**
 * Goal:   stored state that the reference cannot honour stops the start, and no file changes.
 * Method: directories of the reference, to which the test adds what Apache Kafka would have written.
 */
import fs from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, test } from 'vitest';
import { folderOfTest } from '../../../../tests/support/temporary-folder.ts';
import { frameRecord } from '../../../cluster/metadata/record-framing.ts';
import type { MetadataRecord } from '../../../cluster/metadata/records.ts';
import { batchesIn } from '../../../core/records/batch-cursor.ts';
import { nextOffset, partitionLeaderEpoch } from '../../../core/records/batch-header.ts';
import { buildBatch } from '../../../core/records/build-batch.ts';
import { MigrationRig } from '../../../testing/migration-rig.ts';
import { encodeConfig } from '../../../zookeeper/znodes/config.ts';
import { nodeCompression } from '../ports/compression.ts';
import { nodeDigest } from '../ports/digest.ts';
import { checkKRaftDirectory, checkZkDirectory } from './cluster-directory.ts';
import { freePort } from './free-port.ts';
import { parseConfig } from './settings.ts';
import { startCluster } from './start-cluster.ts';
import { startNode } from './start-node.ts';

let root: string;
beforeEach(() => {
  root = folderOfTest('ktck-refused-');
});

const ID = 'ab'.repeat(16);

const files = () =>
  fs
    .readdirSync(root, { recursive: true, encoding: 'utf8' })
    .sort()
    .map((name) => {
      const { size, mtimeMs } = fs.statSync(join(root, name));
      return [name, size, mtimeMs];
    });

async function expectRefusal(start: () => unknown, reason: RegExp): Promise<void> {
  const before = files();
  await expect(async () => await start()).rejects.toMatchObject({
    kind: 'data',
    message: expect.stringMatching(reason),
  });
  expect(files()).toEqual(before);
}

const startAndStop = async (dataDirectory = root): Promise<void> =>
  (await startCluster({ dataDirectory })).stop();

function append(...records: MetadataRecord[]): void {
  const path = join(root, '__cluster_metadata-0', `${'0'.repeat(20)}.log`);
  const log = fs.readFileSync(path);
  const last = batchesIn(log).positions.at(-1)!;
  const drafts = records.map((record) => ({ timestamp: 0, key: null, value: frameRecord(record) }));
  const place = { baseOffset: nextOffset(log, last), partitionLeaderEpoch: partitionLeaderEpoch(log, last) };
  fs.appendFileSync(
    path,
    buildBatch({ records: drafts, ...place }, { digest: nodeDigest(), compression: nodeCompression() }),
  );
}

const acl = {
  id: ID,
  resourceType: 2,
  resourceName: 't',
  patternType: 3,
  principal: 'User:a',
  host: '*',
  operation: 2,
  permissionType: 3,
};

test.each([
  [
    'ACLs',
    { type: 'AccessControlEntryRecord', value: acl },
    { type: 'RemoveAccessControlEntryRecord', value: { id: ID } },
  ],
])('a metadata log with %s is refused until they are removed', async (what, added, removed) => {
  await startAndStop();
  append({ version: 0, ...added } as MetadataRecord);
  await expectRefusal(startAndStop, new RegExp(what));
  append({ version: 0, ...removed } as MetadataRecord);
  await startAndStop();
});

test('a controller that is also a broker refuses features that it lacks, and a single node does not', async () => {
  const setLevels = (featureLevel: number): void =>
    append(
      ...['share.version', 'streams.version'].map((name) => ({
        type: 'FeatureLevelRecord',
        version: 0,
        value: { name, featureLevel },
      })),
    );
  const startCombined = async (): Promise<void> => {
    const controllers = [{ id: 1, host: '127.0.0.1', port: await freePort('127.0.0.1') }];
    await (await startNode({ nodeId: 1, directories: [root], controllers, isCombined: true })).stop();
  };

  await startAndStop();
  setLevels(1);
  await expectRefusal(startCombined, /has share.version=1 and streams.version=1, which/);
  await startAndStop();
  setLevels(0);
  await startCombined();
});

test('a stored setting of a secured listener is refused, and one of a PLAINTEXT listener is not', async () => {
  await startAndStop();
  const setting = {
    resourceType: 4,
    resourceName: '',
    name: 'listener.name.plaintext.connections.max.reauth.ms',
    value: '1',
  };
  append({ type: 'ConfigRecord', version: 0, value: setting });
  await startAndStop();
  const config = {
    'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT',
    'sasl.enabled.mechanisms': 'SCRAM-SHA-256',
  };
  await expectRefusal(
    () => startCluster({ dataDirectory: root, config }),
    /has stored the setting listener.name.plaintext/,
  );
});

test('a tiered topic is refused once the directory has run with tiered storage', async () => {
  await startAndStop();
  const setting = { resourceType: 2, resourceName: 't', name: 'remote.storage.enable', value: 'True' };
  append(
    { type: 'TopicRecord', version: 0, value: { name: 't', topicId: ID } },
    { type: 'ConfigRecord', version: 0, value: setting },
  );
  await startAndStop();
  fs.mkdirSync(join(root, 'remote-log-index-cache'));
  await expectRefusal(startAndStop, /topic t uses tiered storage/);
  append({ type: 'RemoveTopicRecord', version: 0, value: { topicId: ID } });
  fs.writeFileSync(join(root, 'remote-log-index-cache', '0_AAAA.index'), '');
  await startAndStop();
});

test('a remote directory in a data directory is refused before it is made', async () => {
  const [data, link] = [join(root, 'data'), join(root, 'link')];
  await startAndStop(data);
  fs.symlinkSync(data, link);
  for (const remote of [data, join(data, 'remote'), join(link, 'a', 'b')])
    await expectRefusal(() => startCluster({ dataDirectory: data, remote }), /outside of it with --remote/);
  const remote = join(root, 'cluster', 'node-2', 'remote');
  await expectRefusal(
    () => startCluster({ dataDirectory: join(root, 'cluster'), brokers: 2, remote }),
    /--remote/,
  );
  await (await startCluster({ dataDirectory: data, remote: `${data}-remote` })).stop();
});

test('a directory of ZooKeeper mode is refused in KRaft mode, alone and in a cluster', async () => {
  const node = join(root, 'node-1');
  fs.mkdirSync(join(node, 't-0'), { recursive: true });
  fs.writeFileSync(
    join(node, 'meta.properties'),
    'version=0\nbroker.id=1\ncluster.id=c2ltdWxhdGVkLWNsdXN0ZQ\n',
  );
  await expectRefusal(() => startAndStop(node), /ZooKeeper mode/);
  await expectRefusal(startAndStop, /nodes 1 of a cluster/);
  await expectRefusal(() => checkKRaftDirectory(root, [3], parseConfig({})), /ZooKeeper mode/);
  checkZkDirectory(root);
});

test('the directory of a KRaft cluster is refused in ZooKeeper mode, and with other controllers', async () => {
  await (await startCluster({ dataDirectory: root, brokers: 2 })).stop();
  const check = (controllers: number[]) => () => checkKRaftDirectory(root, controllers, parseConfig({}));
  expect(check([3])()).toEqual(new Map());
  await expectRefusal(() => checkZkDirectory(root), /KRaft mode/);
  await expectRefusal(check([4]), /are the nodes 3, not 4/);
  await expectRefusal(check([3, 4, 5]), /are the nodes 3, not 3, 4, 5/);
  fs.rmSync(join(root, 'node-3'), { recursive: true });
  await expectRefusal(check([3]), /no metadata log of a controller/);
});

test.each([
  ['/kafka-acl/Topic/t', {}, /ACLs in/],
  ['/config/users/a', { 'SCRAM-SHA-256': 'salt=a' }, undefined],
  ['/config/users/a', { producer_byte_rate: '1' }, undefined],
])('a broker in ZooKeeper mode looks at %s with %o', (path, settings, refusal) => {
  const { cluster, znodes } = new MigrationRig({ seed: 1 });
  const { wallMs } = cluster.now();
  const session = znodes.openSession(10_000, new Uint8Array(16), wallMs);
  const data = encodeConfig(new Map(Object.entries(settings)));
  for (const { index } of `${path}/`.matchAll(/(?<=.)\//g))
    znodes.write({ op: 'create', path: path.slice(0, index), data, mode: 'persistent' }, session.id, wallMs);
  cluster.stopNode(1, 'clean');
  cluster.startNode(1, {});
  cluster.awaitRunning(1);
  expect(cluster.alive(1).exit).toEqual(refusal && expect.stringMatching(refusal));
});
