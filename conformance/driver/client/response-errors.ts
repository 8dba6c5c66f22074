/** Reads the one error code that stands for a response, also if its API has a code for each partition. */
import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import type { Api } from '../../wire/messages.ts';
import type { Tree } from '../../wire/tree.ts';
import { unexpected } from '../endings.ts';
import { asList } from './destinations.ts';

const partitionErrorPaths: Partial<Record<Api, readonly [topics: string, partitions: string, code: string]>> =
  {
    Produce: ['responses', 'partitionResponses', 'errorCode'],
    AddPartitionsToTxn: ['resultsByTopicV3AndBelow', 'resultsByPartition', 'partitionErrorCode'],
    OffsetCommit: ['topics', 'partitions', 'errorCode'],
    OffsetFetch: ['topics', 'partitions', 'errorCode'],
    TxnOffsetCommit: ['topics', 'partitions', 'errorCode'],
  };

/** The first error in the response, or NONE. A response without any error code ends the case. */
export function errorCodeOf(api: Api, response: Tree): number {
  const [topics = '', partitions = '', code = ''] = partitionErrorPaths[api] ?? [];
  const ofPartitions = asList(response[topics]).flatMap((topic) => asList(topic[partitions]));
  const codes = [response.errorCode, ...ofPartitions.map((row) => row[code])].filter(
    (each) => typeof each === 'number',
  );
  if (codes.length === 0) unexpected('missing-entry', `the response to ${api} has no partition`);
  return codes.find((each) => each !== NONE) ?? NONE;
}
