/**
 * What an application does with each feature of a client, on a new topic.
 *
 * Errors  `Broken` where the application would get an error, wrong data or no result. Other errors come from the preparation.
 */
import type { Client } from '../driver/client.ts';
import { rowsOf } from '../driver/destinations.ts';
import { CaseEnded } from '../driver/endings.ts';
import type { ClientFeature } from '../runner/result.ts';
import { buildBatch } from '../wire/batch.ts';
import type { Tree } from '../wire/tree.ts';
import { connect, connectAgain } from './api-versions.ts';
import type { PlayedApi, PlayedClient } from './clients.ts';
import { findCoordinator, Member } from './member.ts';
import { Broken, type Player } from './player.ts';
import { findTopic, listOffset, metadata, Reader, type Topic, write } from './records.ts';

interface Feature {
  /** A broker without this API does not offer the feature. */
  readonly offeredBy: PlayedApi;
  apis(client: PlayedClient): readonly PlayedApi[];
  /** What the runner puts there first: no topic, an empty one, or one with these values. */
  readonly needs?: readonly string[];
  play(player: Player, topic: string, apiVersions: Tree): Promise<unknown>;
}

const values = ['a', 'b', 'c'];
const groupApis = [
  'FindCoordinator',
  'JoinGroup',
  'SyncGroup',
  'Heartbeat',
  'OffsetCommit',
  'OffsetFetch',
] as const;
const readingApis = ({ readsOnlyInGroups }: PlayedClient): PlayedApi[] => [
  'ListOffsets',
  'Fetch',
  ...(readsOnlyInGroups ? groupApis : []),
];

export const features: Readonly<Record<ClientFeature, Feature>> = {
  connect: { offeredBy: 'Metadata', apis: () => [], play: async (player) => await metadata(player, []) },
  produce: {
    offeredBy: 'Produce',
    apis: ({ producerId }) => (producerId === 'required' ? ['Produce', 'InitProducerId'] : ['Produce']),
    needs: [],
    play: async (player, name) =>
      await produce(
        player,
        name,
        !!player.facts.producerId && player.version('InitProducerId') !== undefined,
      ),
  },
  consume: { offeredBy: 'Fetch', apis: readingApis, needs: values, play: consume },
  groups: {
    offeredBy: 'JoinGroup',
    apis: () => ['ListOffsets', 'Fetch', ...groupApis],
    needs: values,
    play: consumeInGroup,
  },
  idempotence: {
    offeredBy: 'InitProducerId',
    apis: () => ['Produce', 'InitProducerId'],
    needs: [],
    play: async (player, name) => await produce(player, name, true),
  },
  transactions: {
    offeredBy: 'EndTxn',
    apis: (client) => [
      'Produce',
      'FindCoordinator',
      'InitProducerId',
      'AddPartitionsToTxn',
      'EndTxn',
      ...readingApis(client),
    ],
    needs: [],
    play: transact,
  },
  admin: { offeredBy: 'CreateTopics', apis: () => ['CreateTopics', 'DeleteTopics'], play: administer },
};

/** Creates the topic that the feature needs, with its records. */
export async function prepareTopic(client: Client, feature: ClientFeature, topic: string): Promise<void> {
  const { needs } = features[feature];
  if (needs) await client.createTopic(topic);
  for (const value of needs ?? []) {
    const timestamp = BigInt((await client.now()).wallMs);
    await client.store(topic, 0, buildBatch({ records: [{ value, timestamp }] }));
  }
}

/** Plays one feature from the first connection on. */
export async function play(player: Player, feature: ClientFeature, topic: string): Promise<void> {
  const apis = [...new Set<PlayedApi>(['Metadata', ...features[feature].apis(player.facts)])];
  player.require(apis);
  const apiVersions = await connect(player);
  if (player.usesVersion5 && feature !== 'connect') await connectAgain(player, await metadata(player, []));
  await prepareTopic(player.client, feature, topic).catch((error: unknown) => {
    throw error instanceof CaseEnded
      ? new CaseEnded({ kind: 'inconclusive', cause: 'not-reached', reason: error.message })
      : error;
  });
  await features[feature].play(player, topic, apiVersions).catch((error: unknown) => {
    throw player.unadvertised(apis) ?? error;
  });
}

async function initProducer(player: Player, transactionalId: string | null): Promise<Identity> {
  const undetected = player.undetected('format 2');
  if (undetected) throw undetected;
  if (transactionalId === null && player.facts.asksControllerForId) await findController(player);
  const response = await player.ask('InitProducerId', { transactionalId, transactionTimeoutMs: 60_000 });
  return identityIn(response);
}

type Identity = { readonly producerId: bigint; readonly producerEpoch: number };
const identityIn = ({ producerId, producerEpoch }: Tree): Identity =>
  ({ producerId, producerEpoch }) as Identity;

async function produce(player: Player, name: string, isIdempotent: boolean): Promise<void> {
  const topic = await findTopic(player, name);
  const identity = isIdempotent ? await initProducer(player, null) : undefined;
  for (const [at, value] of values.entries()) {
    const offset = await write(
      player,
      topic,
      value,
      identity ? { producer: { ...identity, baseSequence: at } } : {},
    );
    if (offset !== BigInt(at))
      throw new Broken(`Produce answers base offset ${offset} for the record at offset ${at}`, 'PRD-007.1', {
        consequence: 'offset',
      });
  }
}

/** Reads the prepared records from the beginning, and asks once more at the end of the log. */
async function readAll(player: Player, topic: Topic): Promise<Reader> {
  const start = await listOffset(player, topic, -2n);
  if (start !== 0n)
    throw new Broken(`ListOffsets answers ${start} for the start of a new log`, 'LOF-002.1', {
      consequence: start > 0n ? 'lost' : 'offset',
    });
  const reader = new Reader(player, topic, start, player.facts.readsCommitted ?? false);
  await reader.read(
    values.length,
    new Broken('Fetch does not return all acknowledged records', 'PRD-009', { consequence: 'records' }),
  );
  await reader.fetch();
  if (reader.values.join() !== values.join())
    throw new Broken(
      `Fetch returns the records ${reader.values.join()} instead of ${values.join()}`,
      'FET-015',
      { consequence: 'records' },
    );
  return reader;
}

async function consume(player: Player, name: string): Promise<void> {
  const topic = await findTopic(player, name);
  if (player.facts.readsOnlyInGroups) await new Member(player, topic).join();
  const { position } = await readAll(player, topic);
  const end = await listOffset(player, topic, -1n);
  if (end !== position)
    throw new Broken(
      `ListOffsets answers ${end} for the end of a log that ends at ${position}`,
      'LOF-001.1',
      {
        consequence: 'offset',
      },
    );
  await new Reader(player, topic, end, false).fetch();
}

async function consumeInGroup(player: Player, name: string): Promise<void> {
  const topic = await findTopic(player, name);
  const member = new Member(player, topic);
  await member.join();
  const first = await member.committed();
  if (first >= 0n)
    throw new Broken(`OffsetFetch answers ${first} before the first commit`, 'GOF-002.1', {
      consequence: 'offset',
    });
  const { position } = await readAll(player, topic);
  await member.heartbeat();
  await member.commit(position);
  const committed = await member.committed();
  if (committed !== position)
    throw new Broken(`OffsetFetch answers ${committed} after a commit of ${position}`, 'GOF-004.1', {
      consequence: 'offset',
    });
  await member.leave();
}

/** Commits `a`, aborts `x`, commits `b`, and reads what is committed. */
async function transact(player: Player, transactionalId: string, apiVersions: Tree): Promise<void> {
  const topic = await findTopic(player, transactionalId);
  const level = rowsOf(apiVersions.finalizedFeatures).find(({ name }) => name === 'transaction.version');
  const isV2 = player.facts.hasTransactionsV2 === true && Number(level?.maxVersionLevel) >= 2;
  await findCoordinator(player, 1, transactionalId);
  let producer = { ...(await initProducer(player, transactionalId)), baseSequence: 0 };
  for (const value of player.facts.isTool ? 'ab' : 'axb') {
    if (!isV2) await addPartition(player, topic, producer);
    await write(player, topic, value, { producer, transactionalId, ...(isV2 ? {} : { atMost: 11 }) });
    const ending = { transactionalId, ...producer, committed: value !== 'x' };
    const ended = await player.ask('EndTxn', ending, isV2 ? {} : { atMost: 4 });
    const isBumped = isV2 && (ended.producerId as bigint) >= 0n;
    producer = isBumped
      ? { ...identityIn(ended), baseSequence: 0 }
      : { ...producer, baseSequence: producer.baseSequence + 1 };
  }
  if (player.facts.readsOnlyInGroups) await new Member(player, topic).join();
  const reader = new Reader(player, topic, 0n, true);
  await reader.read(
    2,
    new Broken('a read_committed Fetch does not return the committed records', 'TXN-005.2', {
      consequence: 'records',
    }),
  );
  if (reader.values.join() !== 'a,b')
    throw new Broken('a read_committed consumer gets the record of an aborted transaction', 'MARK-007', {
      consequence: 'records',
    });
}

async function addPartition(player: Player, { name }: Topic, producer: Identity): Promise<void> {
  await player.ask('AddPartitionsToTxn', {
    v3AndBelowTransactionalId: name,
    v3AndBelowProducerId: producer.producerId,
    v3AndBelowProducerEpoch: producer.producerEpoch,
    v3AndBelowTopics: [{ name, partitions: [0] }],
  });
}

async function findController(player: Player): Promise<void> {
  await player.until(async () => {
    const { brokers, controllerId } = await metadata(player, []);
    const isListed =
      controllerId === undefined || rowsOf(brokers).some(({ nodeId }) => nodeId === controllerId);
    return isListed || new Broken('Metadata names none of its brokers as the controller', 'META-013');
  });
}

async function administer(player: Player, name: string): Promise<void> {
  await findController(player);
  const topics = [{ name, numPartitions: 1, replicationFactor: player.client.replicationFactor }];
  const [created] = rowsOf((await player.ask('CreateTopics', { topics, timeoutMs: 30_000 })).topics);
  player.hasOwnTopic = true;
  const isDescribed = Number(created?.numPartitions) >= 0 && !created?.topicConfigErrorCode;
  if (isDescribed && created?.configs === null && player.facts.rejectsNullConfigs)
    throw new Broken('CreateTopics without an error has null configs', 'TOP-020', { field: 'configs' });
  await findTopic(player, name);
  await player.ask('DeleteTopics', { topicNames: [name], topics: [{ name }], timeoutMs: 30_000 });
  player.hasOwnTopic = false;
}
