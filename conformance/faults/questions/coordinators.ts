/**
 * Checks coordinators and controllers after a fault: whether a group still has its member and its offsets,
 * and whether producer ids are still new. Each function prepares its check before the fault, and returns
 * hooks: `anyTime` is called also during the fault, and `settled` when the partitions have leaders.
 */
import type { RequirementId } from '../../../spec/requirements/index.ts';
import { promised } from '../../driver/waits.ts';
import type { Coordinator } from '../../testkit/cluster/coordinator.ts';
import { Partition } from '../../testkit/cluster/partition-requests.ts';
import { producerIdRequest, tryProducerId } from '../../testkit/producers/producer-ids.ts';
import type { Moments, Situation } from '../situation.ts';
import { committedOffset } from '../workload/group.ts';
import { undisturbed } from '../workload/rules.ts';
import { noResponse } from '../workload/writers.ts';

/**
 * Checks that the group keeps its member and its committed offsets, also those of transactions. After a wrong
 * committed offset it removes the group from the workload.
 */
export function groups(situation: Situation): Moments {
  const { workload, brokers, context } = situation;
  const expectOffset = async (
    requirement: RequirementId,
    what: string,
    [coordinator, partition]: readonly [Coordinator, Partition],
    allowed: readonly bigint[],
  ): Promise<boolean> => {
    const isAllowed = (offset: bigint | undefined): boolean => allowed.some((each) => each === offset);
    const read = async (): Promise<bigint | undefined> => await committedOffset(coordinator, partition);
    const isPatient = workload.rules !== undisturbed && !workload.violated.has(requirement);
    const found = await (isPatient
      ? context.eventually(read, isAllowed)
      : brokers.lastWithin(brokers.failoverMs, read, isAllowed));
    const meaning = found === undefined ? ({ consequence: 'stall' } as const) : {};
    context.check(requirement, what, found ?? noResponse, isAllowed(found) ? found : allowed[0], meaning);
    return isAllowed(found);
  };

  // It stays false after one wrong offset, because each further check would wait just as long.
  let keepsTransactionalOffsets = true;
  return {
    async settled() {
      const { group, logs, transactional } = workload;
      if (group === undefined || !situation.hasCoordinators) return;
      const { rules } = logs[0]!;
      const first = new Partition(brokers, logs[0]!.partition.topic);
      if (group.offsets.size > 0) await group.heartbeat(rules);
      for (const [partition, { last, repeated }] of group.offsets) {
        const place = [group.coordinator, partition] as const;
        if (await expectOffset(rules.keepsOffset, 'the committed offset', place, [last, ...repeated]))
          continue;
        workload.group = undefined;
        return;
      }

      for (const writer of workload.endings.has('transactions') ? [] : transactional)
        if (keepsTransactionalOffsets)
          keepsTransactionalOffsets = await expectOffset(
            rules.keepsTransactionalOffset,
            'the offset of the committed transactions',
            [writer.group, first],
            writer.offsets,
          );
    },
  };
}

/**
 * Checks that each broker issues new producer ids, also after it was asked for one while the controller was
 * away.
 */
export function producerIds(situation: Situation): Moments {
  const { workload, brokers, context } = situation;
  if (workload.idempotent.length === 0 || workload.violated.has('TOP-024')) return {};
  const issued = new Set(workload.idempotent.map(({ producerId }) => producerId));
  return {
    async anyTime() {
      for (const node of situation.lacksController ? brokers.running : []) {
        const connection = await brokers.connect(node);
        await connection?.tryRequest(...producerIdRequest(brokers.client), { timeoutMs: 200 });
        await connection?.close();
      }
    },
    async settled() {
      for (const node of brokers.isWhole ? brokers.running : []) {
        const awaited = promised('TOP-024', `a producer id from broker ${node}`);
        const { producerId } = await brokers.waitFor(awaited, async () => await tryProducerId(brokers, node));
        context.advise(
          'GUA-011',
          `whether the producer id from broker ${node} is new`,
          !issued.has(producerId),
          true,
        );
        issued.add(producerId);
      }
    },
  };
}
