/** The kinds of requests that the subject has accepted from one case. */
import type { Api } from '../../wire/messages.ts';
import type { Tree } from '../../wire/tree.ts';
import { rowsOf } from '../client/destinations.ts';
import { batchHeaders } from './batch-headers.ts';
import type { Exchange } from './wrong-response.ts';

export type Accepted = Api | 'idempotent batch' | 'transactional batch' | 'topic setting';

const topicConfigSource = 1;

/** A broker may accept a setting without storing it, so only its description counts. Version 0 has no source. */
const describesTopicSetting = ({ results }: Tree): boolean =>
  rowsOf(results)
    .flatMap(({ configs }) => rowsOf(configs))
    .some(({ configSource, isDefault }) => configSource === topicConfigSource || isDefault === false);

/** Whether the response, or one of its entries, has no error. */
function hasSuccess(row: Tree): boolean {
  if (row.errorCode || row.partitionErrorCode) return false;
  const entries = Object.values(row)
    .flatMap(rowsOf)
    .filter((each) => typeof each === 'object' && each !== null);
  return entries.length === 0 || entries.some(hasSuccess);
}

export function noteAccepted(accepted: Set<Accepted>, { api, body, response }: Exchange): void {
  if (api === 'DescribeConfigs' && describesTopicSetting(response)) accepted.add('topic setting');
  const isKnown = accepted.has(api === 'Produce' ? 'transactional batch' : (api as Api));
  if (isKnown || !hasSuccess(response)) return;
  accepted.add(api as Api);
  for (const { records } of rowsOf(body.topicData).flatMap(({ partitionData }) => rowsOf(partitionData)))
    for (const { identity, isTransactional } of batchHeaders(records).headers) {
      if (identity !== undefined) accepted.add('idempotent batch');
      if (isTransactional) accepted.add('transactional batch');
    }
}
