/** What a subject claims, and which requirements are therefore enforced. */
import { type FeatureId, isOfFeatures } from '../../spec/features/index.ts';
import type { Mode, Profile, Requirement } from '../../spec/requirements/define.ts';
import { appliesTo } from '../driver/subject/releases.ts';

/** The profiles and the release that the subject claims. They decide which requirements are enforced. */
export interface Claims {
  readonly profiles: readonly Profile[];
  readonly release: string;
  /** KRaft or ZooKeeper mode. If that is unknown, the requirements of both are enforced. */
  readonly mode?: Mode;
  /** The claimed features with their prerequisites. Without them, all offered features are tested. */
  readonly features?: readonly FeatureId[];
}

/** Whether a violation of the requirement counts against the subject. */
export function isEnforced(requirement: Requirement, claims: Claims): boolean {
  const { modes, since, until } = requirement.applies;
  if (!isOfFeatures(requirement, claims.features)) return false;
  const isOfThisMode = claims.mode === undefined || modes.includes(claims.mode);
  return isOfThisMode && isClaimed(requirement.profile, claims) && appliesTo(claims.release, since, until);
}

const partsOfApache: readonly Profile[] = ['isr', 'internal'];

/** Whether the subject claims the profile. `apache` includes `isr` and `internal`. */
export function isClaimed(profile: Profile, { profiles }: Pick<Claims, 'profiles'>): boolean {
  return profiles.includes(profile) || (partsOfApache.includes(profile) && profiles.includes('apache'));
}
