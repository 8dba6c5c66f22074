/**
 * What an application does with each feature of a client, on a new topic.
 *
 * Errors  `Broken` where the application would get an error, wrong data or no result. Other errors come from
 *         the preparation.
 */
import { type VersionRange, zstdApis } from '../../driver/subject/ranges.ts';
import type { Tree } from '../../wire/tree.ts';
import { administer } from './administration.ts';
import { connect, connectAgain } from './api-versions.ts';
import { type ClientFeature, featureCases } from './client-features.ts';
import { highestCommon, type PlayedApi, type PlayedClient, versionsOfClient } from './clients.ts';
import { consume, consumeInGroup } from './consuming.ts';
import { Broken, isRefusal, lackOf, type Player } from './player.ts';
import { prepareTopic } from './preparation.ts';
import { produce, produceCompressed, produceIdempotently } from './producing.ts';
import { failsOn } from './strictness.ts';
import { metadata } from './topics.ts';
import { transact } from './transactions.ts';

type Advertised = (api: string) => VersionRange | undefined;
type LowestVersions = Partial<Record<PlayedApi, number>>;
type Detected = keyof NonNullable<PlayedClient['detects']>;

interface Feature {
  /** A broker without this API does not offer the feature. */
  readonly offeredBy: PlayedApi;
  /** Without these the application does not begin. It may need others later. */
  apis(client: PlayedClient): readonly PlayedApi[];
  /** The lowest versions that its later steps need. */
  later?(client: PlayedClient, advertised: Advertised): LowestVersions;
  /** What a client that detects features must have detected. */
  detected?(advertised: Advertised): readonly Detected[];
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

/** From v13 on, Produce names a topic by the id that Metadata has from v10 on. */
const topicIds = (client: PlayedClient, advertised: Advertised): LowestVersions =>
  failsOn(client, 'Produce v13 without topic ids') && (advertised('Produce')?.max ?? 0) >= 13
    ? { Metadata: 10 }
    : {};

/** Without Fetch v2 a client cannot fall back on an older record format. */
const readableFormat = (advertised: Advertised): Detected[] =>
  (advertised('Fetch')?.min ?? 0) > 2 ? ['format 2'] : [];

export const features: Readonly<Record<ClientFeature, Feature>> = {
  connect: { offeredBy: 'Metadata', apis: () => [], play: listTopics },
  produce: { offeredBy: 'Produce', apis: writingApis, later: topicIds, play: produce },
  compression: {
    offeredBy: 'Produce',
    apis: writingApis,
    later: (client, advertised) => ({
      ...topicIds(client, advertised),
      Produce: client.codecs.includes('zstd') ? zstdApis.Produce : 3,
    }),
    detected: () => ['format 2', 'compression'],
    play: produceCompressed,
  },
  consume: { offeredBy: 'Fetch', apis: readingApis, detected: readableFormat, play: consume },
  groups: {
    offeredBy: 'JoinGroup',
    apis: () => ['ListOffsets', 'Fetch', ...groupApis],
    detected: (advertised) => ['coordinators', ...readableFormat(advertised)],
    play: consumeInGroup,
  },
  idempotence: {
    offeredBy: 'InitProducerId',
    apis: () => ['Produce', 'InitProducerId'],
    later: topicIds,
    detected: () => ['format 2'],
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
    later: (client) => ({
      ...(!client.isTool && { TxnOffsetCommit: 0, OffsetFetch: 0 }),
      ...(!client.isTool && !client.hasTransactionsV2 && { AddOffsetsToTxn: 0 }),
      ...(!client.transactsAlone && { JoinGroup: 0, SyncGroup: 0 }),
      ...(failsOn(client, 'transactions without FindCoordinator v1') && { FindCoordinator: 1 }),
      ...(failsOn(client, 'read_committed without ListOffsets v2') && { ListOffsets: 2 }),
      ...(failsOn(client, 'stable offsets without OffsetFetch v7') && { OffsetFetch: 7 }),
      ...(failsOn(client, 'a member in TxnOffsetCommit below v3') && { TxnOffsetCommit: 3 }),
    }),
    detected: () => ['format 2', 'coordinators'],
    play: transact,
  },
  admin: {
    offeredBy: 'CreateTopics',
    apis: () => ['CreateTopics', 'DeleteTopics'],
    later: () => ({ DescribeConfigs: 0, CreatePartitions: 0, ListGroups: 0, DescribeGroups: 0 }),
    play: administer,
  },
};

/** Returns the APIs without which the application does not begin. */
function firstApis(client: PlayedClient, feature: ClientFeature, hasEndTxn: boolean): PlayedApi[] {
  const apis = new Set<PlayedApi>(['Metadata', ...features[feature].apis(client)]);
  if (client.hasTransactionsV2 && hasEndTxn) apis.delete('AddPartitionsToTxn');
  return [...apis];
}

/**
 * Lists the APIs and versions that the client needs for a feature and the broker does not advertise, without
 * a request. A play can find more, such as a record format that the broker refuses.
 */
export function missingFor(client: PlayedClient, feature: ClientFeature, advertised: Advertised): string[] {
  if (client.without?.includes(feature)) return [];
  const { later, detected } = features[feature];
  const first = firstApis(client, feature, advertised('EndTxn') !== undefined);
  const lowest = { ...Object.fromEntries(first.map((api) => [api, 0])), ...later?.(client, advertised) };

  const ofRequests = (Object.entries(lowest) as [PlayedApi, number][]).flatMap(([api, least]) => {
    const versions = versionsOfClient(client, api);
    const sent = highestCommon(versions, advertised(api));
    if (sent === undefined) return lackOf(api, versions, advertised(api));
    return sent < least ? `${api} v${least}` : [];
  });
  const ofDetection = (detected?.(advertised) ?? [])
    .flatMap((name) => Object.entries(client.detects?.[name] ?? {}))
    .filter(([api, versions]) => highestCommon(versions, advertised(api)) === undefined)
    .map(([api, versions]) => lackOf(api, versions, advertised(api)));
  return [...new Set([...ofRequests, ...ofDetection])];
}

/** Plays one feature from the first connection on. */
export async function play(player: Player, feature: ClientFeature, topic: string): Promise<void> {
  const { offeredBy, later } = features[feature];
  await playUntilBroken(player, feature, topic).catch((error: unknown) => {
    const lacksPart = error instanceof Broken && error.facts.lacks?.includes(offeredBy) === false;
    throw lacksPart && later
      ? player.alsoLacking(
          error,
          later(player.facts, (api) => player.advertised(api)),
        )
      : error;
  });
}

async function playUntilBroken(player: Player, feature: ClientFeature, topic: string): Promise<void> {
  const apis = firstApis(player.facts, feature, player.version('EndTxn') !== undefined);
  player.require(apis);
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
  throw new Broken(error.message, featureCases.connect.requirement, error.facts);
}

async function listTopics(player: Player): Promise<void> {
  await metadata(player, 'brokers');
  await metadata(player, 'list');
}
