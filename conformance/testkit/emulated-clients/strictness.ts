/**
 * The flaws of a broker that only some clients fail on, with these clients.
 *
 * Source  the files that clients.ts names, and the real clients on brokers with these flaws; see
 *         tests/real-clients/features/oddities.ts.
 */
import type { ClientApi, ClientKey, KnownClient } from './clients.ts';

const failingOn = {
  'trailing bytes': ['sarama'],
  'a tag of another version': ['java', 'librdkafka'],
  'a wrong checksum': ['java', 'franz-go', 'sarama', 'kafka-python', 'aiokafka'],
  'a response to acks=0': ['java', 'librdkafka', 'kcat', 'sarama', 'kafka-python', 'aiokafka'],
  'null records': ['kafka-python'],
  'no end in an empty Fetch response': ['kcat'],
  'records at the high watermark': ['kafka-go'],
  'null configs': ['java'],
  'a marker without a value': ['sarama'],
  'a marker that is not transactional': ['franz-go'],
  'records with a read replica': ['librdkafka', 'kcat', 'franz-go'],
  'producer id −1': ['java', 'librdkafka', 'kcat', 'kafka-python', 'aiokafka'],
  'Produce v13 without topic ids': ['java'],
  'read_committed without ListOffsets v2': ['java', 'kafka-python', 'aiokafka'],
  'transactions without FindCoordinator v1': ['java', 'librdkafka', 'kcat', 'aiokafka'],
  'an unknown coordinator address': ['java', 'librdkafka', 'kcat', 'sarama', 'kafka-python', 'kafka-go'],
  'an unknown coordinator id': ['franz-go', 'aiokafka', 'kafkajs'],
  'another coordinator key': ['franz-go'],
  'members without subscriptions': [
    'java',
    'librdkafka',
    'kcat',
    'franz-go',
    'sarama',
    'kafka-python',
    'aiokafka',
    'kafka-go',
  ],
  'a member in TxnOffsetCommit below v3': ['java'],
  // As Kafka Streams does with exactly-once processing.
  'stable offsets without OffsetFetch v7': ['java'],
  'an unknown config source': ['java', 'kafka-python'],
  'another protocol type or name': ['java', 'kafka-python'],
} as const satisfies Record<string, readonly ClientKey[]>;

export type Flaw = keyof typeof failingOn;

export const failsOn = (client: KnownClient, flaw: Flaw): boolean =>
  failingOn[flaw].some((key) => key === client.key);

/** The clients that go on if the response does not name the topic and partition of the request. */
export const ignoringNames: Readonly<Partial<Record<ClientApi, readonly ClientKey[]>>> = {
  Produce: ['librdkafka', 'kcat', 'kafkajs', 'kafka-go'],
  Fetch: ['kafka-go'],
  ListOffsets: ['kafka-go'],
  AddPartitionsToTxn: ['kafkajs'],
  OffsetCommit: ['java', 'librdkafka', 'kcat', 'sarama', 'kafka-python', 'aiokafka', 'kafkajs', 'kafka-go'],
  OffsetFetch: ['java', 'kafka-python', 'aiokafka', 'kafka-go'],
  CreateTopics: ['franz-go', 'kafka-python', 'aiokafka', 'kafkajs', 'kafka-go'],
  DeleteTopics: ['franz-go', 'kafka-python', 'aiokafka', 'kafkajs', 'kafka-go'],
};
