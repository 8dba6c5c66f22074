import { errorText } from '../../../spec/protocol/errors.ts';
import { defineCase } from '../../case.ts';
import {
  consumerApis,
  consumerProtocolRelease,
  openConsumersOnTopic,
} from '../../testkit/groups/consumer-member.ts';

const [upgrade, safeDowngrade] = [1, 2];

export default defineCase({
  id: 'consumer-groups/group-version',
  why: 'During an upgrade some brokers cannot coordinate such a group yet.',
  checks: ['CGP-018'],
  apis: { ...consumerApis, UpdateFeatures: 1 },
  since: consumerProtocolRelease,
  destructive: true,

  async run(context) {
    const { client, expect, untestable } = context;
    const [, a] = await openConsumersOnTopic(context, 1, 1);
    const setLevel = async (maxVersionLevel: number, upgradeType: number): Promise<void> => {
      const featureUpdates = [{ feature: 'group.version', maxVersionLevel, upgradeType }];
      const version = client.version('UpdateFeatures', 2);
      const answer = await client.call('UpdateFeatures', version, { timeoutMs: 30_000, featureUpdates });
      if (answer.errorCode !== 0) untestable(`UpdateFeatures returned ${errorText(answer.errorCode)}`);
    };
    const join = async (isWanted: (code: unknown) => boolean): Promise<unknown> =>
      await client
        .eventually(
          async () => await a!.beat({ memberEpoch: 0, topicPartitions: [] }),
          (answer) => isWanted(answer.errorCode),
        )
        .then(({ errorCode }) => errorCode);

    await setLevel(0, safeDowngrade);
    const without = await join((code) => code !== 0);
    expect('CGP-018', without, 'join while group.version is 0').isError('UNSUPPORTED_VERSION');
    await setLevel(1, upgrade);
    expect('CGP-018', await join((code) => code === 0), 'join while group.version is 1').equals(0);
  },
});
