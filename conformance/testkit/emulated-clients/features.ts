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
import { type ClientApi, highestCommon, type KnownClient, versionsOfClient } from './clients.ts';
import { consume, consumeInGroup } from './consuming.ts';
import { Broken, describeMissingApi, type Emulator, isRefusedError } from './emulator.ts';
import { prepareTopic } from './preparation.ts';
import { produce, produceCompressed, produceIdempotently } from './producing.ts';
import { failsOn } from './strictness.ts';
import { requestMetadata } from './topics.ts';
import { transact } from './transactions.ts';

type Advertised = (api: string) => VersionRange | undefined;
type LowestVersions = Partial<Record<ClientApi, number>>;
type Detected = keyof NonNullable<KnownClient['detects']>;

interface Feature {
  /** A broker without this API does not offer the feature. */
  readonly offeredBy: ClientApi;
  /** Lists the APIs without which the application does not begin. It may need others later. */
  apis(client: KnownClient): readonly ClientApi[];
  /** The lowest versions that its later steps need. */
  later?(client: KnownClient, advertised: Advertised): LowestVersions;
  /** The features that kcat must have detected. It turns them off unless certain versions are advertised. */
  detected?(advertised: Advertised): readonly Detected[];
  run(emulator: Emulator, topic: string, apiVersions: Tree): Promise<unknown>;
}

const groupApis = [
  'FindCoordinator',
  'JoinGroup',
  'SyncGroup',
  'Heartbeat',
  'OffsetCommit',
  'OffsetFetch',
] as const;
const readingApis = ({ readsOnlyInGroups }: KnownClient): ClientApi[] => [
  'ListOffsets',
  'Fetch',
  ...(readsOnlyInGroups ? groupApis : []),
];
const writingApis = ({ producerId }: KnownClient): ClientApi[] =>
  producerId === 'required' ? ['Produce', 'InitProducerId'] : ['Produce'];

/**
 * Returns the versions that topic ids need. From v13 on, Produce names a topic by the id that Metadata has
 * from v10 on.
 */
const topicIds = (client: KnownClient, advertised: Advertised): LowestVersions =>
  failsOn(client, 'Produce v13 without topic ids') && (advertised('Produce')?.max ?? 0) >= 13
    ? { Metadata: 10 }
    : {};

/** Requires format 2 unless the broker has Fetch v2, with which a client can fall back on an older format. */
const readableFormat = (advertised: Advertised): Detected[] =>
  (advertised('Fetch')?.min ?? 0) > 2 ? ['format 2'] : [];

export const features: Readonly<Record<ClientFeature, Feature>> = {
  connect: { offeredBy: 'Metadata', apis: () => [], run: listTopics },
  produce: { offeredBy: 'Produce', apis: writingApis, later: topicIds, run: produce },
  compression: {
    offeredBy: 'Produce',
    apis: writingApis,
    later: (client, advertised) => ({
      ...topicIds(client, advertised),
      Produce: client.codecs.includes('zstd') ? zstdApis.Produce : 3,
    }),
    detected: () => ['format 2', 'compression'],
    run: produceCompressed,
  },
  consume: { offeredBy: 'Fetch', apis: readingApis, detected: readableFormat, run: consume },
  groups: {
    offeredBy: 'JoinGroup',
    apis: () => ['ListOffsets', 'Fetch', ...groupApis],
    detected: (advertised) => ['coordinators', ...readableFormat(advertised)],
    run: consumeInGroup,
  },
  idempotence: {
    offeredBy: 'InitProducerId',
    apis: () => ['Produce', 'InitProducerId'],
    later: topicIds,
    detected: () => ['format 2'],
    run: produceIdempotently,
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
    run: transact,
  },
  admin: {
    offeredBy: 'CreateTopics',
    apis: () => ['CreateTopics', 'DeleteTopics'],
    later: () => ({ DescribeConfigs: 0, CreatePartitions: 0, ListGroups: 0, DescribeGroups: 0 }),
    run: administer,
  },
};

/** Returns the APIs without which the application does not begin. */
function firstApis(client: KnownClient, feature: ClientFeature, hasEndTxn: boolean): ClientApi[] {
  const apis = new Set<ClientApi>(['Metadata', ...features[feature].apis(client)]);
  if (client.hasTransactionsV2 && hasEndTxn) apis.delete('AddPartitionsToTxn');
  return [...apis];
}

/**
 * Lists the APIs and versions that the client needs for a feature and the broker does not advertise, without
 * a request. Running the feature can find more, such as a record format that the broker refuses.
 */
export function missingFor(client: KnownClient, feature: ClientFeature, advertised: Advertised): string[] {
  if (client.without?.includes(feature)) return [];
  const { later, detected } = features[feature];
  const first = firstApis(client, feature, advertised('EndTxn') !== undefined);
  const lowest = { ...Object.fromEntries(first.map((api) => [api, 0])), ...later?.(client, advertised) };

  const ofRequests = (Object.entries(lowest) as [ClientApi, number][]).flatMap(([api, least]) => {
    const versions = versionsOfClient(client, api);
    const sent = highestCommon(versions, advertised(api));
    if (sent === undefined) return describeMissingApi(api, versions, advertised(api));
    return sent < least ? `${api} v${least}` : [];
  });
  const ofDetection = (detected?.(advertised) ?? [])
    .flatMap((name) => Object.entries(client.detects?.[name] ?? {}))
    .filter(([api, versions]) => highestCommon(versions, advertised(api)) === undefined)
    .map(([api, versions]) => describeMissingApi(api, versions, advertised(api)));
  return [...new Set([...ofRequests, ...ofDetection])];
}

/** Runs one feature from the first connection on. */
export async function runFeature(emulator: Emulator, feature: ClientFeature, topic: string): Promise<void> {
  const { offeredBy, later } = features[feature];
  await runUntilBroken(emulator, feature, topic).catch((error: unknown) => {
    const lacksPart = error instanceof Broken && error.facts.lacks?.includes(offeredBy) === false;
    throw lacksPart && later
      ? emulator.alsoLacking(
          error,
          later(emulator.facts, (api) => emulator.advertised(api)),
        )
      : error;
  });
}

async function runUntilBroken(emulator: Emulator, feature: ClientFeature, topic: string): Promise<void> {
  const apis = firstApis(emulator.facts, feature, emulator.version('EndTxn') !== undefined);
  emulator.require(apis);
  try {
    const apiVersions = await connect(emulator).catch(asFailedConnection);
    if (feature !== 'connect') await connectAgain(emulator);
    await prepareTopic(emulator.client, feature, topic);
    await features[feature].run(emulator, topic, apiVersions);
  } catch (error) {
    const wasServed = error instanceof Broken && !error.facts.diagnosis && !isRefusedError(error);
    throw (wasServed ? undefined : emulator.unadvertised(apis)) ?? error;
  }
}

/** A client that cannot connect violates the requirement about connections, whatever it was going to do. */
function asFailedConnection(error: unknown): never {
  if (!(error instanceof Broken) || error.requirement || error.facts.lacks) throw error;
  throw new Broken(error.message, featureCases.connect.requirement, error.facts);
}

async function listTopics(emulator: Emulator): Promise<void> {
  await requestMetadata(emulator, 'brokers');
  await requestMetadata(emulator, 'list');
}
