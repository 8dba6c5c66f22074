/**
 * UpdateFeatures: an administrator changes the level of a feature for the whole cluster. All changes of a
 * request are made, or none.
 *
 * Shape   a pure function of the request, the metadata and what this controller knows of its quorum.
 * Units   levels are whole numbers; 0 switches a feature off.
 * Errors  INVALID_UPDATE_VERSION for the whole request: for an unknown feature, a level that a node does not
 *         support, a wrong direction, and a metadata.version that would lose metadata.
 * Source  KIP-584, KIP-778;
 *         kafka@4.3.1:metadata/src/main/java/org/apache/kafka/controller/FeatureControlManager.java#updateFeatures
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { Draft, Messages } from '../../core/protocol/codec.ts';
import type { LevelRange, MetadataImage } from '../metadata/image.ts';
import { hasControllerRegistrations, METADATA_VERSION, mayDowngrade } from '../metadata/metadata-version.ts';
import type { MetadataRecord } from '../metadata/records.ts';
import { KRAFT_VERSION } from '../quorum/kraft-version.ts';
import type { Quorum } from '../quorum/quorum.ts';
import type { Decision } from './decision.ts';

type Request = Messages['UpdateFeaturesRequest'];
type Update = Request['featureUpdates'][number];
type Answer = Draft<Messages['UpdateFeaturesResponse']>;

/** What the active controller knows without the metadata. */
export interface FeatureContext {
  readonly nodeId: number;
  /** The levels that it supports. */
  readonly supported: ReadonlyMap<string, LevelRange>;
  /** The voters of the metadata quorum. */
  readonly voters: readonly number[];
  readonly quorum: Pick<Quorum, 'kraftVersion' | 'checkUpgrade'>;
}

const UPGRADE = 1;
const DOWNGRADES: readonly number[] = [2, 3];
const NONE: LevelRange = { min: 0, max: 0 };
/** Later versions have no result for each feature. */
const LAST_WITH_RESULTS = 1;

/** With `upgradesQuorum` the voters have to be written before the records. */
export interface FeatureDecision extends Decision<Answer> {
  readonly upgradesQuorum: boolean;
}

/** Validates all updates, and returns their records. One invalid update fails the whole request. */
export function decideUpdateFeatures(
  { featureUpdates, validateOnly }: Request,
  apiVersion: number,
  image: MetadataImage,
  context: FeatureContext,
): FeatureDecision {
  const { kraftVersion } = context.quorum;
  for (const update of featureUpdates) {
    const error = checkUpdate(update, image, context);
    if (error === undefined) continue;
    const failed = `Invalid update version ${update.maxVersionLevel} for feature ${update.feature}. ${error}`;
    const errorMessage = `The update failed for all features since the following feature had an error: ${failed}`;
    const result = { errorCode: errorCodes.INVALID_UPDATE_VERSION, errorMessage };
    return { result, records: [], upgradesQuorum: false }; // FEA-001
  }

  const done = { errorCode: errorCodes.NONE, errorMessage: null };
  const results = featureUpdates.map(({ feature }) => ({ feature, ...done }));
  const result = apiVersion > LAST_WITH_RESULTS ? done : { ...done, results };
  if (validateOnly) return { result, records: [], upgradesQuorum: false }; // FEA-003

  const upgradesQuorum = featureUpdates.some(
    ({ feature, maxVersionLevel }) => feature === KRAFT_VERSION && maxVersionLevel > kraftVersion,
  );
  return { result, records: featureUpdates.map(levelRecord), upgradesQuorum };
}

/**
 * The FeatureLevelRecord of an update, or a NoOpRecord for kraft.version. The quorum stores that level
 * itself, so the response waits for a record that is appended after it.
 */
const levelRecord = ({ feature, maxVersionLevel }: Update): MetadataRecord =>
  feature === KRAFT_VERSION
    ? { type: 'NoOpRecord', version: 0, value: {} }
    : { type: 'FeatureLevelRecord', version: 0, value: { name: feature, featureLevel: maxVersionLevel } };

/** Returns why a feature cannot get this level, or `undefined` if it can. */
function checkUpdate(
  { feature, maxVersionLevel: level, upgradeType }: Update,
  image: MetadataImage,
  context: FeatureContext,
): string | undefined {
  if (upgradeType !== UPGRADE && !DOWNGRADES.includes(upgradeType))
    return 'The controller does not support the given upgrade type.';
  if (level < 0) return 'A feature version cannot be less than 0.';
  if (!context.supported.has(feature)) return 'The controller does not know the feature.';

  const unsupported = supportedLevels(feature, image, context).find(
    ([, { min, max }]) => level < min || level > max,
  );
  if (unsupported !== undefined) return unsupportedText(...unsupported); // FEA-001
  const absent = unregisteredVoter(image, context);
  if (absent !== undefined)
    return `controller ${absent} has not registered, and may not support this feature`; // REG-038

  const { quorum } = context;
  const isOfQuorum = feature === KRAFT_VERSION;
  const current = isOfQuorum ? quorum.kraftVersion : (image.features.get(feature) ?? 0);
  if (level < current && upgradeType === UPGRADE)
    // FEA-002
    return "Can't downgrade the version of this feature without setting the upgrade type to either safe or unsafe downgrade.";
  if (level > current && upgradeType !== UPGRADE) return "Can't downgrade to a newer version."; // FEA-002
  if (feature === METADATA_VERSION && level < current && !mayDowngrade(current, level))
    // FEA-004
    return 'Refusing to perform the requested downgrade because it might delete metadata information.';
  if (isOfQuorum && level < current) return "Can't downgrade the version of this feature.";
  return isOfQuorum && level > current ? quorum.checkUpgrade() : undefined;
}

/**
 * The levels of a feature that each broker and controller supports, with the node's name for an error
 * message.
 */
const supportedLevels = (
  feature: string,
  image: MetadataImage,
  { nodeId, supported }: FeatureContext,
): [string, LevelRange][] => [
  ['Local controller', supported.get(feature) ?? NONE],
  ...[...image.brokers.values()].map(({ id, features }): [string, LevelRange] => [
    `Broker ${id}`,
    features?.get(feature) ?? NONE,
  ]),
  ...controllerRegistrations(image)
    .filter(({ controllerId }) => controllerId !== nodeId)
    .map(({ controllerId, features }): [string, LevelRange] => [
      `Controller ${controllerId}`, // REG-037
      levelsIn(features, feature),
    ]),
];

function controllerRegistrations(image: MetadataImage): Messages['RegisterControllerRecord'][] {
  if (!hasControllerRegistrations(image)) return [];
  return [...image.kept.values()].flatMap(({ type, value }) =>
    type === 'RegisterControllerRecord' ? [value] : [],
  );
}

/** The levels of a feature that a controller's registration supports; only 0 if it lacks the feature. */
function levelsIn(features: Messages['RegisterControllerRecord']['features'], feature: string): LevelRange {
  const range = features.find(({ name }) => name === feature);
  return range === undefined ? NONE : { min: range.minSupportedVersion, max: range.maxSupportedVersion };
}

/** Returns the id of another voter that has not registered, so that its features are unknown. */
function unregisteredVoter(image: MetadataImage, { nodeId, voters }: FeatureContext): number | undefined {
  if (!hasControllerRegistrations(image)) return undefined;
  const known = new Set([nodeId, ...controllerRegistrations(image).map(({ controllerId }) => controllerId)]);
  return voters.find((id) => !known.has(id));
}

const unsupportedText = (node: string, { min, max }: LevelRange): string =>
  max === 0 ? `${node} does not support this feature.` : `${node} only supports versions ${min}-${max}`;
