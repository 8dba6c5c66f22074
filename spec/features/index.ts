/** All features, and the feature of a requirement or a case. */
import { ofAcknowledgedData } from '../requirements/ack.ts';
import type { Requirement } from '../requirements/define.ts';
import { requirementIds, requirements } from '../requirements/index.ts';
import type { FeatureText } from './define.ts';
import { featureTexts } from './features.ts';

export type FeatureId = keyof typeof featureTexts;

export interface Feature extends FeatureText<FeatureId> {
  readonly id: FeatureId;
}

/** In the order in which a broker is built. */
export const features: readonly Feature[] = Object.entries<FeatureText<FeatureId>>(featureTexts).map(
  ([id, text]) => ({ id: id as FeatureId, ...text }),
);

export const featureNamed = (name: string): Feature | undefined => features.find(({ id }) => id === name);

const byAreaOrId = new Map<string, Feature>(
  features.flatMap((feature) => [...feature.areas, ...(feature.also ?? [])].map((key) => [key, feature])),
);

/** The requirements of a file of `--cases` have no feature. */
export const featureOf = (requirementId: string): Feature | undefined =>
  byAreaOrId.get(requirementId) ?? byAreaOrId.get(requirementId.split('-')[0]!);

const mostFeaturesOfCase = 6;

/**
 * A case belongs to the last feature among those of its requirements. A history that mixes many features
 * belongs to none.
 */
export function featureOfCase(checks: readonly string[]): Feature | undefined {
  const own = new Set(checks.map(featureOf));
  return own.size > mostFeaturesOfCase ? undefined : features.findLast((feature) => own.has(feature));
}

/** The features with all their prerequisites, in the order of the list. */
export function withPrerequisites(ids: readonly FeatureId[]): FeatureId[] {
  const all = new Set(ids);
  for (const id of all) for (const needed of featureTexts[id].needs) all.add(needed);
  return features.map(({ id }) => id).filter((id) => all.has(id));
}

const claimable = new Map(
  requirementIds
    .filter((id) => !ofAcknowledgedData.some((each) => each === id))
    .map((id) => [requirements[id], featureOf(id)?.id]),
);

/**
 * Whether the requirement counts for a subject that claims only these features. Acknowledged data counts for
 * every subject.
 */
export function isOfFeatures(requirement: Requirement, claimed: readonly FeatureId[] | undefined): boolean {
  const id = claimable.get(requirement);
  return claimed === undefined || id === undefined || claimed.includes(id);
}
