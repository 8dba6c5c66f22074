/**
 * Deletes the topics that a case created, and those that a broker created in spite of validate_only.
 *
 * Errors  topics that could not be deleted are returned for the report. Without DeleteTopics these are all.
 */
import {
  INVALID_TOPIC_EXCEPTION,
  NONE,
  UNKNOWN_TOPIC_OR_PARTITION,
} from '../../../spec/protocol/generated/error-codes.ts';
import type { Client, Requester } from '../client/client.ts';
import { controllerErrors } from '../client/retriable-errors.ts';
import { perform } from '../subject/perform.ts';
import { versionUpTo } from '../subject/ranges.ts';
import type { Session } from '../subject/session.ts';
import { thresholds } from '../thresholds.ts';

const timeoutMs = 30_000;
const retryBackoffMs = 250;

/** Whether the error code of DeleteTopics means that the topic does not exist now. */
const isAbsent = (errorCode: number | undefined): boolean =>
  errorCode === NONE || errorCode === UNKNOWN_TOPIC_OR_PARTITION || errorCode === INVALID_TOPIC_EXCEPTION;

/**
 * Sends one DeleteTopics request and returns the names whose deletion it does not confirm. Topics that do not
 * exist count as deleted.
 */
export async function deleteTopics(
  session: Session,
  connection: Requester,
  names: readonly string[],
): Promise<string[]> {
  const errors = await errorsOfDeletion(session, connection, names);
  return names.filter((name) => !isAbsent(errors.get(name)));
}

/**
 * Deletes a topic as a step of a case, and returns whether the subject confirms it. After a restart, a broker
 * may not reach its controller at once.
 */
export async function deleteTopic(session: Session, client: Client, name: string): Promise<boolean> {
  let deadlineMs: number | undefined;
  for (;;) {
    const errorCode = (await errorsOfDeletion(session, client, [name])).get(name);
    if (!controllerErrors.has(errorCode)) return isAbsent(errorCode);
    const { monotonicMs } = await client.now();
    deadlineMs ??= monotonicMs + session.deadlines.scaled(thresholds.failoverMs);
    if (monotonicMs >= deadlineMs) return false;
    await perform(session.subject, 'time.advance', { ms: retryBackoffMs });
  }
}

/** Sends one DeleteTopics request, and returns the error code for each name. */
async function errorsOfDeletion(
  session: Session,
  connection: Requester,
  names: readonly string[],
): Promise<Map<unknown, number>> {
  const range = session.common('DeleteTopics');
  if (!range || names.length === 0) return new Map();
  const version = versionUpTo(range, 5);
  const asked = version >= 6 ? { topics: names.map((name) => ({ name })) } : { topicNames: [...names] };
  const body = await connection.call('DeleteTopics', version, { ...asked, timeoutMs });
  return new Map(body.responses.map(({ name, errorCode }) => [name, errorCode]));
}
