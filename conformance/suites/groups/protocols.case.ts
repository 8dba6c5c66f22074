import { defineCase } from '../../case.ts';
import { findGroup, groupApis } from '../../testkit/groups/classic-group.ts';
import { encodeSubscription, type MemberOptions } from '../../testkit/groups/classic-requests.ts';

const metadata = encodeSubscription('ktck');
const supporting = (...names: readonly string[]): MemberOptions => ({
  protocols: names.map((name) => ({ name, metadata })),
});

export default defineCase({
  id: 'groups/protocols',
  why: 'Consumers change their assignor one at a time, while the group keeps running.',
  checks: ['GRP-008'],
  apis: groupApis,
  minEvidence: { votes: 1, refused: 4 },

  async run(context) {
    const { expect, evidence } = context;
    const group = await findGroup(context);
    // "new" has more votes than "old"; "only-one" is preferred by two, but not supported by all.
    const members = await group.stable(
      supporting('old', 'new'),
      supporting('only-one', 'new', 'old'),
      supporting('only-one', 'new', 'old'),
    );
    for (const { joined } of members) expect('GRP-008.1', joined.protocolName, 'protocol').equals('new');
    // The same votes with the names exchanged, and with the majority first.
    const exchanged = await findGroup(context, 'exchanged');
    const [voter] = await exchanged.stable(
      supporting('old', 'new'),
      supporting('old', 'new'),
      supporting('new', 'old'),
    );
    expect('GRP-008.1', voter!.joined.protocolName, 'protocol of the second group').equals('old');
    evidence('votes');

    const refused: readonly (readonly [string, MemberOptions])[] = [
      ['a protocol that nobody else has', supporting('other')],
      ['a protocol that only some have', supporting('only-one')],
      ['no protocol', supporting()],
      ['another protocol type', { ...supporting('new'), protocolType: 'connect' }],
    ];
    await context.eachExample(refused, async ([what, options]) => {
      const { errorCode } = await (await group.member(options)).join();
      expect('GRP-008', errorCode, `JoinGroup with ${what}`).isError('INCONSISTENT_GROUP_PROTOCOL');
      evidence('refused');
    });
    expect('GRP-008.2', await members[0]!.heartbeat(), 'Heartbeat of a member after them').isError('NONE');
    const first = await (await findGroup(context, 'new')).member(supporting());
    expect(
      'GRP-008',
      (await first.join()).errorCode,
      'the first JoinGroup of a group with no protocol',
    ).isError('INCONSISTENT_GROUP_PROTOCOL');
  },
});
