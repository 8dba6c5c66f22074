import { expect, test } from 'vitest';
import { AdapterError } from '../../conformance/driver/library/subject.ts';
import { SubjectUnavailable } from '../../conformance/driver/subject/subject.ts';
import { greeting } from '../../reference/testing/zookeeper-rig.ts';
import { frameOf } from '../../reference/zookeeper/client/client-codec.ts';
import { opCodes } from '../../reference/zookeeper/wire/messages.ts';
import { folderOfFile } from '../../tests/support/temporary-folder.ts';
import { ownCommand } from '../common/own-command.ts';
import { connected } from '../common/sockets.ts';
import { launchAdapter } from './launch-adapter.ts';
import { providedZooKeeper } from './zookeeper-server.ts';

const workDirectory = folderOfFile('ktck-zookeeper-limits-');

const setAcl = Buffer.concat([greeting, frameOf(1, opCodes.setAcl, () => undefined)]);
const limit = /^A node needs setACL, which the built-in ZooKeeper of ktck does not support/;

const open = (argv) =>
  launchAdapter({
    launch: { argv, cwd: workDirectory },
    zookeeper: { launch: { argv: providedZooKeeper, cwd: workDirectory } },
    control: [],
  }).open('launch', { workDirectory, allowRemote: false, progress: () => undefined });

test('a node that exits at its start, after ZooKeeper has refused it a feature, is not blamed', async () => {
  const node = `const [host, port] = process.env.KTCK_ZOOKEEPER.split(':');
    const socket = require('node:net').connect(port, host).resume().on('close', () => process.exit(1));
    socket.write(Buffer.from('${setAcl.toString('hex')}', 'hex'));`;
  const error = await open([process.execPath, '-e', node]).catch((thrown) => thrown);
  expect(error).toBeInstanceOf(SubjectUnavailable);
  expect(error.message).toMatch(limit);
});

test('after ZooKeeper has refused a feature, operations are faults of the adapter', async () => {
  const broker =
    'exec "$0" "$1" reference --mode zk --node-id "$KTCK_NODE_ID" --port "$KTCK_PORT_CLIENT" --data "$KTCK_DATA_DIR" --zookeeper "$KTCK_ZOOKEEPER"';
  const subject = await open(['sh', '-c', broker, process.execPath, ownCommand]);
  try {
    const { nodes, zookeeper } = (await subject.call('cluster.start', { config: {} })).ok;
    expect(await subject.call('wire.open', { node: nodes[0].id })).toHaveProperty('ok');

    const socket = await connected(zookeeper.host, zookeeper.port);
    socket.write(setAcl);
    await socket.toArray();

    const error = await subject.call('wire.open', { node: nodes[0].id }).catch((thrown) => thrown);
    expect(error).toBeInstanceOf(AdapterError);
    expect(error.message).toMatch(limit);
  } finally {
    await subject.stop();
  }
});
