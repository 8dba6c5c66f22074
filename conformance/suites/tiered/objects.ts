/**
 * Finds the remote objects of a topic: by their content on any subject, or by the names that Apache Kafka's
 * plug-in gives them.
 */

import type { CaseContext } from '../../case.ts';
import { OperationFailed } from '../../driver/endings.ts';
import { untilTiered } from '../../testkit/tiered/tier.ts';
import type { TieredTopic } from '../../testkit/tiered/tiered-topic.ts';

export interface StoredObject {
  readonly key: string;
  readonly bytes: Uint8Array;
  /** The position of the record's label in the object. */
  readonly position: number;
}

/** The keys of all objects. Ask before the case writes, so that `objectsWith` reads only the new ones. */
export const listObjectKeys = async ({ cluster }: CaseContext): Promise<Set<string>> =>
  new Set((await cluster.remote.list()).map(({ key }) => key));

/** A copy that is still being made may have a temporary name. */
function emptyIfGone(error: unknown): Uint8Array {
  if (error instanceof OperationFailed && error.error.code === 'ENOENT') return new Uint8Array(0);
  throw error;
}

/**
 * The objects that hold the record with this number. The case is untestable if there is none, as when the
 * subject encrypts them.
 */
export async function objectsWith(
  context: CaseContext,
  topic: TieredTopic,
  index: number,
  older: ReadonlySet<string>,
): Promise<StoredObject[]> {
  const found: StoredObject[] = [];
  for (const key of await listObjectKeys(context)) {
    if (older.has(key)) continue;
    const bytes = await context.cluster.remote.read(key).catch(emptyIfGone);
    const position = Buffer.from(bytes).indexOf(`${topic.labelOf(index)} `);
    if (position >= 0) found.push({ key, bytes, position });
  }
  if (found.length === 0)
    context.untestable(`no file in remoteTier.directory has the value of record ${index}`);
  return found;
}

export interface SegmentObject {
  readonly key: string;
  readonly baseOffset: bigint;
  /** `log`, `index`, `snapshot` and so on. */
  readonly suffix: string;
}

/** The objects `<topic>-0-<topic id>/<base offset>-<segment id>.<suffix>`, by base offset. */
export async function segmentObjects({ cluster }: CaseContext, topic: TieredTopic): Promise<SegmentObject[]> {
  return (await cluster.remote.list(`${topic.name}-0-`)).flatMap(({ key }) => {
    const [, base, suffix] = /\/(\d{20})-[\w-]{22}\.(\w+)$/.exec(key) ?? [];
    return base === undefined || suffix === undefined ? [] : [{ key, baseOffset: BigInt(base), suffix }];
  });
}

/** The same for a case that cannot do without them. */
export async function requireSegmentObjects(
  context: CaseContext,
  topic: TieredTopic,
): Promise<SegmentObject[]> {
  const objects = await segmentObjects(context, topic);
  if (objects.length === 0)
    context.untestable("the remote objects do not have the names of Apache Kafka's plug-in");
  return objects;
}

/**
 * Waits until no object of a segment below this offset is left, and returns the base offsets of the segments
 * that have one.
 */
export async function untilRemovedBelow(
  context: CaseContext,
  topic: TieredTopic,
  offset: bigint,
): Promise<bigint[]> {
  const bases = async (): Promise<bigint[]> => [
    ...new Set((await segmentObjects(context, topic)).map(({ baseOffset }) => baseOffset)),
  ];
  return await untilTiered(context, bases, (found) => found.every((base) => base >= offset));
}
