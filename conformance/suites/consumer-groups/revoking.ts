/** Brings a group into the middle of a rebalance. */
import type { CaseContext } from '../../case.ts';
import { type Consumer, untilAssigned } from '../../testkit/groups/consumer-member.ts';

const mostBeats = 160;
const beatMs = 250;

/** Sends heartbeats that confirm nothing until the owner is told to give up partitions to the newcomer. */
export async function untilToldToRevoke(
  context: CaseContext,
  [owner, newcomer]: readonly [Consumer, Consumer],
  partitions: number,
): Promise<void> {
  await untilAssigned(context, [owner], partitions);
  const beat = async (): Promise<boolean> => {
    await newcomer.beat();
    await owner.beat({ topicPartitions: null });
    return owner.has().length < partitions;
  };
  if (await context.client.within(mostBeats * beatMs, beat, Boolean, { intervalMs: beatMs })) return;
  context.untestable('the first member is not told to give up partitions (CGP-003)');
}
