/**
 * Keeps requests within the limits that a subject states: one that would exceed them is not sent, and its case is untestable.
 *
 * Shape   topics count from the CreateTopics that names them to the DeleteTopics that does, so cases delete theirs.
 */
import type { Subject } from '../../conformance/driver/operations.ts';
import { decodeRequest } from '../../conformance/wire/request.ts';
import type { Tree } from '../../conformance/wire/tree.ts';
import { WireError } from '../../conformance/wire/wire-error.ts';

export interface Limits {
  /** The most bytes of records for one partition in one Produce request. */
  readonly maxRecordBytes?: number;
  readonly maxTopics?: number;
}

const lengthBytes = 4;

export function withLimits(
  subject: Subject,
  { maxRecordBytes = Infinity, maxTopics = Infinity }: Limits,
): Subject {
  let topics = new Set<unknown>();
  const excessOf = ({ api, body }: Request): string | undefined => {
    if (api === 'Produce' && largestRecordBytes(body) > maxRecordBytes)
      return `the case writes more than ${maxRecordBytes} bytes at once (limits.maxRecordBytes)`;
    if (api === 'DeleteTopics') for (const name of namesIn(body)) topics.delete(name);
    if (api !== 'CreateTopics') return undefined;
    const after = new Set([...topics, ...namesIn(body)]);
    if (after.size > maxTopics)
      return `the running cases would have more than ${maxTopics} topics (limits.maxTopics); --jobs 1 needs fewest`;
    topics = after;
    return undefined;
  };
  const call: Subject['call'] = async (operation, args) => {
    if (operation === 'cluster.start') topics.clear();
    const request = operation === 'wire.send' ? requestIn((args as { bytes: string }).bytes) : undefined;
    const reason = request && excessOf(request);
    return reason ? { unsupported: { feature: 'limits', reason } } : await subject.call(operation, args);
  };
  return { ...subject, call, ...(maxTopics < Infinity && { keepsTopics: true }) };
}

type Request = ReturnType<typeof decodeRequest>;

/** Cases also send bytes that are no request. */
function requestIn(frame: string): Request | undefined {
  try {
    return decodeRequest(new Uint8Array(Buffer.from(frame, 'base64').subarray(lengthBytes)));
  } catch (error) {
    if (error instanceof WireError) return undefined;
    throw error;
  }
}

const listOf = (value: unknown): readonly Tree[] => (Array.isArray(value) ? value : []);

const namesIn = (body: Tree): unknown[] => [
  ...listOf(body.topics).map(({ name }) => name),
  ...listOf(body.topicNames),
];

function largestRecordBytes(produce: Tree): number {
  const partitions = listOf(produce.topicData).flatMap((topic) => listOf(topic.partitionData));
  const sizes = partitions.map(({ records }) => (records instanceof Uint8Array ? records.byteLength : 0));
  return sizes.reduce((largest, size) => Math.max(largest, size), 0);
}
