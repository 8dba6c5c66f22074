/**
 * Cases for a client library (`subject`) in which the topic or the whole cluster is gone, and comes back. The
 * client must then work again.
 */
import { type ClientCase, type ClientContext, consumerCase, producerCase } from '../client-case.ts';
import { Consumer } from '../consumer.ts';
import { Producer } from '../producer.ts';
import { errorsIn } from '../proxy/answers.ts';
import { answerTo } from '../situations.ts';
import { Topic } from '../topic.ts';

const soon = { metadataMaxAgeMs: 1_000 };
const outageMs = 6_000;
const connections = ['closed', 'silent'];

/** Creates a topic and moves its partition, so that the topic that replaces it has a lower leader epoch. */
async function movedTopic(context: ClientContext): Promise<Topic> {
  const topic = await Topic.create(context);
  await topic.moveTo(topic.brokers[1]);
  return topic;
}

/** Makes all brokers unreachable for a while, and runs `meanwhile` during that outage. */
async function outage(
  { axis, client, proxy }: ClientContext,
  meanwhile: () => Promise<unknown>,
): Promise<void> {
  const end = proxy.beginOutage(axis.connections === 'closed' ? 'close' : 'silence');
  await meanwhile();
  await client.sleep(outageMs);
  end();
}

export const outageCases: readonly ClientCase[] = [
  consumerCase({
    id: 'clients/topic-recreated-under-consumer',
    why: 'The topic is deleted, created again, and gets a record each second. Metadata shows the deletion, or does not.',
    checks: ['CLT-085', 'CLT-001'],
    axes: { deletion: ['seen', 'unseen'] },
    async run(context) {
      const { axis, proxy, subject } = context;
      // A consumer that sees the deletion may commit its old leader epoch to the new topic, so there the
      // epoch stays at 0.
      const topic = await (axis.deletion === 'unseen' ? movedTopic(context) : Topic.create(context));
      // The new topic will end far below the position of the consumer.
      await topic.write(100);
      const consumer = await Consumer.reading(context, topic, soon);
      // For an unseen deletion, the proxy holds the consumer's requests until the new topic exists.
      const gates = axis.deletion === 'unseen' ? [proxy.gate('Fetch'), proxy.gate('Metadata')] : [];
      await gates[0]?.reached(subject);
      const hasSeen = (): boolean =>
        proxy.sent('Metadata').some(({ outcome }) => errorsIn(outcome ?? null).length > 0);
      proxy.situation(answerTo('Fetch', 'Metadata'));
      await topic.recreate(() => subject.until(() => gates.length > 0 || hasSeen()));
      for (const gate of gates) gate.open();
      let nextMs = 0;
      await consumer.comesTo('CLT-085', 'deliver a record of the new topic', async () => {
        if (consumer.missing.length < topic.records.length) return true;
        if (performance.now() < nextMs) return false;
        nextMs = performance.now() + 1_000;
        await topic.write(1);
        return false;
      });
    },
  }),

  producerCase({
    id: 'clients/topic-recreated-under-producer',
    why: 'The topic is deleted and created again on another broker between two sends.',
    checks: ['CLT-086', 'CLT-002'],
    axes: { producer: ['plain', 'idempotent'] },
    async run(context) {
      const { axis, proxy } = context;
      const topic = await movedTopic(context);
      const producer = await Producer.writing(context, topic, {
        idempotent: axis.producer === 'idempotent',
      });
      await topic.recreate(async () => producer.forget());
      proxy.situation(answerTo('Produce', 'Metadata'));
      await producer.send(0, 0);
      await producer.continues('CLT-086');
    },
  }),

  consumerCase({
    id: 'clients/outage-under-consumer',
    why: 'No broker can be reached for twice the session timeout and the request timeout of the consumer.',
    checks: ['CLT-089', 'CLT-001'],
    features: ['consumer-timeouts'],
    axes: { connections },
    async run(context) {
      const topic = await Topic.create(context);
      const consumer = await Consumer.reading(context, topic, {
        sessionTimeoutMs: outageMs / 2,
        requestTimeoutMs: outageMs / 2 + 500,
      });
      await outage(context, () => topic.write(3));
      await consumer.continues('CLT-089');
      if (consumer.missing.length === 0)
        await consumer.comesTo('CLT-089', 'commit again', async () => {
          // A library may commit only after new records, and its first commit is refused.
          if (consumer.missing.length === 0) await topic.write(1);
          return (await consumer.committed()) > 3;
        });
    },
  }),

  producerCase({
    id: 'clients/outage-under-producer',
    why: 'No broker can be reached for longer than the delivery timeout of a record. Another record follows.',
    checks: ['CLT-090', 'CLT-002'],
    axes: { connections },
    async run(context) {
      const topic = await Topic.create(context);
      const producer = await Producer.writing(context, topic, {
        idempotent: true,
        requestTimeoutMs: 3_000,
        deliveryTimeoutMs: 5_000,
      });
      await outage(context, () => producer.send());
      await producer.results();
      // The first record after the outage may time out while the client still pauses between its connections.
      await producer.send();
      await producer.results();
      await producer.continues('CLT-090', await producer.send());
    },
  }),
];
