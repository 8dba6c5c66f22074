/**
 * Commits rising offsets during a soak.
 *
 * Shape   a commit without a response may take effect after a later one. So a group gets no commit after its
 *         first failure, and the committer goes on with a new group. Each group must then keep its last
 *         acknowledged offset, or have the one after it.
 */
import { commitRequest, offsetFetchRequest, offsetsOf } from '../testkit/groups/commits.ts';
import type { Target } from './partition-reader.ts';

const pauseMs = 20;

export async function commitUntil(target: Target, isOver: () => boolean): Promise<void> {
  const { client, topic, partition } = target;
  for (let count = 0; !isOver(); count++) {
    const group = `${topic}-committer-${partition}-${count}`;
    while (!isOver() && !(await returnsOffset(target, group))) await client.pause();
    for (let offset = 1; !isOver() && (await commit(target, group, offset)); offset++) {
      // Only a group that has returned an offset can be said to have lost one.
      if (offset === 1) await returnsOffset(target, group);
      await client.pause(pauseMs);
    }
    await client.pause();
  }
}

async function commit(target: Target, group: string, offset: number): Promise<boolean> {
  const { client, history, topic, partition } = target;
  const request = commitRequest(client, group, offsetsOf(topic, partition, BigInt(offset)));
  const { errorCode } = await client.askCoordinator('group', group, request);
  const result = errorCode === 0 ? 'ok' : 'unknown';
  const process = `committer-${partition}`;
  history.record({ op: 'commit', process, group, topic, partition, offset, result });
  if (result === 'ok') history.commits++;
  return result === 'ok';
}

async function returnsOffset({ client, topic, partition }: Target, groupId: string): Promise<boolean> {
  const request = offsetFetchRequest(client, groupId, topic, [partition]);
  const { response, errorCode } = await client.askCoordinator('group', groupId, request);
  return errorCode === 0 && response?.topics?.[0]?.partitions[0] !== undefined;
}
