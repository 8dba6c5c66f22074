/**
 * Cases for a client library in which a proxy makes brokers advertise the API versions of an older release.
 * The client must send each broker only versions that this broker has advertised.
 */
import { errorCodes } from '../../../../spec/protocol/errors.ts';
import { asList } from '../../../driver/client/destinations.ts';
import { apiNameOf, specifiedRange } from '../../../driver/subject/ranges.ts';
import type { Tree } from '../../../wire/tree.ts';
import { type ClientCase, type ClientContext, consumerCase, producerCase } from '../client-case.ts';
import { Consumer } from '../consumer.ts';
import { expectNone } from '../expect-none.ts';
import { Producer } from '../producer.ts';
import type { Call } from '../proxy/fault.ts';
import { answerTo } from '../situations.ts';
import { Topic } from '../topic.ts';

/** The highest versions of Apache Kafka 2.3, of the APIs that producers and consumers use. */
const ofRelease23: Readonly<Record<string, number>> = {
  Produce: 7,
  Fetch: 11,
  ListOffsets: 5,
  Metadata: 8,
  OffsetCommit: 7,
  OffsetFetch: 5,
  FindCoordinator: 2,
  JoinGroup: 5,
  Heartbeat: 3,
  LeaveGroup: 2,
  SyncGroup: 3,
  DescribeGroups: 3,
  ListGroups: 2,
  ApiVersions: 2,
  InitProducerId: 1,
  OffsetForLeaderEpoch: 3,
};

type Highest = (api: string) => number | undefined;

/** Answers ApiVersions as the real broker does, but without the versions that an older release lacks. */
async function asOlderBroker(call: Call, highest: Highest): Promise<Tree> {
  if (call.version > highest('ApiVersions')!)
    return { errorCode: errorCodes.UNSUPPORTED_VERSION, apiKeys: [] };
  const apiKeys = asList((await call.forward()).apiKeys).flatMap((row) => {
    const max = highest(apiNameOf(row.apiKey as number) ?? '') ?? -1;
    return max < (row.minVersion as number)
      ? []
      : [{ ...row, maxVersion: Math.min(max, row.maxVersion as number) }];
  });
  return { errorCode: 0, apiKeys };
}

/** Describes the requests to these brokers that such a release does not serve. */
const beyond = ({ proxy }: ClientContext, highest: Highest, nodes: readonly number[]): string[] =>
  proxy.exchanges
    .filter(
      ({ api, version, node }) =>
        api !== 'ApiVersions' && nodes.includes(node) && version > (highest(api) ?? -1),
    )
    .map(
      ({ api, version }) =>
        `it sent ${api} v${version}, and the broker had advertised up to v${highest(api)}`,
    );

/** The highest version of an API in Apache Kafka 2.3. */
const asRelease23: Highest = (api) => ofRelease23[api];
/** The highest version of an API in Apache Kafka 3.9. */
const asRelease39: Highest = (api) => specifiedRange(api, '3.9.2')?.max;
const unless = 'the client does not send ApiVersions';
const tooOld = 'the client does not work with brokers of this release';

/** Lets a consumer run until it has read and committed, or cannot. */
async function readAndCommit(context: ClientContext, topic: Topic): Promise<void> {
  const { subject, proxy } = context;
  await topic.write(3);
  const fetched = proxy.situation({ ...answerTo('Fetch'), unless: tooOld });
  await Consumer.open(context, topic);
  await subject.until(
    () => fetched.isReceived && proxy.sent('OffsetCommit').length > 0 && proxy.sent('Heartbeat').length > 0,
  );
}

export const versionCases: readonly ClientCase[] = [
  consumerCase({
    id: 'clients/older-broker',
    why: 'The brokers advertise the versions of Apache Kafka 2.3.',
    checks: ['CLT-003'],
    async run(context) {
      const { expect, proxy } = context;
      const topic = await Topic.create(context);
      proxy.on('ApiVersions', (call) => asOlderBroker(call, asRelease23), { unless });
      await readAndCommit(context, topic);
      expectNone(expect, 'CLT-003', beyond(context, asRelease23, topic.brokers));
    },
  }),

  producerCase({
    id: 'clients/older-broker-for-producer',
    why: 'The brokers of a producer advertise the versions of Apache Kafka 2.3.',
    checks: ['CLT-003'],
    async run(context) {
      const { expect, proxy } = context;
      const topic = await Topic.create(context);
      proxy.on('ApiVersions', (call) => asOlderBroker(call, asRelease23), { unless });
      proxy.situation({ ...answerTo('Produce'), unless: tooOld });
      const producer = await Producer.open(context, topic, { idempotent: true });
      await producer.send();
      await producer.results();
      expectNone(expect, 'CLT-003', beyond(context, asRelease23, topic.brokers));
    },
  }),

  consumerCase({
    id: 'clients/api-versions-refused',
    why: 'Apache Kafka 2.3 refuses ApiVersions from version 3 on, with an empty list.',
    checks: ['CLT-004', 'CLT-001'],
    async run(context) {
      const { proxy } = context;
      const topic = await Topic.create(context);
      proxy.on('ApiVersions', (call) => (call.version > 2 ? asOlderBroker(call, asRelease23) : undefined), {
        unless: 'the client sends ApiVersions only up to version 2',
      });
      proxy.on('ApiVersions', (call) => (call.version <= 2 ? asOlderBroker(call, asRelease23) : undefined), {
        isOptional: true,
      });
      await topic.write(3);
      const consumer = await Consumer.open(context, topic);
      await consumer.continues('CLT-004');
    },
  }),

  consumerCase({
    id: 'clients/rolling-upgrade',
    why: 'The first broker of the client is newer than the others.',
    checks: ['CLT-005'],
    async run(context) {
      const { expect, proxy } = context;
      const topic = await Topic.create(context);
      const older = topic.brokers.slice(0, 2);
      proxy.on(
        'ApiVersions',
        (call) => (older.includes(call.node) ? asOlderBroker(call, asRelease39) : undefined),
        { isOptional: true },
      );
      await readAndCommit(context, topic);
      expectNone(expect, 'CLT-005', beyond(context, asRelease39, older));
    },
  }),
];
