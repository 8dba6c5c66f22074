import { defineCase } from '../../case.ts';
import type { Tree } from '../../wire/tree.ts';

const feature = 'metadata.version';
/** The lowest level of 4.3.1. Levels above it brought new records. */
const lowest = 7;

export default defineCase({
  id: 'metadata-snapshots/no-lost-metadata',
  why: 'Records of a higher level cannot be read at a lower one.',
  checks: ['FEA-004'],
  apis: { UpdateFeatures: 1 },

  async run({ client, expect, eachExample }) {
    // Downgrade metadata.version to the lowest level, as a safe (2) and as an unsafe (3) downgrade. Both are
    // refused.
    await eachExample([2, 3], async (upgradeType) => {
      const body = {
        timeoutMs: 30_000,
        featureUpdates: [{ feature, maxVersionLevel: lowest, upgradeType }],
        validateOnly: false,
      };
      const answer: Tree = await client.call('UpdateFeatures', client.version('UpdateFeatures', 2), body);
      const [result] = (answer.results ?? []) as readonly Tree[]; // Has the error before v2.
      expect(
        'FEA-004',
        result?.errorCode ?? answer.errorCode,
        `error code for upgrade_type ${upgradeType}`,
      ).isError('INVALID_UPDATE_VERSION');
    });
  },
});
