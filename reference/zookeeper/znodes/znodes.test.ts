/**
 * Goal:   the data of Kafka's znodes is written byte for byte as Apache Kafka 3.9.2 writes it, read in all
 *         versions, and never throws.
 * Method: texts that Apache Kafka 3.9.2 wrote; older versions; and drawn damage.
 */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { wallMs } from '../../core/base/ids.ts';
import { uuidFromBase64 } from '../../core/protocol/uuid.ts';
import { decodeBroker, encodeBroker } from './broker.ts';
import { decodeConfig, decodeConfigChange, encodeConfig, encodeConfigChange } from './config.ts';
import {
  decodeClusterId,
  decodeController,
  decodeControllerEpoch,
  decodeFeatures,
  encodeClusterId,
  encodeController,
  encodeControllerEpoch,
  encodeFeatures,
} from './controller.ts';
import {
  decodeLogDirEvent,
  decodePartitions,
  decodeReassignments,
  encodeLogDirEvent,
  encodePartitions,
  encodeReassignments,
} from './notifications.ts';
import { decodeProducerIds, encodeProducerIds } from './producer-ids.ts';
import { decodePartitionState, decodeTopic, encodePartitionState, encodeTopic } from './topic.ts';

const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);
const text = (data: Uint8Array): string => new TextDecoder().decode(data);
const NOW = wallMs(1_700_000_000_000);
const TOPIC_ID = uuidFromBase64('AAECAwQFBgcICQoLDA0ODw')!;

const BROKER = {
  endpoints: [
    { name: 'PLAINTEXT', host: 'broker-1', port: 9092, securityProtocol: 0 },
    { name: 'INTERNAL', host: 'broker-1', port: 9093, securityProtocol: 0 },
  ],
  rack: undefined,
  features: new Map(),
};
const TOPIC = {
  topicId: TOPIC_ID,
  partitions: new Map([[0, { replicas: [2, 1, 3], addingReplicas: [1], removingReplicas: [3] }]]),
};
const STATE = { leader: 3, leaderEpoch: 3, isr: [3], isRecovering: true, controllerEpoch: 1 };
const PARTITIONS = [{ topic: 'orders', partition: 1 }];

test.each<[string, Uint8Array, (data: Uint8Array) => unknown, unknown]>([
  [
    '{"version":2,"brokerid":1,"timestamp":"1700000000000","kraftControllerEpoch":-1}',
    encodeController(1, NOW),
    decodeController,
    { brokerId: 1, kraftEpoch: -1 },
  ],
  ['7', encodeControllerEpoch(7), decodeControllerEpoch, 7],
  ['{"version":"1","id":"CLUSTER-ID"}', encodeClusterId('CLUSTER-ID'), decodeClusterId, 'CLUSTER-ID'],
  [
    '{"features":{},"version":2,"status":1}',
    encodeFeatures({ isEnabled: true, levels: new Map() }),
    decodeFeatures,
    { isEnabled: true, levels: new Map() },
  ],
  [
    '{"features":{},"listener_security_protocol_map":{"PLAINTEXT":"PLAINTEXT","INTERNAL":"PLAINTEXT"},"endpoints":["PLAINTEXT://broker-1:9092","INTERNAL://broker-1:9093"],"jmx_port":-1,"port":9092,"host":"broker-1","version":5,"timestamp":"1700000000000"}',
    encodeBroker(BROKER, NOW),
    decodeBroker,
    BROKER,
  ],
  [
    '{"partitions":{"0":[2,1,3]},"topic_id":"AAECAwQFBgcICQoLDA0ODw","adding_replicas":{"0":[1]},"removing_replicas":{"0":[3]},"version":3}',
    encodeTopic(TOPIC),
    decodeTopic,
    TOPIC,
  ],
  [
    '{"controller_epoch":1,"leader":3,"version":1,"leader_recovery_state":1,"leader_epoch":3,"isr":[3]}',
    encodePartitionState(STATE),
    decodePartitionState,
    STATE,
  ],
  [
    '{"version":1,"config":{"retention.ms":"86400000"}}',
    encodeConfig(new Map([['retention.ms', '86400000']])),
    decodeConfig,
    new Map([['retention.ms', '86400000']]),
  ],
  [
    '{"version":2,"entity_path":"topics/orders"}',
    encodeConfigChange('topics/orders'),
    decodeConfigChange,
    'topics/orders',
  ],
  [
    '{"version":1,"partitions":[{"topic":"orders","partition":1}]}',
    encodePartitions(PARTITIONS),
    decodePartitions,
    PARTITIONS,
  ],
  [
    '{"version":1,"partitions":[{"topic":"orders","partition":1,"replicas":[2,3]}]}',
    encodeReassignments([{ topic: 'orders', partition: 1, replicas: [2, 3] }]),
    decodeReassignments,
    [{ topic: 'orders', partition: 1, replicas: [2, 3] }],
  ],
  ['{"version":1,"broker":2,"event":1}', encodeLogDirEvent(2), decodeLogDirEvent, 2],
  [
    '{"version":1,"broker":2,"block_start":"0","block_end":"999"}',
    encodeProducerIds({ brokerId: 2, firstId: 0, length: 1000 }),
    decodeProducerIds,
    { brokerId: 2, firstId: 0, length: 1000 },
  ],
])('%s is written and read', (written, encoded, decode, value) => {
  expect(text(encoded)).toBe(written);
  expect(decode(encoded)).toEqual(value);
});

test.each<[string, (data: Uint8Array) => unknown, unknown]>([
  ['{"version":1,"brokerid":4,"timestamp":"1"}', decodeController, { brokerId: 4, kraftEpoch: -1 }],
  [
    '{"version":1,"host":"old","port":9092,"jmx_port":9999,"timestamp":"1"}',
    decodeBroker,
    { ...BROKER, endpoints: [{ name: 'PLAINTEXT', host: 'old', port: 9092, securityProtocol: 0 }] },
  ],
  [
    '{"version":3,"host":"a","port":1,"jmx_port":1,"timestamp":"1","endpoints":["SSL://[::1]:9093"],"rack":"dc1"}',
    decodeBroker,
    { ...BROKER, rack: 'dc1', endpoints: [{ name: 'SSL', host: '::1', port: 9093, securityProtocol: 1 }] },
  ],
  [
    '{"version":1,"partitions":{"0":[1]}}',
    decodeTopic,
    {
      topicId: undefined,
      partitions: new Map([[0, { replicas: [1], addingReplicas: [], removingReplicas: [] }]]),
    },
  ],
  [
    '{"version":1,"status":1,"features":{"f":{"min_version_level":1,"max_version_level":2}}}',
    decodeFeatures,
    { isEnabled: true, levels: new Map([['f', 2]]) },
  ],
  ['{"version":1,"entity_type":"topics","entity_name":"t"}', decodeConfigChange, 'topics/t'],
  ['{"version":1}', decodeConfig, new Map()],
])('%s of an older release is read', (written, decode, value) => {
  expect(decode(bytes(written))).toEqual(value);
});

const DECODERS = {
  decodeBroker,
  decodeClusterId,
  decodeConfig,
  decodeConfigChange,
  decodeController,
  decodeControllerEpoch,
  decodeFeatures,
  decodeLogDirEvent,
  decodePartitions,
  decodePartitionState,
  decodeProducerIds,
  decodeReassignments,
  decodeTopic,
};

test.each(Object.entries(DECODERS))('%s answers undefined for malformed data', (_, decode) => {
  for (const damaged of ['', 'null', '[]', '{', '"a"', '1.5', '\u0000'])
    expect(decode(bytes(damaged)), damaged).toBeUndefined();
  expect(decode(Uint8Array.of(0xff, 0xfe))).toBeUndefined();
});

test('no data makes a decoder throw', async () => {
  const fields = [
    'version',
    'partitions',
    'isr',
    'leader',
    'endpoints',
    'features',
    'config',
    'broker',
    'topic_id',
  ];
  const value = fc.oneof(
    fc.jsonValue(),
    fc.integer(),
    fc.constant([{ topic: 1 }]),
    fc.constant({ a: [null] }),
  );
  const record = fc.dictionary(fc.constantFrom(...fields), value);
  await fc.assert(
    fc.property(fc.constantFrom(...Object.values(DECODERS)), record, (decode, json) => {
      decode(bytes(JSON.stringify(json)));
    }),
  );
});
