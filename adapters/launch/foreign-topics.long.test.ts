/**
 * Goal    a started cluster that has data of the user is refused, and keeps that data.
 * Method  the reference, by commands that ignore KTCK_DATA_DIR and use a directory of the test.
 */
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { buildBatch } from '../../conformance/wire/batch.ts';
import { startCluster } from '../../reference/hosts/node/launch/start-cluster.ts';
import { smallNode, watchedCommands } from '../../tests/support/small-node.ts';
import { folderOfFile } from '../../tests/support/temporary-folder.ts';
import { socketOperations } from '../common/sockets.ts';
import { subjectOf } from '../common/subject.ts';
import { execAdapter } from '../exec/exec-adapter.ts';
import { withEmptyCluster } from '../plug-in/empty-cluster.ts';
import { askOnce } from '../tcp/discover.ts';
import { launchAdapter } from './launch-adapter.ts';

const folder = folderOfFile('ktck-foreign-');

/**
 * Starts the reference on a directory, writes a record to each of these topics, and returns `look`'s result.
 */
async function withTopics(directory: string, written: string[], look = async (_endpoint) => undefined) {
  const topics = [...written, 'empty'].map((name) => ({ name, partitions: 2 }));
  const cluster = await startCluster({ dataDirectory: join(folder, directory), topics });
  try {
    const [host, port] = cluster.bootstrap[0].split(':');
    const endpoint = { host, port: Number(port) };
    const records = buildBatch({ records: [{ value: Buffer.from('yesterday') }] });
    const topicData = written.map((name) => ({ name, partitionData: [{ index: 1, records }] }));
    await askOnce(endpoint, 10_000, {
      api: 'Produce',
      version: 9,
      body: { acks: -1, timeoutMs: 10_000, topicData },
    });
    return await look(endpoint);
  } finally {
    await cluster.stop();
  }
}

const options = { seed: 1, allowRemote: [], workDirectory: folder, progress: () => undefined };
const referenceOn = (directory: string): string =>
  `"$KTCK_NODEJS" "$KTCK_CLI" reference --data '${join(folder, directory)}' --port $KTCK_PORT_CLIENT`;

test('a command on a directory with records is refused, with the way to an empty cluster', async () => {
  await withTopics('exec', ['_outbox', 'ktck-a', 'wal']);
  const opening = execAdapter().open(`exec:${referenceOn('exec')}`, { ...options, internalTopics: ['wal'] });
  await expect(opening).rejects.toThrow(/already has topics with data: _outbox, ktck-a\..*KTCK_DATA_DIR/s);
}, 60_000);

test('the refusal does not run the wipe command', async () => {
  await withTopics('commands', ['orders']);
  const commands = {
    cwd: folder,
    start: `${referenceOn('commands')} >/dev/null 2>&1 & echo $! >pid`,
    kill: 'kill -9 $(cat pid)',
    wipe: 'rm -r commands',
  };
  await expect(
    launchAdapter({ commands, control: ['kill', 'wipe'] }).open('file:f', options),
  ).rejects.toThrow(/topics with data: orders\..*commands.reset/s);
  expect(existsSync(join(folder, 'commands', 'orders-1'))).toBe(true);
}, 60_000);

/** A small node that lists the topic `orders`, and does not offer ListOffsets. */
const withUnreadableTopic = smallNode.replace(
  "process.on('SIGUSR2'",
  `const partition = '0000' + int(0) + int(0) + int(0) + int(0);
  answers[3] = answers[3].slice(0, -8) + int(1) + '00000006' + Buffer.from('orders').toString('hex') + int(1) + partition;
  $&`,
);

/** Returns commands for a small node, whose wipe command leaves a file. */
function wipingCommands(name: string, script: string) {
  const cwd = join(folder, name);
  mkdirSync(cwd);
  writeFileSync(join(cwd, 'node.cjs'), script);
  const commands = { ...watchedCommands(cwd), wipe: 'touch wiped' };
  return { commands, wasWiped: () => existsSync(join(cwd, 'wiped')) };
}

test('a cluster whose content is unknown is refused, and not wiped', async () => {
  const { commands, wasWiped } = wipingCommands('unknown', withUnreadableTopic);
  const adapter = launchAdapter({ commands, control: ['kill', 'wipe'] });
  await expect(adapter.open('file:f', { ...options, timeoutScale: 0.01 })).rejects.toThrow(
    /cannot tell whether .* is empty: .*orders/,
  );
  expect(wasWiped()).toBe(false);
}, 60_000);

test('a first cluster that does not start is not wiped', async () => {
  const { commands, wasWiped } = wipingCommands('failing', smallNode);
  const adapter = launchAdapter({
    commands: { ...commands, start: 'exit 1', kill: ':' },
    control: ['kill', 'wipe'],
  });
  await expect(adapter.open('file:f', options)).rejects.toThrow('start command');
  expect(wasWiped()).toBe(false);
}, 60_000);

test('an empty cluster is wiped at its end', async () => {
  const { commands, wasWiped } = wipingCommands('empty', smallNode);
  await (await launchAdapter({ commands, control: ['kill', 'wipe'] }).open('file:f', options)).stop();
  expect(wasWiped()).toBe(true);
}, 60_000);

test.each([
  ['refused before it gets settings, and not stopped', ['orders'], /with data: orders\..*adapter/s, [{}]],
  ['started again if it has no data', [], /^started$/, [{}, 'stop', { a: '1' }]],
])('the cluster of a plug-in is %s', async (name, written, outcome, expectedCalls) => {
  await withTopics(name, written, async (endpoint) => {
    const calls = [];
    const node = { id: 1, ...endpoint };
    const handlers = {
      ...socketOperations(() => node).handlers,
      'cluster.start': async ({ config }) => calls.push(config) && { nodes: [node] },
      'cluster.stop': async () => calls.push('stop') && {},
    };
    const subject = subjectOf({ capabilities: ['wire', 'restart'], clock: 'real', handlers });
    const started = withEmptyCluster(subject, {}).call('cluster.start', { config: { a: '1' } });
    expect(await started.then(() => 'started', String)).toMatch(outcome);
    expect(calls).toEqual(expectedCalls);
  });
});
