/**
 * Deletes the topics of tests from a cluster that outlives them, so that a run leaves nothing behind on a
 * user's broker. The report names the topics that remain.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { KafkaClient } from '../../driver/client/kafka-client.ts';
import type { Session } from '../../driver/subject/session.ts';
import { deleteTopics } from '../../driver/topics/delete-topics.ts';
import { describeTopics } from '../../driver/topics/leaders.ts';
import { Reader, withoutResult } from '../../judging/acknowledged/reader.ts';

/** The limit for the last deletion of a run, whose time may be up already. */
const lastDeletionMs = 3_000;

/**
 * Deletes the topics over new connections, and returns those that are still there. Some of the names are
 * those of groups, or of topics that were refused, so it asks Metadata. If that fails, it returns those of
 * the undeleted topics that the client has created.
 */
export async function deleteTestTopics(
  session: Session,
  client: KafkaClient,
  names: ReadonlySet<string>,
): Promise<string[]> {
  if (names.size === 0) return [];
  let left = [...names];
  try {
    client.forgetConnections();
    left = await deleteTopics(session, client, left);
    return await stillListed(session, client, left);
  } catch {
    return left.filter((name) => client.hasCreated(name));
  }
}

/**
 * Deletes topics that have stayed after their test, with a new client. Returns those that are still there.
 */
export async function deleteKeptTopics(session: Session, names: Iterable<string>): Promise<string[]> {
  const { client } = new Reader(session);
  const left = await deleteTestTopics(session, client, new Set(names));
  await client.dispose().catch(withoutResult);
  return left;
}

/**
 * Tries once more to delete the topics at the end of a run, because a test that was cut off cannot say
 * whether its deletion has taken effect. Returns those that the cluster still lists, or all if it does not
 * answer in time.
 */
export async function deleteLeftovers(session: Session, names: string[]): Promise<string[]> {
  const { client } = new Reader(session);
  const deletion = deleteTopics(session, client, names)
    .then(async (undeleted) => await stillListed(session, client, undeleted))
    .catch(() => names);
  const remaining = await Promise.race([deletion, sleep(lastDeletionMs, names, { ref: false })]);
  await client.dispose().catch(withoutResult);
  return remaining;
}

async function stillListed(session: Session, client: KafkaClient, names: string[]): Promise<string[]> {
  if (names.length === 0) return [];
  const listed = new Set((await describeTopics(session, client, null)).map(({ name }) => name));
  return names.filter((name) => listed.has(name));
}
