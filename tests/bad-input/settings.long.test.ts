/**
 * Goal    no value that the broker accepts for a setting ends it later, and a value that it refuses gets
 *         Kafka's error.
 * Method  a child process gives brokers in the simulator every setting at its boundary values, in an order
 *         that the seed decides; silence means that a broker hangs.
 *         `node tests/bad-input/settings.ts --seed 7` repeats it. A broker that ends because of one value
 *         shows that the campaign finds the value.
 */
import { expect, test } from 'vitest';
import { newestRelease } from '../../spec/protocol/releases.ts';
import { watched } from '../support/campaign-process.ts';
import { settingsCampaign } from './settings.ts';

const SEED = process.env.KTCK_SEED ?? '1';

test.each([newestRelease, '3.9.2'])(
  `every setting of %s at its boundary values, seed ${SEED}`,
  { timeout: 180_000 },
  async (release) => {
    const { values, written } = await watched('bad-input/settings.ts', [
      '--seed',
      SEED,
      '--release',
      release,
    ]);
    expect(values).toBeGreaterThan(2_000);
    // Most brokers still take records, or the settings were not put to use.
    expect(written).toBeGreaterThan(values! / 3);
  },
);

test('a value that ends the broker is named, with the command that repeats it', async () => {
  const look = (config) => {
    if (config.number('log.segment.delete.delay.ms') === 1) throw new RangeError('no such delay');
  };
  const found = settingsCampaign({ seed: 3, release: newestRelease, look }, () => {});
  await expect(found).rejects.toThrow('no such delay');
  await expect(found).rejects.toThrow(
    'With:\n  broker log.segment.delete.delay.ms=1\nRepeat: node tests/bad-input/settings.ts --seed 3 --release 4.3.1',
  );
});
