/**
 * What an application does with each feature of a client, on a new topic.
 *
 * Errors  `Broken` where the application would get an error, wrong data or no result. Other errors come from
 *         the preparation.
 */
import type { Tree } from '../../wire/tree.ts';
import { administer } from './administration.ts';
import { connect, connectAgain } from './api-versions.ts';
import type { PlayedApi, PlayedClient } from './clients.ts';
import { type ClientFeature, columns } from './columns.ts';
import { consume, consumeInGroup } from './consuming.ts';
import { Broken, isRefusal, type Player } from './player.ts';
import { prepareTopic } from './preparation.ts';
import { produce, produceCompressed, produceIdempotently } from './producing.ts';
import { metadata } from './topics.ts';
import { transact } from './transactions.ts';

interface Feature {
  /** A broker without this API does not offer the feature. */
  readonly offeredBy: PlayedApi;
  /** Without these the application does not begin. It may need others later. */
  apis(client: PlayedClient): readonly PlayedApi[];
  /** The lowest versions that its later steps need. */
  later?(player: Player): Partial<Record<PlayedApi, number>>;
  play(player: Player, topic: string, apiVersions: Tree): Promise<unknown>;
}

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
const writingApis = ({ producerId }: PlayedClient): PlayedApi[] =>
  producerId === 'required' ? ['Produce', 'InitProducerId'] : ['Produce'];

export const features: Readonly<Record<ClientFeature, Feature>> = {
  connect: { offeredBy: 'Metadata', apis: () => [], play: listTopics },
  produce: { offeredBy: 'Produce', apis: writingApis, play: produce },
  compression: { offeredBy: 'Produce', apis: writingApis, play: produceCompressed },
  consume: { offeredBy: 'Fetch', apis: readingApis, play: consume },
  groups: {
    offeredBy: 'JoinGroup',
    apis: () => ['ListOffsets', 'Fetch', ...groupApis],
    play: consumeInGroup,
  },
  idempotence: {
    offeredBy: 'InitProducerId',
    apis: () => ['Produce', 'InitProducerId'],
    play: produceIdempotently,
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
    later: (player) => ({
      ...(!player.facts.isTool && { TxnOffsetCommit: 0, OffsetFetch: 0 }),
      ...(player.failsOn('transactions without FindCoordinator v1') && { FindCoordinator: 1 }),
      ...(player.failsOn('read_committed without ListOffsets v2') && { ListOffsets: 2 }),
      ...(player.failsOn('stable offsets without OffsetFetch v7') && { OffsetFetch: 7 }),
      ...(player.failsOn('a member in TxnOffsetCommit below v3') && { TxnOffsetCommit: 3 }),
    }),
    play: transact,
  },
  admin: {
    offeredBy: 'CreateTopics',
    apis: () => ['CreateTopics', 'DeleteTopics'],
    later: () => ({ DescribeConfigs: 0, CreatePartitions: 0, ListGroups: 0, DescribeGroups: 0 }),
    play: administer,
  },
};

/** Plays one feature from the first connection on. */
export async function play(player: Player, feature: ClientFeature, topic: string): Promise<void> {
  const { offeredBy, later } = features[feature];
  await playUntilBroken(player, feature, topic).catch((error: unknown) => {
    const lacksPart = error instanceof Broken && error.facts.lacks?.includes(offeredBy) === false;
    throw lacksPart && later ? player.alsoLacking(error, later(player)) : error;
  });
}

async function playUntilBroken(player: Player, feature: ClientFeature, topic: string): Promise<void> {
  const apis = [...new Set<PlayedApi>(['Metadata', ...features[feature].apis(player.facts)])];
  const mayUseV2 = player.facts.hasTransactionsV2 && player.version('EndTxn') !== undefined;
  player.require(apis.filter((api) => !(mayUseV2 && api === 'AddPartitionsToTxn')));
  try {
    const apiVersions = await connect(player).catch(asFailedConnection);
    if (feature !== 'connect') await connectAgain(player);
    await prepareTopic(player.client, feature, topic);
    await features[feature].play(player, topic, apiVersions);
  } catch (error) {
    const wasServed = error instanceof Broken && !error.facts.diagnosis && !isRefusal(error);
    throw (wasServed ? undefined : player.unadvertised(apis)) ?? error;
  }
}

/** A client that cannot connect violates the requirement about connections, whatever it was going to do. */
function asFailedConnection(error: unknown): never {
  if (!(error instanceof Broken) || error.requirement || error.facts.lacks) throw error;
  throw new Broken(error.message, columns.connect.requirement, error.facts);
}

async function listTopics(player: Player): Promise<void> {
  await metadata(player, 'brokers');
  await metadata(player, 'list');
}
