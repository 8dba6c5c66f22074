import { defineCase } from '../../case.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';
import {
  consumerApis,
  consumerProtocolRelease,
  heartbeatUntilStable,
  namesOfPartitions,
  newMemberId,
  openConsumersOnTopic,
  untilAssigned,
} from '../../testkit/groups/consumer-member.ts';

export default defineCase({
  id: 'consumer-groups/epochs',
  why: 'A consumer that is no longer a member must learn it before it commits offsets.',
  checks: ['CGP-004'],
  apis: consumerApis,
  since: consumerProtocolRelease,

  async run(context) {
    const { expect } = context;
    const [topic, a] = await openConsumersOnTopic(context, 1, 2);
    await independently(context, async () => {
      expect(
        'CGP-004',
        (await a!.beat({ memberEpoch: 1 })).errorCode,
        'heartbeat to an unknown group',
      ).isError('GROUP_ID_NOT_FOUND');
    });
    await untilAssigned(context, [a!], 2);

    const beatWithLaterEpoch = async (): Promise<void> => {
      const { epoch } = a!;
      const later = await a!.beat({ memberEpoch: epoch + 1 });
      expect('CGP-004', later.errorCode, `heartbeat with epoch ${epoch + 1} instead of ${epoch}`).isError(
        'FENCED_MEMBER_EPOCH',
      );
    };
    const joinAgain = async (): Promise<void> => {
      expect('CGP-004.1', (await a!.beat()).errorCode, 'heartbeat with the epoch of the member').isError(
        'NONE',
      );
      a!.begin();
      expect('CGP-004.2', (await a!.beat()).errorCode, 'second join').isError('NONE');
      await heartbeatUntilStable(context, [a!], 2);
      expect('CGP-004.2', a!.has(), 'partitions after the second join').equals(namesOfPartitions(topic, 2));
    };
    const beatAsUnknownMember = async (): Promise<void> => {
      const nobody = await a!.beat({ memberId: newMemberId(context, 1) });
      expect('CGP-004', nobody.errorCode, 'heartbeat of an unknown member').isError('UNKNOWN_MEMBER_ID');
    };
    // The unknown member comes last, because it takes a partition if the broker admits it.
    await independently(context, beatWithLaterEpoch, joinAgain, beatAsUnknownMember);
  },
});
