import {
  CLUSTER_AUTHORIZATION_FAILED,
  INVALID_CONFIG,
  NONE,
  NOT_CONTROLLER,
  STALE_BROKER_EPOCH,
  UNKNOWN_SERVER_ERROR,
  UNSUPPORTED_VERSION,
} from '../../../spec/protocol/generated/error-codes.ts';
import type { BrokerHeartbeatRequest } from '../../../spec/protocol/generated/message-types.ts';
import { type CaseContext, defineCase } from '../../case.ts';
import type { Reply } from '../../driver/client/client.ts';
import { asList } from '../../driver/client/destinations.ts';
import { promised } from '../../driver/waits.ts';
import { SET, TOPIC } from '../../testkit/admin/configs.ts';
import { newTopic } from '../../testkit/admin/topics.ts';
import { firstErrorIn } from '../../testkit/cluster/no-effect.ts';
import { listedBrokers } from '../../testkit/cluster/replicas.ts';
import { uuidOf } from '../../testkit/peers/fake-broker.ts';
import { metadataRecord } from '../../testkit/peers/fake-metadata-log.ts';
import { FakeQuorum, withFakeQuorum } from '../../testkit/peers/fake-quorum.ts';
import type { Answer, Received } from '../../testkit/peers/fake-quorum-member.ts';
import { closeConnection } from '../../testkit/peers/fake-zk-broker.ts';
import { decodeRequest, encodeResponse } from '../../wire/request.ts';
import type { Tree } from '../../wire/tree.ts';

export default defineCase({
  id: 'membership/played-controller',
  why: 'Only a fake controller shows which requests a broker sends, and how it handles errors in the responses.',
  checks: ['REG-016', 'REG-019', 'REG-020', 'REG-021', 'REG-022'],
  ...withFakeQuorum,
  config: { ...withFakeQuorum.config, 'broker.heartbeat.interval.ms': '1000' },
  needs: ['listen'],

  async run(context) {
    // A fake controller becomes the leader of the quorum, so the real broker sends its requests there. The
    // case examines these requests and chooses the responses.
    const quorum = await FakeQuorum.join(context);
    await quorum.lead(quorum.voters[0]);
    quorum.log.append(quorum.epoch);
    quorum.highWatermark = quorum.log.end.endOffset;
    await sendHeartbeats(context, quorum);
    await forwardRequests(context, quorum);
    await createTopics(context, quorum);
    await askForProducerIds(context, quorum);
    await applyEarlierRecords(context, quorum);
  },
});

const brokerEpochIn = ({ log }: FakeQuorum, node: number): unknown =>
  log.records.findLast(({ name, fields }) => name === 'RegisterBrokerRecord' && fields.brokerId === node)
    ?.fields.brokerEpoch;

/**
 * The broker sends heartbeats at its interval, with the offset of the last committed record, not of an
 * uncommitted one.
 */
async function sendHeartbeats({ client, cluster, expect }: CaseContext, quorum: FakeQuorum): Promise<void> {
  const [controller] = quorum.voters;
  const applied = quorum.highWatermark - 1n;
  quorum.log.append(quorum.epoch);
  // All brokers send their heartbeats to this controller.
  const [node] = cluster.nodes as [number];
  const nextHeartbeat = async (offset?: bigint): Promise<Partial<BrokerHeartbeatRequest>> => {
    const isWanted = ({ body }: Received): boolean =>
      body.brokerId === node && (offset === undefined || body.currentMetadataOffset === offset);
    return (await quorum.next(controller, 'BrokerHeartbeat', isWanted))?.body ?? {};
  };
  await nextHeartbeat(applied);
  const { monotonicMs } = await client.now();
  // The case times five heartbeats, because the first ones may have been queued behind an unanswered one.
  for (let more = 0; more < 4; more++) await nextHeartbeat();
  const body = await nextHeartbeat();
  expect(
    'REG-019',
    {
      brokerId: body.brokerId,
      brokerEpoch: body.brokerEpoch,
      currentMetadataOffset: body.currentMetadataOffset,
      wantFence: body.wantFence,
      wantShutDown: body.wantShutDown,
    },
    'id, epoch, metadata offset, want_fence and want_shut_down while the last record is not committed',
  )
    .equals({
      brokerId: node,
      brokerEpoch: brokerEpochIn(quorum, node),
      currentMetadataOffset: applied,
      wantFence: false,
      wantShutDown: false,
    })
    .orStop();
  expect(
    'REG-019',
    (await client.now()).monotonicMs - monotonicMs,
    'milliseconds for five more heartbeats',
    'duration',
  ).atLeast(1_900);
}

const requestIn = ({ body }: Received): ReturnType<typeof decodeRequest> =>
  decodeRequest(body.requestData as Uint8Array);

/**
 * The response to an Envelope in which the controller refuses everything, with an error that the broker would
 * not return itself. `shift` is added to the correlation id.
 */
function refusalOf(envelope: Received, shift = 0): Tree {
  const { api, version, header, body } = requestIn(envelope);
  const errorCode = INVALID_CONFIG;
  const answer =
    api === 'CreateTopics'
      ? { topics: asList(body.topics).map(({ name = '' }) => ({ name, errorCode })) }
      : {
          responses: asList(body.resources).map(({ resourceType = 0, resourceName = '' }) => ({
            resourceType,
            resourceName,
            errorCode,
          })),
        };
  return {
    responseData: encodeResponse(api, version, answer, {
      correlationId: Number(header.correlationId) + shift,
    }),
  };
}

type Answering = (envelope: Received) => Answer;
const failure =
  (errorCode: number): Answering =>
  () => ({ errorCode, responseData: null });

/** The answers to the Envelopes of one request, and what the client gets. */
const outcomes: readonly (readonly [string, readonly Answering[], number | 'closed'])[] = [
  ['a response', [refusalOf], INVALID_CONFIG],
  ['NOT_CONTROLLER and then a response', [failure(NOT_CONTROLLER), refusalOf], INVALID_CONFIG],
  ['a closed connection and then a response', [() => closeConnection, refusalOf], INVALID_CONFIG],
  ['CLUSTER_AUTHORIZATION_FAILED', [failure(CLUSTER_AUTHORIZATION_FAILED)], UNKNOWN_SERVER_ERROR],
  ['a response to another request', [(envelope) => refusalOf(envelope, 1)], UNKNOWN_SERVER_ERROR],
  [
    'a response that is cut short',
    [(envelope) => ({ responseData: (refusalOf(envelope).responseData as Uint8Array).subarray(0, 8) })],
    UNKNOWN_SERVER_ERROR,
  ],
  ['UNSUPPORTED_VERSION', [failure(UNSUPPORTED_VERSION)], 'closed'],
];

const outcomeOf = (reply: Reply): unknown =>
  reply.kind === 'answer' ? firstErrorIn(reply.body) : reply.kind;

/** The broker forwards administrative requests unchanged, and handles each row of `outcomes`. */
async function forwardRequests(
  { client, cluster, expect, topicName }: CaseContext,
  quorum: FakeQuorum,
): Promise<void> {
  const [controller] = quorum.voters;
  const name = topicName();
  const resource = { resourceType: TOPIC, resourceName: name };
  const setting = { name: 'retention.ms', value: '1' };
  const requests = [
    ['CreateTopics', 5, { topics: [newTopic(name)], timeoutMs: 30_000, validateOnly: true }],
    [
      'IncrementalAlterConfigs',
      0,
      { resources: [{ ...resource, configs: [{ ...setting, configOperation: SET }] }], validateOnly: true },
    ],
    ['AlterConfigs', 1, { resources: [{ ...resource, configs: [setting] }], validateOnly: true }],
  ] as const;
  for (const [api, version, body] of requests) {
    for (const [what, answers, wanted] of outcomes) {
      const envelopes: Received[] = [];
      controller.answers = {
        Envelope: (envelope) => (answers[envelopes.push(envelope) - 1] ?? refusalOf)(envelope),
      };
      const connection = await client.connect(cluster.nodes[0]!);
      const correlationId = await connection.send(api, version, body);
      const outcome = outcomeOf(await quorum.replyOn(connection));
      expect('REG-016', outcome, `result of ${api} after ${what}`).equals(wanted).orStop();
      const sent = envelopes.map((envelope) => {
        const inner = requestIn(envelope);
        const address = (envelope.body.clientHostAddress as Uint8Array).join('.');
        return [inner.api, inner.version, inner.header.correlationId, inner.body.validateOnly, address];
      });
      expect(
        'REG-016',
        sent,
        'API, version, correlation id, validate_only and client address in each Envelope',
      ).equals(answers.map(() => [api, version, correlationId, true, '127.0.0.1']));
      await connection.close();
    }
  }
}

/** The broker creates a client's missing topic through an Envelope, and the offsets topic without one. */
async function createTopics(
  { client, cluster, expect, topicName }: CaseContext,
  quorum: FakeQuorum,
): Promise<void> {
  const [controller] = quorum.voters;
  const name = topicName('automatic');
  const created: string[] = [];
  const note = (how: string, { topics }: Tree): void =>
    void created.push(`${how} ${asList(topics)[0]?.name}`);
  controller.answers = {
    Envelope: (envelope) => {
      note('Envelope', requestIn(envelope).body);
      return refusalOf(envelope);
    },
    CreateTopics: ({ body }) => {
      note('CreateTopics', body);
      return {
        topics: asList(body.topics).map((topic) => ({ name: topic.name ?? '', errorCode: INVALID_CONFIG })),
      };
    },
  };
  const connection = await client.connect(cluster.nodes[0]!);
  await connection.send('Metadata', 9, { topics: [{ name }], allowAutoTopicCreation: true });
  await quorum.replyOn(connection);
  await quorum.waitFor(promised('REG-020', 'a request for the missing topic'), () => created.length > 0);
  await connection.send('FindCoordinator', 3, { key: 'a group', keyType: 0 });
  await quorum.replyOn(connection);
  await quorum.waitFor(promised('REG-020', 'a request for the offsets topic'), () => created.length > 1);
  expect('REG-020', created, 'requests for a missing topic and for a missing coordinator').equals([
    `Envelope ${name}`,
    'CreateTopics __consumer_offsets',
  ]);
}

/** The broker retries AllocateProducerIds, and gives out ids only from the blocks of successful responses. */
async function askForProducerIds(
  { client, cluster, expect }: CaseContext,
  quorum: FakeQuorum,
): Promise<void> {
  const [controller] = quorum.voters;
  const [node] = cluster.nodes as [number];
  const answers: readonly Answer[] = [
    { errorCode: STALE_BROKER_EPOCH, producerIdStart: 1_000n, producerIdLen: 1_000 },
    { errorCode: NOT_CONTROLLER, producerIdStart: 2_000n, producerIdLen: 1_000 },
    closeConnection,
    { producerIdStart: 7_000n, producerIdLen: 2 },
  ];
  const asked: Tree[] = [];
  controller.answers = {
    AllocateProducerIds: ({ body }) =>
      answers[asked.push(body) - 1] ?? {
        producerIdStart: BigInt(asked.length) * 10_000n,
        producerIdLen: 1_000,
      },
  };
  const connection = await client.connect(node);
  const ids: unknown[] = [];
  await quorum.waitFor(promised('REG-021', 'three producer ids'), async () => {
    await connection.send('InitProducerId', 1, { transactionalId: null, transactionTimeoutMs: 1_000 });
    const reply = await quorum.replyOn(connection);
    if (reply.kind === 'answer' && reply.body.errorCode === NONE) ids.push(reply.body.producerId);
    return ids.length === 3 || reply.kind !== 'answer';
  });
  expect(
    'REG-021',
    ids,
    'producer ids after three failures, a block of two ids and another one',
    'other',
  ).equals([7_000n, 7_001n, 50_000n]);
  expect(
    'REG-021',
    [asked[0]?.brokerId, asked[0]?.brokerEpoch],
    'id and epoch in AllocateProducerIds',
  ).equals([node, brokerEpochIn(quorum, node)]);
}

/**
 * The broker applies UnfenceBrokerRecord and FenceBrokerRecord, which controllers wrote before release 3.3.
 */
async function applyEarlierRecords({ client, expect }: CaseContext, quorum: FakeQuorum): Promise<void> {
  const { log } = quorum;
  const [id, epoch] = [80, log.end.endOffset];
  const { endPoints = [] } = log.records.find(({ name }) => name === 'RegisterBrokerRecord')?.fields ?? {};
  const registration = {
    brokerId: id,
    brokerEpoch: epoch,
    incarnationId: uuidOf('a process'),
    endPoints,
    rack: null,
    fenced: true,
  };
  log.append(quorum.epoch, metadataRecord('RegisterBrokerRecord', registration));
  for (const [name, isListed] of [
    ['UnfenceBrokerRecord', true],
    ['FenceBrokerRecord', false],
  ] as const) {
    log.append(quorum.epoch, metadataRecord(name, { id, epoch }));
    quorum.highWatermark = log.end.endOffset;
    const found = await quorum.eventually(
      async () => (await listedBrokers(client)).includes(id),
      (listed) => listed === isListed,
    );
    expect('REG-022', found, `whether Metadata lists the broker after ${name}`, 'cluster-state')
      .equals(isListed)
      .orStop();
  }
}
