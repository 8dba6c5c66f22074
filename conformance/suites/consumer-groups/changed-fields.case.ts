import { defineCase } from '../../case.ts';
import { asList } from '../../driver/client/destinations.ts';
import {
  type Consumer,
  consumerApis,
  consumerProtocolRelease,
  openConsumersOnTopic,
} from '../../testkit/groups/consumer-member.ts';
import { describeConsumers } from './described.ts';

export default defineCase({
  id: 'consumer-groups/changed-fields',
  why: 'A client sends a field only when it has changed.',
  checks: ['CGP-044'],
  apis: { ...consumerApis, ConsumerGroupDescribe: 0 },
  since: consumerProtocolRelease,

  async run(context) {
    // Three members change their rack or assignor; null keeps the last value. Each row has the sender, its
    // change, and then the rack of member `a` and the assignor of the group, which most members prefer.
    const { client, expect } = context;
    const [, a, b, c] = (await openConsumersOnTopic(context, 3, 1)) as [string, Consumer, Consumer, Consumer];
    for (const member of [a, b, c]) await member.beat();
    for (const [what, member, changes, rack, assignor] of [
      ['a rack', a, { rackId: 'east' }, 'east', 'uniform'],
      ['another rack', a, { rackId: 'west' }, 'west', 'uniform'],
      ['the assignor range', a, { serverAssignor: 'range' }, 'west', 'range'],
      ['null for both', a, {}, 'west', 'range'],
      ['range from a second member', b, { serverAssignor: 'range' }, 'west', 'range'],
      ['uniform from the third member', c, { serverAssignor: 'uniform' }, 'west', 'range'],
      ['uniform from the second member', b, { serverAssignor: 'uniform' }, 'west', 'uniform'],
    ] as const) {
      expect(
        'CGP-044',
        (await member.beat(changes)).errorCode,
        `error code of a heartbeat with ${what}`,
      ).isError('NONE');
      const { members, assignorName } = await describeConsumers(client, a.groupId);
      const shown = asList(members).find(({ memberId }) => memberId === a.id);
      expect(
        'CGP-044',
        [shown?.rackId, assignorName],
        `rack of the first member and assignor after ${what}`,
      ).equals([rack, assignor]);
    }
  },
});
