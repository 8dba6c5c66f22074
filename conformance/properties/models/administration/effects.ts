/**
 * The probes that show at once whether a topic setting is in effect, whatever DescribeConfigs says. Each
 * probe is one Produce with acks=1.
 */
import * as code from '../../../../spec/protocol/generated/error-codes.ts';
import { isRetriable } from '../../../driver/client/retriable-errors.ts';
import type { Partition, ProducedRow } from '../../../testkit/cluster/partition-requests.ts';
import { batch } from '../../../testkit/records/batches.ts';
import type { RecordSpec } from '../../../wire/batch.ts';

export interface Effect {
  readonly setting: string;
  /** What the topic does with the effect, and without it. */
  readonly what: string;
  readonly otherwise: string;
  /** A value with which it shows. */
  readonly example: string;
  readonly record?: Partial<RecordSpec>;
  /** Whether this value of the setting must have the effect. */
  isDue(value: string): boolean;
  isShown(row: ProducedRow): boolean;
}

const largeBytes = 4_000;

export const effects: readonly Effect[] = [
  {
    setting: 'max.message.bytes',
    what: `refuses a batch of ${largeBytes} bytes`,
    otherwise: `accepts a batch of ${largeBytes} bytes, which is above its limit`,
    example: '3000',
    record: { headers: [{ key: 'padding', value: 'x'.repeat(largeBytes) }] },
    isDue: (value) => Number(value) < largeBytes,
    isShown: ({ errorCode }) => errorCode !== code.NONE,
  },
  {
    setting: 'cleanup.policy',
    what: 'refuses a record without a key',
    otherwise: 'accepts a record without a key',
    example: 'compact',
    record: { key: null },
    isDue: (value) => value.includes('compact'),
    isShown: ({ errorCode }) => errorCode !== code.NONE,
  },
  {
    setting: 'message.timestamp.type',
    what: 'gives records the time of their append',
    otherwise: 'returns no log append time',
    example: 'LogAppendTime',
    isDue: (value) => value === 'LogAppendTime',
    isShown: ({ logAppendTimeMs = -1n }) => logAppendTimeMs >= 0n,
  },
];

/**
 * Writes a probe record, and says whether the response shows the effect of a setting; `undefined` while the
 * partition has no leader that serves it.
 */
export async function probe(
  partition: Partition,
  prefix: string,
  effect: Effect,
): Promise<boolean | undefined> {
  const record = { ...(await partition.recordOf(`${prefix}probe`)), ...effect.record };
  const row = await partition.atLeader(
    async (leader) => await partition.produce(leader, batch([record]), { acks: 1 }),
  );
  return row === undefined || isRetriable(row.errorCode) ? undefined : effect.isShown(row);
}
