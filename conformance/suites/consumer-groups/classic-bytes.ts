/** Subscriptions and assignments of one topic, as consumers with the classic protocol write them. */
import { encodeText } from '../../testkit/groups/classic-requests.ts';

const int16 = (value: number): number[] => [(value >> 8) & 0xff, value & 0xff];
const int32 = (value: number): number[] => [...int16(value >> 16), ...int16(value)];
const string = (value: string): number[] => [...int16(encodeText(value).length), ...encodeText(value)];
const absent = int32(-1);

const listOf = (topic: string, partitions: readonly number[]): number[] => [
  ...int32(1),
  ...string(topic),
  ...int32(partitions.length),
  ...partitions.flatMap(int32),
];

/** Version 3: the topic, no user data, the partitions that the member has, no generation, and its rack. */
export const subscriptionWith = (topic: string, owned: readonly number[], rack: string): Uint8Array =>
  Uint8Array.from([
    ...int16(3),
    ...int32(1),
    ...string(topic),
    ...absent,
    ...listOf(topic, owned),
    ...absent,
    ...string(rack),
  ]);

/** Version 0. */
export const encodeAssignment = (
  topic: string,
  partitions: readonly number[],
  userData?: Uint8Array,
): Uint8Array =>
  Uint8Array.from([
    ...int16(0),
    ...listOf(topic, partitions),
    ...(userData === undefined ? absent : [...int32(userData.length), ...userData]),
  ]);

/**
 * Partitions in the assignment of a member with the classic protocol: version, topics with their partitions.
 */
export function decodeAssignment(bytes: Uint8Array): string[] {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const names: string[] = [];
  let at = 2 + 4;
  for (let topics = view.getInt32(2); topics > 0; topics--) {
    const length = view.getInt16(at);
    const topic = new TextDecoder().decode(bytes.subarray(at + 2, at + 2 + length));
    at += 2 + length + 4;
    for (let left = view.getInt32(at - 4); left > 0; left--, at += 4)
      names.push(`${topic}-${view.getInt32(at)}`);
  }
  return names.sort();
}
