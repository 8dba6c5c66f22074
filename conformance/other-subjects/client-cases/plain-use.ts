/**
 * Cases that use a client without any fault, to show that it works at all. Most MUSTs are met by reporting an
 * error, and some by silence, so a client that always fails would otherwise pass them.
 *
 * Errors  the case ends as inconclusive, with what the client has done instead.
 */
import { CaseEnded } from '../../driver/endings.ts';
import type { ClientCase, ClientContext } from './client-case.ts';
import { Consumer } from './consumer.ts';
import { Producer } from './producer.ts';
import { Topic } from './topic.ts';

/** Lets a consumer read three records, without a fault. */
async function consume(context: ClientContext, topic: Topic): Promise<void> {
  const consumer = await Consumer.reading(context, topic);
  await topic.write(3);
  await consumer.catchUp();
}

/** Lets a producer store records, without a fault. */
async function produce(context: ClientContext, topic: Topic): Promise<void> {
  await (await Producer.writing(context, topic)).store();
}

/** Lets a producer commit one transaction, without a fault. */
async function commit(context: ClientContext, topic: Topic): Promise<void> {
  const producer = await Producer.open(context, topic, { transactionalId: context.topicName('transaction') });
  await producer.performs('begin');
  await producer.store();
  await producer.performs('commit');
}

/** Defines a case without a fault, which shows whether the client works at all. */
const useOf = (name: string, operations: ClientCase['operations'], use: typeof consume): ClientCase => ({
  id: `clients/plain-${name}`,
  why: 'Nothing goes wrong.',
  checks: [],
  operations,
  async run(context) {
    await use(context, await Topic.create(context));
    const [error] = context.subject.allErrors;
    if (error !== undefined)
      throw new CaseEnded({ kind: 'inconclusive', cause: 'not-reached', reason: `it reported "${error}"` });
  },
});

const uses = [
  useOf('consumer', ['consumer.open'], consume),
  useOf('producer', ['producer.send'], produce),
  useOf('transaction', ['producer.transaction'], commit),
];

/** The plain uses of the operations of this case. */
export const plainUsesFor = ({ operations }: ClientCase): ClientCase[] =>
  uses.filter((use) => use.operations.every((operation) => operations.includes(operation)));
