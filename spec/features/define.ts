/** How a feature is written down. */
import type { RequirementId } from '../requirements/index.ts';

/** By API, the version that the range of a broker must reach for common clients. */
export type ApiVersions = Readonly<Record<string, number>>;

/** A part of Kafka that a broker has or lacks as a whole. */
export interface FeatureText<Id extends string = string> {
  readonly title: string;
  /** What a broker with this feature does, in one sentence. */
  readonly summary: string;
  /** The features that must work first. They come earlier in the list. */
  readonly needs: readonly Id[];
  /** A broker that does not advertise one of these does not offer the feature. */
  readonly apis?: ApiVersions;
  /** Clients and tools also use these, but the feature exists without them. */
  readonly furtherApis?: ApiVersions;
  /** Slugs of `spec/text`. */
  readonly chapters: readonly string[];
  /** It has the requirements with these prefixes, except for those that another feature names in `also`. */
  readonly areas: readonly string[];
  readonly also?: readonly RequirementId[];
  /**
   * A short case, and its requirement that a broker cannot meet by accepting the requests and ignoring their
   * meaning. With `clause`, its other sentences are details.
   */
  readonly firstTest?: {
    readonly case: string;
    readonly requirement: RequirementId;
    readonly clause?: number;
  };
}
