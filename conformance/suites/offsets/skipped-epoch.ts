import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import type { Expect } from '../../driver/checks/expect.ts';

interface EpochEnd {
  readonly epoch: unknown;
  readonly endOffset: unknown;
}

/**
 * Checks the OffsetForLeaderEpoch result for an epoch without records. `earlier` is the last epoch before it
 * that has records, and gives the end offset. OLE-002 allows either epoch in the result, and the stricter
 * OLE-008 only the earlier one.
 */
export function expectEndOfSkippedEpoch(
  expect: Expect<'OLE-002' | 'OLE-008'>,
  found: EpochEnd,
  asked: number,
  earlier: EpochEnd,
  what: string,
): void {
  const epoch = found.epoch === asked ? asked : earlier.epoch;
  if (expect('OLE-002', found, what).equals({ errorCode: NONE, epoch, endOffset: earlier.endOffset }).passed)
    expect('OLE-008.1', found.epoch, `epoch in ${what}`).equals(earlier.epoch);
}
