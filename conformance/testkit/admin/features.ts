/** Reads and changes the finalized features of a cluster, such as `transaction.version`. */
import type { CaseContext } from '../../case.ts';
import type { Client } from '../../driver/client/client.ts';

/** The level of each feature, by name. */
export async function finalizedFeatures(client: Client): Promise<Map<string, number>> {
  const software = { clientSoftwareName: 'ktck', clientSoftwareVersion: '1' };
  const response = await client.call('ApiVersions', 3, software);
  return new Map(response.finalizedFeatures?.map(({ name, maxVersionLevel }) => [name, maxVersionLevel]));
}

/** Enables transaction version 2, because a new cluster may have a lower one. */
export async function raiseTransactionVersion(client: Client): Promise<void> {
  const update = { feature: 'transaction.version', maxVersionLevel: 2, upgradeType: 1 };
  const version = client.version('UpdateFeatures', 1);
  await client.call('UpdateFeatures', version, { timeoutMs: 30_000, featureUpdates: [update] });
}

/** Ends the case as untestable on a cluster below transaction version 2. */
export async function requireRaisedEpochs({ client, untestable }: CaseContext): Promise<void> {
  if (((await finalizedFeatures(client)).get('transaction.version') ?? 0) < 2)
    untestable('the feature transaction.version is below level 2');
}

/** Switches the feature of eligible leader replicas off, and returns the error code. */
export async function disableEligibleLeaders(client: Client): Promise<number> {
  const featureUpdates = [
    { feature: 'eligible.leader.replicas.version', maxVersionLevel: 0, upgradeType: 2 },
  ];
  const body = { timeoutMs: 30_000, featureUpdates };
  const { errorCode, results } = await client.call(
    'UpdateFeatures',
    client.version('UpdateFeatures', 2),
    body,
  );
  return errorCode || (results?.[0]?.errorCode ?? errorCode);
}
