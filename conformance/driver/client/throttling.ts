/**
 * A broker with quotas may answer with an empty Fetch, or refuse some topics of a request (KIP-219, KIP-599).
 * That is no bug, so the client sends that part again after the throttle time. This file finds the part.
 *
 * Shape   pure functions.
 */
import type { Tree, Value } from '../../wire/tree.ts';
import { asList } from './destinations.ts';

const quotaExceeded = 89;
const resultFields: Readonly<Record<string, string>> = {
  CreateTopics: 'topics',
  CreatePartitions: 'results',
  DeleteTopics: 'responses',
};

export interface Repetition {
  readonly request: Tree;
  /** The first response, with the results of the second in place of those that were refused. */
  join(second: Tree): Tree;
}

/**
 * Whether an entry of a request and a row of its response have the same topic name or, in DeleteTopics, id.
 */
const isSameTopic = (asked: Value, row: Tree): boolean =>
  typeof asked === 'string'
    ? asked === row.name
    : typeof (asked as Tree).name === 'string'
      ? (asked as Tree).name === row.name
      : (asked as Tree).topicId === row.topicId;

/**
 * Returns the part of a request that a quota has held back, and how to join both responses; `undefined` if
 * nothing has to be repeated.
 */
export function repetitionOf(api: string, request: Tree, response: Tree): Repetition | undefined {
  if (api === 'Fetch') {
    // A throttled Fetch has no topics. One in a session cannot be repeated: it has used its epoch.
    const isEmpty = Number(response.throttleTimeMs) > 0 && asList(response.responses).length === 0;
    return isEmpty && Number(request.sessionEpoch ?? -1) <= 0
      ? { request, join: (second) => second }
      : undefined;
  }

  const field = resultFields[api];
  if (field === undefined) return undefined;
  const refused = asList(response[field]).filter(({ errorCode }) => errorCode === quotaExceeded);
  if (refused.length === 0) return undefined;

  const list = request.topicNames ? 'topicNames' : 'topics';
  const again = asList(request[list]).filter((asked) => refused.some((row) => isSameTopic(asked, row)));
  return {
    request: { ...request, [list]: again },
    join: (second) => ({
      ...second,
      [field]: [...asList(response[field]).filter((row) => !refused.includes(row)), ...asList(second[field])],
    }),
  };
}
