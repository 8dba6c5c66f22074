/**
 * Cases that let a library decode and encode every version of Kafka's messages, and compare with the bytes
 * that Apache Kafka wrote.
 */
import { apis } from '../../../../spec/protocol/api-keys.ts';
import type { LibraryArgs } from '../../../driver/library/operations.ts';
import { type WireRow, wireRows } from '../../../wire/fixtures.ts';
import { defineLibraryCase, type LibraryCase, type LibraryContext } from '../library-case.ts';

type Value = LibraryArgs<'message.encode'>['value'];

let all: readonly WireRow[] | undefined;

/** The examples of these messages; the files are read once. */
function messageVectors(...names: readonly string[]): WireRow[] {
  all ??= wireRows();
  return all.filter(({ message }) => names.includes(message));
}
const rowsOfApi = (api: string): WireRow[] => messageVectors(`${api}Request`, `${api}Response`);

const bodyOf = ({ hex, headerBytes = 0 }: WireRow): string =>
  Buffer.from(hex, 'hex').subarray(headerBytes).toString('base64');

async function decodeAll({ answers }: LibraryContext, rows: readonly WireRow[]): Promise<void> {
  for (const row of rows) {
    const { message, version, value } = row;
    const args = { message, version, bytes: bodyOf(row) };
    await answers('WIRE-019', 'message.decode', args, { value: value as Value });
  }
}

async function encodeAll({ answers }: LibraryContext, rows: readonly WireRow[]): Promise<void> {
  const known = rows.filter((row) => row.case !== 'unknown-tags');
  for (const row of known) {
    const { message, version, value } = row;
    await answers(
      'WIRE-019',
      'message.encode',
      { message, version, value: value as Value },
      { bytes: bodyOf(row) },
    );
  }
}

const api = apis.map(({ name }) => name).sort();
/** What consumers send each other through the coordinator, and what it stores in __consumer_offsets. */
const message = [
  ...['ConsumerProtocolAssignment', 'ConsumerProtocolSubscription'],
  ...['GroupMetadataKey', 'GroupMetadataValue', 'OffsetCommitKey', 'OffsetCommitValue'],
];

const decoded = defineLibraryCase({
  id: 'protocol/decode-messages',
  why: 'One wrong byte makes a client read all following fields from the wrong position.',
  checks: ['WIRE-019'],
  operations: ['message.decode'],
  axes: { api },
  run: async (context) => await decodeAll(context, rowsOfApi(context.axis.api!)),
});

const encoded = defineLibraryCase({
  id: 'protocol/encode-messages',
  why: 'One wrong byte makes a broker read all following fields from the wrong position.',
  checks: ['WIRE-019'],
  operations: ['message.encode'],
  axes: { api },
  run: async (context) => await encodeAll(context, rowsOfApi(context.axis.api!)),
});

const decodedInGroups = defineLibraryCase({
  id: 'groups/decode-messages',
  why: 'The consumer that leads a group reads the subscriptions of clients in all languages.',
  checks: ['WIRE-019'],
  operations: ['message.decode'],
  axes: { message },
  run: async (context) => await decodeAll(context, messageVectors(context.axis.message!)),
});

const encodedInGroups = defineLibraryCase({
  id: 'groups/encode-messages',
  why: 'Clients in all languages read the assignments of the consumer that leads their group.',
  checks: ['WIRE-019'],
  operations: ['message.encode'],
  axes: { message },
  run: async (context) => await encodeAll(context, messageVectors(context.axis.message!)),
});

export const messageCases: readonly LibraryCase[] = [decoded, encoded, decodedInGroups, encodedInGroups];
