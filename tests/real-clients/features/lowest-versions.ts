/**
 * Brokers whose ranges end at the versions that `spec/features` gives as the lowest with which common clients
 * work.
 */
import type { ClientFeature } from '../../../conformance/testkit/emulated-clients/client-features.ts';
import { recordings } from '../../../conformance/testkit/emulated-clients/recorded.ts';
import { type FeatureId, features } from '../../../spec/features/index.ts';

/**
 * As names of limitations. The other APIs that real clients have sent are hidden. Only transactional
 * applications get the higher versions that transactions need.
 */
export function lowestVersionsFor(column: ClientFeature): string[] {
  const last: FeatureId = column === 'transactions' ? 'transactions' : 'idempotence';
  const built = features.slice(0, features.findIndex(({ id }) => id === last) + 1);
  const needed = built.flatMap(({ apis, furtherApis }) => Object.entries({ ...apis, ...furtherApis }));
  const highest = new Map(needed.sort(([, a], [, b]) => a - b));
  const unnamed = new Set(recordings.map(({ api }) => api).filter((api) => !highest.has(api)));
  // A limitation closes the connection after a newer version, but clients need an answer to ApiVersions.
  highest.delete('ApiVersions');
  return [...highest]
    .map(([api, version]) => `max:${api}:${version}`)
    .concat(
      [...unnamed].map((api) => `hides:${api}`),
      'no-feature-levels',
    );
}
