/**
 * Baselines and reports recognize a check, and a skipped part of a case, by its words. Whoever rewords one
 * adds a row here, so that a known failure does not become a new one.
 */

/** Today's phrase, which no other label may contain, and the phrase under which it is stored. */
const rewordings: readonly (readonly [today: string | RegExp, former: string])[] = [
  [/(?:a malformed record|an invalid new topic|a wrong record count or last offset delta) \((.*)\)/, '$1'],
  [/^whether the response to (.*) has the header of this version$/, '$1'],
  [/the subject (?:does not support|lacks the capabilit(?:y|ies))/, 'the subject offers no'],
  [/^requested authorized operations of the (\w+)$/, '$1, asked'],
  ['error code for the resource of type', 'resource'],
  ['offset and metadata that OffsetFetch returns after the commit', 'OffsetFetch after it'],
  ['error code of OffsetCommit v8 for an unknown group', 'the same in version 8'],
  ['error codes of a commit of only unknown partitions', 'codes with unknown partitions alone'],
  ['error codes of a commit that includes unknown partitions', 'codes with unknown partitions'],
  ['error codes of a commit that includes too long metadata', 'codes with long metadata'],
  ['error code of a single offset with too long metadata', 'code with long metadata alone'],
  ['bytes of records for the wrong leader epoch', 'bytes with epoch'],
  ['milliseconds until the response to a Fetch with min_bytes', 'milliseconds with min_bytes'],
  ['assignments of both followers after', 'assignments of both after'],
  ['until the other members had joined', 'until they had joined'],
  ['while three transactions are open', 'with three open'],
  ['with read_committed isolation, ', 'at level 1, '],
  ['with read_uncommitted isolation, ', 'at level 0, '],
  ['error code for the endpoint type of controllers', 'error code for controllers'],
  ['timestamp in the response for the latest offset', 'timestamp of −1'],
  ['timestamp in the response for the earliest offset', 'timestamp of −2'],
  ['latest offset of a log ', 'latest '],
  ['a record set without any bytes', 'no bytes'],
  ['a batch that exceeds the limit by one byte', 'a batch of one byte more'],
  ['for a batch one byte above the limit', 'for one byte more'],
  ['whether the stored batch has a valid checksum', 'stored checksum'],
  ['a commit after the refused AddPartitionsToTxn', 'a commit after it'],
  ['while the transactions of both producers are open', 'while both are open'],
  ['offsets after the first producer has committed', 'offsets after the commit of the first'],
  ['TxnOffsetCommit v3 without AddOffsetsToTxn', 'the same in version 3'],
  ['TxnOffsetCommit with the previous producer epoch', 'TxnOffsetCommit with the epoch before'],
  ['the ListOffsets response for the time', 'the answer for time'],
  ['the error code of a Fetch beyond the log end', 'the error code beyond the end'],
  [', because it was always refused in this sequence', ', which never succeeded'],
  ['these checks, because there was no response to compare', 'the questions without an answer to compare'],
  [/, because (?:the case was shortened|this is a quick run)/, ', in its short form'],
  ['the checks on the new leaders', 'the questions to new leaders'],
  ['problems in the snapshot files', 'inspector findings in the snapshots'],
  ['problems that ktck check finds', 'findings of the inspector'],
  ['the stricter variant of the case:', 'its stricter form:'],
];

export const formerWording = (text: string): string =>
  rewordings.reduce((result, [today, former]) => result.replace(today, former), text);

/** The parts that a case has skipped now, and had not skipped before. */
export const newlySkipped = (now: readonly string[], before: readonly string[] = []): string[] =>
  now.filter((part) => !before.map(formerWording).includes(formerWording(part)));
