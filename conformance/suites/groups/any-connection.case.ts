import { errorText } from '../../../spec/protocol/errors.ts';
import { defineCase } from '../../case.ts';
import { coordinatorErrors } from '../../driver/client/retriable-errors.ts';
import { thresholds } from '../../driver/thresholds.ts';
import { mustSucceed } from '../../testkit/cluster/retries.ts';
import { findGroup, groupApis, rejoinIfGroupDeleted } from '../../testkit/groups/classic-group.ts';
import type { Member } from '../../testkit/groups/classic-member.ts';

/** With this many connections, a proxy that picks one of three nodes at random uses more than one node. */
const connections = 8;

/**
 * Sends the Heartbeat of one member on several connections, in three states of its group. All must get the
 * same error code. The case does not judge that code, so that other bugs of the coordinator do not hide a
 * split group.
 */
export default defineCase({
  id: 'groups/any-connection',
  why: 'Behind one address, a proxy may pass each connection or request to another node.',
  checks: ['GUA-027'],
  apis: groupApis,

  async run(context) {
    const { client, expect } = context;
    const group = await findGroup(context);
    const first = await group.member();
    await first.join(); // The last response is checked below.
    await rejoinIfGroupDeleted(client, first);
    mustSucceed('JoinGroup', first.joined.errorCode);

    const copies: Member[] = [first];
    while (copies.length < connections)
      copies.push(Object.assign(await group.member(), { id: first.id, generation: first.generation }));

    const distinctCodes = async (): Promise<number[]> => {
      const codes = new Set<number>();
      for (const copy of copies) codes.add(await copy.heartbeat());
      for (const code of codes) if (coordinatorErrors.has(code)) mustSucceed('Heartbeat', code);
      return [...codes].sort();
    };
    const expectAgreement = async (when: string, former?: number): Promise<number> => {
      const isSettled = (codes: number[]): boolean => codes.length === 1 && codes[0] !== former;
      const codes = await client.within(thresholds.settleMs, distinctCodes, isSettled);
      expect(
        'GUA-027.2',
        codes.map(errorText),
        `results of one member's Heartbeat on several connections ${when}`,
        'cluster-state',
      )
        .holds(() => codes.length === 1, 'one result; otherwise the members do not share one group')
        .orStop();
      return codes[0]!;
    };

    await expectAgreement('after its JoinGroup');

    // The response stays undecoded, because other cases check it.
    await first.sendSync();
    await first.connection.receiveFrame();
    const whileStable = await expectAgreement('after its SyncGroup');

    await (await group.member()).sendJoin();
    await expectAgreement('while another member joins', whileStable);
  },
});
