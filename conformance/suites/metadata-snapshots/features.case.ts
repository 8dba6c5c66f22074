import { type CaseContext, defineCase } from '../../case.ts';
import type { Tree } from '../../wire/tree.ts';

const [upgrade, safeDowngrade, unsafeDowngrade] = [1, 2, 3];
const metadataVersion = 'metadata.version';
/** Features that a cluster without groups and transactions can switch off and on. */
const switchable = ['eligible.leader.replicas.version', 'group.version', 'share.version'];

interface Features {
  readonly supported: ReadonlyMap<string, number>;
  readonly finalized: ReadonlyMap<string, number>;
  readonly epoch: bigint;
}

async function featuresOf({ client }: Pick<CaseContext, 'client'>): Promise<Features> {
  const body = { clientSoftwareName: 'ktck', clientSoftwareVersion: '1' };
  const answer = await client.call('ApiVersions', client.version('ApiVersions', 4), body);
  const levels = (rows: unknown, field: string): Map<string, number> =>
    new Map(((rows ?? []) as readonly Tree[]).map((row) => [row.name as string, row[field] as number]));
  return {
    supported: levels(answer.supportedFeatures, 'maxVersion'),
    finalized: levels(answer.finalizedFeatures, 'maxVersionLevel'),
    epoch: answer.finalizedFeaturesEpoch!,
  };
}

/** Validates a downgrade of all enabled features in one request, which must lower none of them. */
async function expectJointValidation(
  { client, expect }: CaseContext,
  finalized: Features['finalized'],
): Promise<void> {
  const enabled = switchable.filter((name) => (finalized.get(name) ?? 0) > 0);
  const validate = async (features: readonly string[], lowerBy: number) =>
    await client.call('UpdateFeatures', client.version('UpdateFeatures', 2), {
      timeoutMs: 30_000,
      validateOnly: true,
      featureUpdates: features.map((feature) => ({
        feature,
        maxVersionLevel: finalized.get(feature)! - lowerBy,
        upgradeType: safeDowngrade,
      })),
    });

  const joint = await validate(enabled, 1);
  if (joint.errorCode !== 0) return;

  // The controller would refuse the former level as a higher one if it had lowered the feature.
  for (const feature of enabled) {
    const { errorCode } = await validate([feature], 0);
    expect('FEA-003.2', errorCode, `error code for the level of ${feature} after a joint validation`)
      .isError('NONE')
      .orStop();
  }
}

export default defineCase({
  id: 'metadata-snapshots/features',
  why: 'A level determines which records and requests all nodes use, so each of them must support it.',
  checks: ['FEA-001', 'FEA-002', 'FEA-003'],
  apis: { UpdateFeatures: 1, ApiVersions: 4 },
  nodes: 3,
  destructive: true,
  minEvidence: { refused: 4, changed: 2 },

  async run(context) {
    // Send invalid feature updates, which must change nothing. Then lower an enabled feature by one level and
    // raise it again. Each change must show in ApiVersions with a higher epoch, and validate_only must change
    // nothing.
    const { client, expect, evidence, untestable } = context;
    const update = async (feature: string, level: number, upgradeType: number, validateOnly = false) => {
      const featureUpdates = [{ feature, maxVersionLevel: level, upgradeType }];
      const body = { timeoutMs: 30_000, featureUpdates, validateOnly };
      return Number(
        (await client.call('UpdateFeatures', client.version('UpdateFeatures', 2), body)).errorCode,
      );
    };
    const expectRefused = async (
      id: 'FEA-001' | 'FEA-002',
      what: string,
      ...request: Parameters<typeof update>
    ): Promise<void> => {
      const errorCode = await update(...request);
      const outcome = expect(id, errorCode, `error code for ${what}`).isError('INVALID_UPDATE_VERSION');
      // The later steps need the levels as they were.
      if (errorCode === 0) outcome.orStop();
    };
    const until = async (feature: string, level: number): Promise<Features> =>
      await client.eventually(
        async () => await featuresOf(context),
        ({ finalized }) => (finalized.get(feature) ?? 0) === level,
      );

    const { supported, finalized } = await featuresOf(context);
    const highest = supported.get(metadataVersion)!;
    const feature =
      switchable.find((name) => (finalized.get(name) ?? 0) > 0) ?? untestable('no feature is enabled');
    const level = finalized.get(feature)!;
    const refused = [
      ['FEA-001', 'an unknown feature', 'ktck.version', 1, upgrade],
      ['FEA-001', 'a level that no node supports', metadataVersion, highest + 1, upgrade],
      ['FEA-001', 'an unknown upgrade type', feature, level - 1, 9],
      ['FEA-002', 'a lower level as an upgrade', feature, level - 1, upgrade],
    ] as const;
    await context.eachExample(refused, async ([id, what, name, wanted, type]) => {
      await expectRefused(id, what, name, wanted, type);
      evidence('refused');
    });

    const featureUpdates = [
      { feature, maxVersionLevel: level - 1, upgradeType: safeDowngrade },
      { feature: 'ktck.version', maxVersionLevel: 1, upgradeType: upgrade },
    ];
    const mixed = await client.call('UpdateFeatures', client.version('UpdateFeatures', 2), {
      timeoutMs: 30_000,
      featureUpdates,
    });
    expect('FEA-001', mixed.errorCode, 'error code for a valid and an unknown feature').isError(
      'INVALID_UPDATE_VERSION',
    );
    // The controller would refuse this as a higher level if it had lowered the feature.
    expect(
      'FEA-001',
      await update(feature, level, safeDowngrade, true),
      'error code for the former level of the valid feature',
    )
      .isError('NONE')
      .orStop();

    await expectJointValidation(context, finalized);

    const before = await featuresOf(context);
    expect(
      'FEA-003.2',
      await update(feature, level - 1, safeDowngrade, true),
      'error code of a validation',
    ).isError('NONE');
    expect('FEA-003.1', await update(feature, level - 1, safeDowngrade), 'error code of a downgrade')
      .isError('NONE')
      .orStop();
    const lower = await until(feature, level - 1);
    expect('FEA-003.1', lower.finalized.get(feature) ?? 0, 'finalized level after a downgrade').equals(
      level - 1,
    );
    expect('FEA-003.1', lower.epoch, 'epoch of the finalized features', 'other').atLeast(before.epoch + 1n);
    evidence('changed');

    await context.eachExample([safeDowngrade, unsafeDowngrade], async (type) => {
      await expectRefused('FEA-002', `a higher level with upgrade type ${type}`, feature, level, type);
    });
    evidence('refused');
    expect('FEA-003.2', await update(feature, level, upgrade, true), 'error code of a validation').isError(
      'NONE',
    );
    // The controller would accept the level that it has.
    expect(
      'FEA-003.2',
      await update(feature, level, unsafeDowngrade),
      'error code for a higher level as a downgrade after a validation',
    ).isError('INVALID_UPDATE_VERSION');
    expect('FEA-003.1', await update(feature, level, upgrade), 'error code of an upgrade').isError('NONE');
    const again = await until(feature, level);
    expect('FEA-003.1', again.finalized.get(feature), 'finalized level after an upgrade').equals(level);
    expect('FEA-003.1', again.epoch, 'epoch after an upgrade', 'other').atLeast(lower.epoch + 1n);
    evidence('changed');
  },
});
