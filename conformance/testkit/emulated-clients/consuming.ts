/**
 * The applications that read records with an emulated client library: alone, and as two members of a group.
 * They throw `Broken` where the real library would fail.
 */
import { Consumer } from './consumer.ts';
import { Broken, type Emulator } from './emulator.ts';
import { joinGroup, Member } from './member.ts';
import { preparedValues as values } from './preparation.ts';
import { storeLetters } from './records.ts';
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

async function readAll(emulator: Emulator, topic: Topic): Promise<Consumer> {
  const consumer = new Consumer(emulator, topic);
  await consumer.seekToBeginning();
  await readUpTo(consumer, values);
  return consumer;
}

export async function consume(emulator: Emulator, name: string): Promise<void> {
  const topic = await findTopic(emulator, 'consume', name);
  if (emulator.facts.readsOnlyInGroups) await joinGroup(emulator, topic);
  const consumer = await readAll(emulator, topic);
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
  await storeLetters(emulator.client, name, 'd');
  await readUpTo(consumer, `${values}d`);
  consumer.requireKeysAndHeaders();
}

export async function consumeInGroup(emulator: Emulator, name: string): Promise<void> {
  const topic = await findTopic(emulator, 'consume', name);
  const member = await joinGroup(emulator, topic);
  const consumer = await readAll(emulator, topic);
  const { position } = consumer;
  await member.heartbeat();
  await member.commit(consumer);
  const committed = await member.committed();
  if (committed !== position)
    throw new Broken(`OffsetFetch answers ${committed} after a commit of ${position}`, 'GOF-004.1', {
      field: 'committedOffset',
      consequence: 'offset',
    });
  emulator.hasPassedBasicUse = true;

  await addSecondMember(emulator, topic, member, 'leader');
  const ofOtherGroup = new Member(emulator, topic, `${name}-2`);
  await ofOtherGroup.join();
  await addSecondMember(emulator, topic, ofOtherGroup, 'follower');
}

/**
 * Lets a second member join the group, and then both leave. `first` sends its SyncGroup before the other;
 * between real members a race decides that.
 */
async function addSecondMember(
  emulator: Emulator,
  topic: Topic,
  member: Member,
  first: 'leader' | 'follower',
): Promise<void> {
  const second = new Member(emulator, topic, member.identity.groupId);
  await member.rebalanceWith(second, first);
  await member.leave();
  await second.leave();
}
