import { type CaseContext, defineCase } from '../../case.ts';
import {
  BROKER,
  changeConfigs,
  DELETE,
  setBrokerConfigs,
  waitForConfig,
} from '../../testkit/admin/configs.ts';
import { deleteRecords } from '../../testkit/admin/delete-records.ts';
import {
  directoryNumber,
  expectMoved,
  logDirOf,
  moveToLogDir,
  otherLogDir,
  replicaDirectories,
  threeDirectories,
} from '../../testkit/admin/log-dirs.ts';
import { expectInspected, inspectedRequirements } from '../../testkit/files/inspected.ts';
import { createInSmallSegments } from '../../testkit/files/partition-directory.ts';
import { markersApi, verificationOff } from '../../testkit/producers/markers.ts';
import { expectLeaderState } from '../../testkit/records/derived-state.ts';
import { untilServed } from '../../testkit/records/list-offsets.ts';
import { type Log, markerBytes, writeScript } from '../../testkit/records/log-scripts.ts';

const rate = 'replica.alter.log.dirs.io.max.bytes.per.second';
/**
 * Logs, with one word for each batch: a producer and its number of records. `p` has no producer id, `i` is
 * idempotent, and `a` to `d` are transactional; `+` commits, `-` aborts, and `!` aborts with the next epoch.
 */
const transactions = 'a2 i2 b1 b- i3 a1 c1 b2 a- p1 c+ a1 d! b- i1 c2 p3 p1 p2 p1';
const plain = new Array<string>(16).fill('p3').join(' ');

/** A partition that moves between log directories, with the log that it must have in the end. */
interface Moving {
  readonly topic: string;
  readonly from: string;
  to: string;
  log: Log;
  logStartOffset: bigint;
}

async function createLog(
  context: CaseContext,
  name: string,
  script: string,
  logStartOffset = 0n,
): Promise<Moving> {
  const topic = context.topicName(name);
  await createInSmallSegments(context, topic, 14 * markerBytes, {
    configs: { 'segment.index.bytes': '1024' },
  });
  const log = script === '' ? [] : await writeScript(context, topic, script);
  await deleteRecords(context.client, topic, logStartOffset);
  const from = (await logDirOf(context, topic)).path;
  return { topic, from, to: await otherLogDir(context, from), log, logStartOffset };
}

/** Asks for the move, and returns the directories of the partition. */
async function requestMove(context: CaseContext, { topic, to }: Moving): Promise<string[]> {
  const codes = await moveToLogDir(context.client, to, topic, [0]);
  context.expect('DIR-024', codes.get(0), `error code of the move of ${topic}`).isError('NONE').orStop();
  return await replicaDirectories(context, topic);
}

/**
 * Begins five moves, and disturbs each: by the same request and new records, a move back, another target,
 * DeleteRecords, or the deletion of the topic. Returns the four that remain.
 */
async function interfere(context: CaseContext): Promise<Moving[]> {
  const { client, expect, untestable } = context;
  const begun = async (name: string, script: string): Promise<[Moving, string[]]> => {
    const moving = await createLog(context, name, script);
    const places = await requestMove(context, moving);
    if (!places.some((place) => place.endsWith('-future'))) untestable('the move finished immediately');
    return [moving, places];
  };
  const [repeated, before] = await begun('repeated', transactions);
  expect('DIR-024', await requestMove(context, repeated), 'directories after the same request').equals(
    before,
  );
  repeated.log = await writeScript(context, repeated.topic, 'a- b1 i1', repeated.log);

  const [cancelled] = await begun('cancelled', plain);
  cancelled.to = cancelled.from;
  await requestMove(context, cancelled);
  await expectMoved(context, 'DIR-024', cancelled.from, cancelled.topic);

  const [redirected] = await begun('redirected', plain);
  redirected.to = await otherLogDir(context, redirected.from, [directoryNumber(redirected.to)]);
  await requestMove(context, redirected);

  const [overtaken] = await begun('overtaken', plain);
  overtaken.logStartOffset = 40n;
  await deleteRecords(client, overtaken.topic, overtaken.logStartOffset);

  const [deleted] = await begun('deleted', plain);
  await client.deleteTopic(deleted.topic);
  const left = await client.eventually(
    async () => await replicaDirectories(context, deleted.topic),
    ({ length }) => length === 0,
  );
  expect('DIR-024', left, 'directories of a topic that was deleted during its move').equals([]);
  return [repeated, cancelled, redirected, overtaken];
}

async function expectStates(context: CaseContext, all: readonly Moving[], when: string): Promise<void> {
  const connection = await context.client.connect();
  await context.eachRequiredExample(all, async ({ topic, log, logStartOffset, to }) => {
    await untilServed(context.client, topic);
    await expectMoved(context, 'DIR-024', to, topic);
    await expectLeaderState(context, 'DIR-024', {
      topic,
      log,
      logStartOffset,
      connection,
      what: `of ${topic} ${when}`,
    });
  });
}

export default defineCase({
  id: 'directories/changed-moves',
  why: 'A move takes hours. Meanwhile clients write and delete, operators change their plans, and brokers restart.',
  checks: ['DIR-024', ...inspectedRequirements],
  since: '3.9',
  needs: ['dataDir', 'restart'],
  apis: {
    ...markersApi,
    AlterReplicaLogDirs: 0,
    DescribeLogDirs: 0,
    DescribeProducers: 0,
    DeleteRecords: 0,
    IncrementalAlterConfigs: 0,
  },
  config: { ...threeDirectories, ...verificationOff, 'replica.fetch.max.bytes': '400' },
  destructive: true,

  async run(context) {
    // Move four logs at full speed. Then throttle the broker, disturb further moves, and restart it. Each
    // replica ends up in the last directory that was asked for, with its whole state and valid files.
    const { client, cluster } = context;
    const node = cluster.nodes[0]!;
    const planned = [
      await createLog(context, 'transactions', transactions),
      await createLog(context, 'inside', plain, 25n),
      await createLog(context, 'emptied', 'p3 p3', 6n),
      await createLog(context, 'empty', ''),
    ];
    const finished: Moving[] = [];
    await context.eachExample(planned, async (moving) => {
      await requestMove(context, moving);
      finished.push(moving);
    });
    await expectStates(context, finished, 'after the move');

    await setBrokerConfigs(client, node, { [rate]: '1' });
    await waitForConfig(client, 'CFG-017', [BROKER, `${node}`, rate], '1');
    const all = [...finished, ...(await interfere(context))];
    await cluster.restart(node, 'clean');
    await changeConfigs(client, [[BROKER, `${node}`, [[rate, DELETE, null]]]]);
    await expectStates(context, all, 'after a restart');

    for (const { topic, log } of all) await writeScript(context, topic, 'p1 i1', log);
    await cluster.stop(node, 'clean');
    const topics = all.map(({ topic }) => topic);
    for (const at of [0, 1, 2])
      await expectInspected(context, cluster.disk(node, at), topics, `of directory ${at}`);
  },
});
