/** A partition that has lost its only replica, as Metadata shows it. */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { Tree } from '../../wire/tree.ts';
import type { ClientContext } from '../client-case.ts';
import { rowsOf, withPartitions } from '../proxy/answers.ts';
import type { Fault } from '../proxy/fault.ts';

export function withoutLeader({ proxy }: ClientContext, partition: number): Fault {
  const lost = (row: Tree): Tree => ({ ...row, errorCode: errorCodes.LEADER_NOT_AVAILABLE, leaderId: -1 });
  return proxy.on('Metadata', async ({ forward }) => {
    const answer = await forward();
    if (rowsOf(answer.topics).length === 0) return undefined;
    return withPartitions(answer, (row) => (row.partitionIndex === partition ? lost(row) : row));
  });
}
