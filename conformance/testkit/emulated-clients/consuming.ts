/**
 * The applications that read records: alone, and as two members of a group.
 *
 * Errors  `Broken`; see player.ts.
 */
import { Consumer } from './consumer.ts';
import { joinGroup, Member } from './member.ts';
import { Broken, type Player } from './player.ts';
import { preparedValues as values } from './preparation.ts';
import { store } from './records.ts';
import { findTopic, type Topic } from './topics.ts';

/** Reads until the consumer has these values, and asks once more at the end of the log. */
async function readUpTo(consumer: Consumer, wanted: string): Promise<void> {
  const facts = { consequence: 'records' } as const;
  await consumer.read(
    wanted.length,
    new Broken('Fetch does not return all acknowledged records', 'PRD-009', facts),
  );
  await consumer.fetch();
  if (consumer.values !== wanted)
    throw new Broken(
      `Fetch returns the records ${[...consumer.values]} instead of ${[...wanted]}`,
      'FET-015',
      facts,
    );
  consumer.requireEnd();
}

async function readAll(player: Player, topic: Topic): Promise<Consumer> {
  const consumer = new Consumer(player, topic);
  await consumer.seekToBeginning();
  await readUpTo(consumer, values);
  return consumer;
}

export async function consume(player: Player, name: string): Promise<void> {
  const topic = await findTopic(player, 'consume', name);
  if (player.facts.readsOnlyInGroups) await joinGroup(player, topic);
  const consumer = await readAll(player, topic);
  const { position } = consumer;
  const end = await consumer.listOffset(-1n);
  if (end !== position)
    throw new Broken(
      `ListOffsets answers ${end} for the end of a log that ends at ${position}`,
      'LOF-001.1',
      {
        consequence: 'offset',
      },
    );
  await store(player.client, name, 'd');
  await readUpTo(consumer, `${values}d`);
  consumer.requireKeysAndHeaders();
}

export async function consumeInGroup(player: Player, name: string): Promise<void> {
  const topic = await findTopic(player, 'consume', name);
  const member = await joinGroup(player, topic);
  const consumer = await readAll(player, topic);
  const { position } = consumer;
  await member.heartbeat();
  await member.commit(consumer);
  const committed = await member.committed();
  if (committed !== position)
    throw new Broken(`OffsetFetch answers ${committed} after a commit of ${position}`, 'GOF-004.1', {
      field: 'committedOffset',
      consequence: 'offset',
    });
  player.hasPassedBasicUse = true;

  await addSecondMember(player, topic, member, 'leader');
  const ofOtherGroup = new Member(player, topic, `${name}-2`);
  await ofOtherGroup.join();
  await addSecondMember(player, topic, ofOtherGroup, 'follower');
}

/** Both members leave afterwards. Between real ones, a race decides whose SyncGroup is first. */
async function addSecondMember(
  player: Player,
  topic: Topic,
  member: Member,
  first: 'leader' | 'follower',
): Promise<void> {
  const second = new Member(player, topic, member.identity.groupId);
  await member.rebalanceWith(second, first);
  await member.leave();
  await second.leave();
}
