/**
 * Sends one request for several partitions, groups or transactional ids, its entries, to each node. Each
 * entry must get the result that it gets in a request of its own, or a redirect. A node must not keep
 * redirecting an entry for which it is the leader or coordinator.
 */
import { errorText } from '../../../spec/protocol/errors.ts';
import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { type CaseContext, defineCase } from '../../case.ts';
import { coordinatorFailoverErrors, partitionErrors } from '../../driver/client/retriable-errors.ts';
import { CaseEnded } from '../../driver/endings.ts';
import { promised } from '../../driver/waits.ts';
import { Brokers } from '../../testkit/cluster/brokers.ts';
import {
  createTopic,
  hasAllLeaders,
  readTopicView,
  topicApis,
} from '../../testkit/cluster/durable-topics.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import type { Tree } from '../../wire/tree.ts';
import {
  bodyOf,
  type Entry,
  rowsFor,
  type Sending,
  type SpanningRequest,
  spanningRequests,
} from './spanning-table.ts';

const partitions = 3;
const unknownPartition = 99;
/** A leader or coordinator may move during one request, but not during each of so many. */
const mostRounds = 3;

interface Trial {
  readonly context: CaseContext;
  readonly request: SpanningRequest;
  readonly version: number;
  readonly entries: readonly Entry[];
  /** What each entry that exists gets in a request of its own. */
  readonly alone: Map<Entry, unknown>;
  round: number;
}

/**
 * Six entries that the cluster places itself, as it does behind a proxy, and among them one that does not
 * exist.
 */
async function createEntries(context: CaseContext, { lists }: SpanningRequest): Promise<Entry[]> {
  const brokers = new Brokers(context);
  const places: Pick<Entry, 'topic' | 'id' | 'partition'>[] = [];
  for (const topic of [context.topicName('a'), context.topicName('b')]) {
    await createTopic(brokers, { name: topic, partitions, replicationFactor: 1 });
    for (const node of brokers.running) {
      const awaited = promised('GUA-003', `leaders of ${topic} in the Metadata of node ${node}`);
      await brokers.waitFor(awaited, async () => await readTopicView(brokers, topic, node), hasAllLeaders);
    }
    const id = await context.client.topicId(topic);
    for (let partition = 0; partition < partitions; partition++) places.push({ topic, id, partition });
  }
  return places.toSpliced(1, 0, { ...places[0]!, partition: unknownPartition }).map((place, at) => ({
    ...place,
    key: lists === 'partition' ? `${place.topic}-${place.partition}` : context.topicName(`${lists}-${at}`),
    number: at + 1,
    exists: place.partition !== unknownPartition,
  }));
}

async function nextRound(trial: Trial): Promise<Sending> {
  const { request, version, entries } = trial;
  const { client } = trial.context;
  trial.round += 1;
  if (trial.round === 1 || request.preparesEachRound)
    for (const entry of entries.filter(({ exists }) => exists)) await request.prepare?.(client, entry);
  return { client, version, round: trial.round, nowMs: await wallClock(client) };
}

const announcedNode = async (
  { context: { client }, request: { lists } }: Trial,
  entry: Entry,
): Promise<number> =>
  await (lists === 'partition'
    ? client.leaderOf(entry.topic, entry.partition)
    : client.coordinatorOf(lists, entry.key));

const isRedirect = ({ request }: Trial, row: Tree | undefined): boolean =>
  (request.lists === 'partition' ? partitionErrors : coordinatorFailoverErrors).has(row?.errorCode);

async function send(trial: Trial, node: number, entries: readonly Entry[], sending: Sending): Promise<Tree> {
  const { request, version } = trial;
  const connection = await sending.client.connect(node);
  const response = await connection.request(request.api, version, bodyOf(request, entries, sending));
  await connection.close();
  return response;
}

async function askEachAlone(trial: Trial): Promise<void> {
  const { context, request, entries } = trial;
  let sending = await nextRound(trial);
  for (const entry of entries.filter(({ exists }) => exists)) {
    const read = async (): Promise<Tree[]> => {
      // Each attempt has its own record, because a Produce that timed out may have stored one.
      sending = { ...sending, nowMs: sending.nowMs + 1n };
      return rowsFor(request, await send(trial, await announcedNode(trial, entry), [entry], sending), entry);
    };
    const awaited = promised(
      'GUA-096',
      `a result of ${request.api} for ${entry.key} from the announced node`,
    );
    const [row] = await context.client.waitFor(awaited, read, ([first]) => !isRedirect(trial, first));
    if (row?.errorCode !== NONE)
      return context.untestable(`${request.api} does not succeed for a single ${request.lists}`);
    trial.alone.set(entry, await request.result(row, entry, sending));
  }
}

/** Returns the entries that the node has redirected, although it is announced for them. */
async function askForAll(trial: Trial, node: number): Promise<string[]> {
  const { context, request, entries, alone } = trial;
  const { expect } = context;
  const sending = await nextRound(trial);
  const response = await send(trial, node, entries, sending);
  const meaning = { api: request.api, after: context.recentExchanges() };
  const redirected: string[] = [];
  for (const entry of entries) {
    const what = `${entry.key} in the ${request.api} response of node ${node} to ${entries.length} ${request.lists}s`;
    const rows = rowsFor(request, response, entry);
    expect('GUA-095', rows.length, `number of entries for ${what}`, meaning).equals(1).orStop();
    const row = rows[0]!;
    const errorCode = expect('GUA-095', row.errorCode, `error code of ${what}`, {
      ...meaning,
      compares: 'error',
    });
    if (!entry.exists) {
      if (request.lists === 'partition') errorCode.notEquals(NONE);
    } else if (isRedirect(trial, row)) {
      if ((await announcedNode(trial, entry)) === node)
        redirected.push(`${entry.key}: ${errorText(Number(row.errorCode))}`);
    } else if (errorCode.isError('NONE').passed) {
      const result = await request.result(row, entry, sending);
      expect('GUA-095', result, `result of ${what}`, meaning).equals(alone.get(entry));
    }
  }
  return redirected;
}

const common = { apis: topicApis, axes: { request: Object.keys(spanningRequests) } };

export default defineCase({
  id: 'guarantees/spanning-requests',
  why: 'A proxy, or a broker that forwards, must divide a request among leaders or coordinators and join their responses.',
  checks: ['GUA-095', 'GUA-096'],
  ...common,
  nodes: 3,
  // One node may be a proxy in front of several.
  fallback: { ...common, cannotMeet: ['GUA-095', 'GUA-096'] },

  async run(context) {
    const { client, cluster, axis, expect } = context;
    const request = spanningRequests[String(axis.request)]!;
    const { api, versions: { from = 0, to } = {} } = request;
    const version = client.version(api, to);
    if (version < from)
      throw new CaseEnded({
        kind: 'inapplicable',
        reason: `the subject offers no version of ${api} from v${from}`,
      });
    const entries = await createEntries(context, request);
    const trial: Trial = { context, request, version, entries, alone: new Map(), round: 0 };
    await askEachAlone(trial);
    await context.eachRequiredExample(cluster.nodes.slice(0, 3), async (node) => {
      let redirected = await askForAll(trial, node);
      for (let round = 1; round < mostRounds && redirected.length > 0; round++) {
        await askEachAlone(trial);
        redirected = await askForAll(trial, node);
      }
      const label = `${request.lists}s that node ${node} serves alone, but redirects if ${api} also lists others`;
      expect('GUA-096', redirected, label, { api, consequence: 'stall' }).equals([]);
    });
  },
});
