/**
 * Prepares the data of a finished test for the restart of its cluster. A broker with other bugs may not serve
 * all that it has acknowledged, and that must not look like a loss in the restart. So the cluster must keep
 * only the data that it has served just before.
 */
import type { CaseData } from './case-data.ts';
import { readWithoutFault } from './check-data.ts';
import type { FinalRead } from './final-read.ts';
import { withoutResult } from './reader.ts';

/** Reads the data, writes `value` to each partition, and reads again. It stops if the data is unavailable. */
export async function readBeforeRestart(data: CaseData, value: string): Promise<void> {
  await data.withReader(async () => {
    // Read first, because a write could hide a loss, and a restart could repair what cannot be read now.
    await readWithoutFault(data);
    data.isFinal = !data.isAvailable;
    if (data.isFinal) return;

    await data.withRead(async (read) => await read.writeEverywhere(value));
    await data.withRead(async (read) => await requireServed(data, read));
  });
}

/** Reads what the cluster serves, and from then on requires that and nothing else. */
async function requireServed(data: CaseData, read: FinalRead): Promise<void> {
  await read.untilServed().catch(withoutResult);
  const { topics, partitions, groups } = read.open;
  const hasViolation = data.acknowledged.violations.length > 0;

  for (const scope of data.acknowledged.partitions) {
    scope.isUnreadable ||= hasViolation || partitions.has(scope);
    scope.log.requireServed(read.beganMs, read.wallMs);
  }

  const unknown = [...topics].filter(({ wasDescribed }) => !wasDescribed);
  for (const topic of unknown) topic.acknowledged = undefined;
  for (const offset of [...groups].flatMap(({ offsets }) => offsets)) offset.forget();
  data.unserved = unknown.length + groups.size;
  if (!read.isDone) data.leftOut.push('the data that the broker did not return even before the restart');
}
