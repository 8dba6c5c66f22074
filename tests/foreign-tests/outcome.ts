/** The result of one test that another project wrote. */
export interface Outcome {
  /** Class or function, with its subtest. */
  readonly name: string;
  readonly result: 'passes' | 'fails' | 'not run';
  /** The feature that the test needs and the reference broker lacks, or the first line of the failure. */
  readonly reason: string;
}

/**
 * Features that the reference broker does not have, or that its clusters for these tests are not set up with.
 * A test that needs one may fail, or is not run.
 */
export const lacking = {
  shareGroups: 'share groups (KIP-932)',
  authorisation: 'authorisation',
  authentication: 'authentication with SASL',
  quotas: 'quotas',
  telemetry: 'client telemetry (KIP-714)',
  unreleasedFeatures: 'feature levels that are not released',
  policies: 'policies, which are Java classes in the broker',
  assignors: 'an assignor that is a Java class in the broker',
  javaObjects: 'objects inside a broker in Java',
} as const;

/** Words in the names and messages of the tests that need them. */
const words: readonly (readonly [RegExp, string])[] = [
  [/share group|share\.auto\.offset\.reset/i, lacking.shareGroups],
  [/ClientTelemetryTest|testInternalConfigsDoNotReturnForDescribeConfigs/, lacking.telemetry],
  [/testDefaultIsLatestVersion|testUnstableApiVersions/, lacking.unreleasedFeatures],
  [/testRackAwareAssignment/, lacking.assignors],
  [/broker objects/, lacking.javaObjects],
];

export const missingFeature = (text: string): string | undefined =>
  words.find(([pattern]) => pattern.test(text))?.[1];

/** Whether the reason of an outcome is one of these features. */
export const isMissingFeature = (reason: string): boolean => Object.values<string>(lacking).includes(reason);
