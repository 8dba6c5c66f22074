import { INVALID_UPDATE_VERSION, NONE } from '../../../spec/protocol/generated/error-codes.ts';
import type { ControllerRegistrationRequest } from '../../../spec/protocol/generated/message-types.ts';
import { type CaseContext, defineCase } from '../../case.ts';
import { ControllerConnection, untilQuorumLeader } from '../../testkit/cluster/controllers.ts';
import { uuidOf } from '../../testkit/peers/fake-broker.ts';

const feature = 'metadata.version';
/** The id of a fake controller. It is no voter. */
const controllerId = 71;
const upgrade = 1;

/** The error code of an update of metadata.version to the level that it has, which every node supports. */
async function errorOfUpdate({ client }: Pick<CaseContext, 'client'>): Promise<number> {
  const software = { clientSoftwareName: 'ktck', clientSoftwareVersion: '1' };
  const { finalizedFeatures } = await client.call('ApiVersions', client.version('ApiVersions', 4), software);
  const row = finalizedFeatures!.find(({ name }) => name === feature);
  const featureUpdates = [{ feature, maxVersionLevel: row?.maxVersionLevel ?? 0, upgradeType: upgrade }];
  const body = { timeoutMs: 30_000, featureUpdates, validateOnly: true };
  return (await client.call('UpdateFeatures', client.version('UpdateFeatures', 2), body)).errorCode;
}

export default defineCase({
  id: 'membership/controllers',
  why: 'A standby controller cannot take over if it does not support a feature level of the cluster.',
  checks: ['REG-036', 'REG-037', 'REG-038'],
  since: '4.0', // Release 3.9 accepts the present level without asking who supports it.
  apis: { UpdateFeatures: 1, ApiVersions: 4 },
  controllers: 3,
  destructive: true,
  minEvidence: { registrations: 3, refused: 2 },

  async run(context) {
    // Register a fake controller with different supported features. Standby controllers refuse the
    // registration. The active one accepts it, and then refuses UpdateFeatures unless the fake controller
    // supports the level.
    const { client, cluster, expect, evidence } = context;
    const { leader } = await untilQuorumLeader(context);
    const initialError = await client.eventually(
      async () => await errorOfUpdate(context),
      (errorCode) => errorCode === NONE,
    );
    expect(
      'REG-038',
      initialError,
      'error code of UpdateFeatures after the start of all controllers',
    ).isError('NONE');

    const register = async (
      node: number,
      incarnation: string,
      features: ControllerRegistrationRequest['features'],
    ) => {
      const controller = await ControllerConnection.open(context, node);
      const { errorCode } = await controller.call('ControllerRegistration', {
        controllerId,
        incarnationId: uuidOf(`controller ${incarnation}`),
        zkMigrationReady: false,
        listeners: [{ name: 'CONTROLLER', host: '127.0.0.1', port: 9093, securityProtocol: 0 }],
        features,
      });
      await controller.close();
      return errorCode;
    };
    await context.eachExample(
      cluster.controllers.filter((id) => id !== leader),
      async (standby) => {
        const errorCode = await register(standby, 'first', []);
        expect('REG-036', errorCode, 'error code of a standby controller').isError('NOT_CONTROLLER');
        evidence('refused');
      },
    );
    const everyLevel = { name: feature, minSupportedVersion: 1, maxSupportedVersion: 32_000 };
    const laterLevels = { ...everyLevel, minSupportedVersion: 31_999 };
    const registrations = [
      ['no feature', 'first', [], INVALID_UPDATE_VERSION],
      ['every level', 'second', [everyLevel], NONE],
      ['only later levels', 'third', [laterLevels], INVALID_UPDATE_VERSION],
    ] as const;
    for (const [what, incarnation, features, wanted] of registrations) {
      const errorCode = await register(leader, incarnation, features);
      expect('REG-037', errorCode, `error code of a controller that supports ${what}`)
        .isError('NONE')
        .orStop();
      const updated = await errorOfUpdate(context);
      expect(
        'REG-037',
        updated,
        `error code of UpdateFeatures with a controller that supports ${what}`,
        'error',
      ).equals(wanted);
      evidence('registrations');
    }
  },
});
