/**
 * The example client as a subject: `ktck run 'client:node
 * conformance/other-subjects/client-cases/example/adapter.ts'`. It is a small client that meets every
 * requirement of the chapter on clients, so that each mutant of it breaks one.
 */
import { createInterface } from 'node:readline';
import { type ClientEvent, clientFeatures } from '../../../driver/subject/client-adapter.ts';
import { ExampleConsumer } from './consumer.ts';
import { ExampleProducer } from './producer.ts';

const events: ClientEvent[] = [];
/** Queues an event for the runner. */
const emit = (event: ClientEvent): void => void events.push(event);
let consumer: ExampleConsumer;
let producer: ExampleProducer;

const operations: Readonly<Record<string, (args: never) => unknown>> = {
  hello: () => ({
    protocol: 1,
    name: 'kafka-tck example client',
    version: '0.1.0',
    operations: Object.keys(operations),
    features: clientFeatures,
    settings: { consumer: { partitionMaxBytes: [1_000_000, 300] } },
  }),
  'consumer.open': (settings) => {
    consumer = new ExampleConsumer(settings, emit);
    consumer.run().catch(({ message }: Error) => emit({ event: 'ended', message }));
  },
  'consumer.seek': (targets) => consumer.seek(targets),
  'consumer.pause': () => consumer.setPaused(true),
  'consumer.resume': () => consumer.setPaused(false),
  'consumer.commit': () => consumer.commit(),
  'producer.open': (settings) => {
    producer = new ExampleProducer(settings, emit);
  },
  'producer.send': (sent) => producer.send(sent),
  'producer.transaction': (step) => producer.transaction(step),
  events: () => ({ events: events.splice(0) }),
};

createInterface({ input: process.stdin })
  .on('line', (line) => {
    const { id, operation, args } = JSON.parse(line);
    process.stdout.write(`${JSON.stringify({ id, ok: operations[operation]!(args as never) ?? {} })}\n`);
  })
  .on('close', () => process.exit());
