import { defineCase } from '../../case.ts';
import { findGroup, groupApis, rejoinIfGroupDeleted } from '../../testkit/groups/classic-group.ts';
import { encodeText } from '../../testkit/groups/classic-requests.ts';
import { beyondAscii, compareIds } from './unusual-ids.ts';

export default defineCase({
  id: 'protocol/client-id-of-a-member',
  why: 'A coordinator stores the client id of a member, and often makes the member id from it.',
  checks: ['WIRE-028'],
  apis: groupApis,

  async run(context) {
    // Join a group and heartbeat, first with a plain client id and then with one outside ASCII. Both must
    // work.
    const { client, expect } = context;
    const header = { clientId: beyondAscii('ktck') };
    const reply = await client.tryRequest('Metadata', client.version('Metadata'), { topics: [] }, header);
    expect
      .undeclared('WIRE-010.1', reply, `reply to a request with the client id ${header.clientId}`)
      .isAnswer()
      .orStop();

    let groups = 0;
    await compareIds(context, 'WIRE-028', 'client id', async (clientId, checks) => {
      const group = await findGroup(context, `group${++groups}`);
      const member = await group.member({ clientId });
      await member.join();
      await rejoinIfGroupDeleted(client, member);
      checks.succeeds('JoinGroup', member.joined.errorCode);
      checks.succeeds('SyncGroup', (await member.sync({ [member.id]: encodeText('a') })).errorCode);
      checks.succeeds('Heartbeat', await member.heartbeat());
      if (client.versions('DescribeGroups'))
        checks.succeeds('DescribeGroups', (await group.describe()).errorCode);
    });
  },
});
