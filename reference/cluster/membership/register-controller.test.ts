/**
 * Goal    features change only to levels that every controller of the quorum supports, as far as they can
 *         register.
 * Method  pure decisions on small images.
 */
import { expect, test } from 'vitest';
import { errorCodes } from '../../../spec/protocol/errors.ts';
import { decideUpdateFeatures } from '../controller/update-features.ts';
import { MetadataLoader } from '../metadata/loader.ts';
import { METADATA_VERSION } from '../metadata/metadata-version.ts';
import type { MetadataRecord } from '../metadata/records.ts';
import { decideControllerRegistration } from './register-controller.ts';

const levels = { min: 7, max: 30 };

function clusterAt(level: number): MetadataLoader {
  const loader = new MetadataLoader();
  apply(loader, [
    { type: 'FeatureLevelRecord', version: 0, value: { name: METADATA_VERSION, featureLevel: level } },
  ]);
  return loader;
}

function apply(loader: MetadataLoader, records: readonly MetadataRecord[]): void {
  const { nextOffset } = loader.image;
  loader.apply({ baseOffset: nextOffset, nextOffset: nextOffset + records.length, records });
}

function register(loader: MetadataLoader, controllerId: number, { min, max } = levels): number | undefined {
  const request = {
    controllerId,
    incarnationId: `${controllerId}a`.repeat(16),
    zkMigrationReady: false,
    listeners: [],
    features: [{ name: METADATA_VERSION, minSupportedVersion: min, maxSupportedVersion: max }],
  };
  const { result, records } = decideControllerRegistration(request, loader.image);
  apply(loader, records);
  return result.errorCode;
}

/** The answer of controller 4 to an update of metadata.version to the level that it has. */
function update({ image }: MetadataLoader): string | null | undefined {
  const maxVersionLevel = image.features.get(METADATA_VERSION)!;
  const featureUpdates = [
    { feature: METADATA_VERSION, maxVersionLevel, allowDowngrade: false, upgradeType: 1 },
  ];
  const request = { timeoutMs: 1_000, featureUpdates, validateOnly: true };
  const quorum = { kraftVersion: 1, checkUpgrade: () => undefined };
  const context = { nodeId: 4, supported: new Map([[METADATA_VERSION, levels]]), voters: [4, 5], quorum };
  return decideUpdateFeatures(request, 2, image, context).result.errorMessage;
}

test('a feature changes when all voters have registered and support the level', () => {
  const loader = clusterAt(30);
  expect(update(loader)).toContain('controller 5 has not registered');
  expect(register(loader, 5, { min: 7, max: 29 })).toBe(errorCodes.NONE);
  expect(update(loader)).toContain('Controller 5 only supports versions 7-29');
  register(loader, 5);
  expect(update(loader)).toBeNull();
});

test('controllers do not register, and are not asked for, below metadata.version 3.7', () => {
  const loader = clusterAt(14);
  expect(register(loader, 5)).toBe(errorCodes.UNSUPPORTED_VERSION);
  expect(loader.image.kept.size).toBe(0);
  expect(update(loader)).toBeNull();
  expect(register(clusterAt(15), 5)).toBe(errorCodes.NONE);
});
