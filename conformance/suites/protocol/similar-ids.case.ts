/**
 * Stores a small number under an id, and expects that similar spellings, such as another letter case, do not
 * read or change it. Each of `kinds` says how one kind of id can hold a number; 0 means unknown.
 */
import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { findGroup, groupApis } from '../../testkit/groups/classic-group.ts';
import type { Member } from '../../testkit/groups/classic-member.ts';
import type { MemberOptions } from '../../testkit/groups/classic-requests.ts';
import { commitOrJoin, fetchOffset, offsetApis } from '../../testkit/groups/committed-offsets.ts';
import { consumerApis, openConsumersOnTopic, untilAssigned } from '../../testkit/groups/consumer-member.ts';
import { TransactionalProducer } from '../../testkit/producers/transactional-producer.ts';
import { retryUntilFinal, transactionApis } from '../../testkit/producers/transactions.ts';
import { asciiSpellings, compareNames, type KindOfName, textSpellings } from './compare-names.ts';

/** A member joins with the original name. A name is known if `ask` gets no error with it. */
const ofMember = (
  apis: KindOfName['apis'],
  optionsOf: (name: string) => MemberOptions,
  ask: (member: Member, name: string) => Promise<number>,
): KindOfName => ({
  spellings: asciiSpellings,
  apis: { ...groupApis, ...apis },
  isOnlyLookedUp: true,
  async open(context) {
    const group = await findGroup(context);
    let member: Member | undefined;
    return {
      async write(name) {
        [member] = await group.stable(optionsOf(name));
        return true;
      },
      read: async (name) => Number((await ask(member!, name)) === NONE),
    };
  },
});

const kinds: Readonly<Record<string, KindOfName>> = {
  'group-id': {
    spellings: textSpellings,
    apis: offsetApis,
    async open({ client, topicName }) {
      const topic = topicName();
      await client.createTopic(topic);
      return {
        write: async (id, value) =>
          (await commitOrJoin(client, id, [{ topic, offset: BigInt(value) }]))[0] === NONE,
        async read(id) {
          const { errorCode, committedOffset } = await fetchOffset(client, id, topic);
          return errorCode === NONE ? Math.max(0, Number(committedOffset)) : 0;
        },
        remove:
          client.versions('DeleteGroups') &&
          (async (id) => await client.call('DeleteGroups', { groupsNames: [id] })),
      };
    },
  },
  'transactional-id': {
    spellings: textSpellings,
    apis: transactionApis,
    // An id keeps its value for as long as its producer is not fenced.
    async open({ client, topicName }) {
      const topic = topicName();
      await client.createTopic(topic);
      const written = new Map<string, { producer: TransactionalProducer; value: number }>();
      return {
        async write(id, value) {
          const producer = new TransactionalProducer(client, id);
          const result = await retryUntilFinal(client, async () => await producer.tryInit());
          producer.take(result);
          written.set(id, { producer, value });
          return result.errorCode === NONE;
        },
        async read(id) {
          const { producer, value = 0 } = written.get(id) ?? {};
          if (!producer) return 0;
          const { errorCode } = await retryUntilFinal(client, async () => ({
            errorCode: await producer.tryAddOne(topic),
          }));
          if (errorCode !== NONE) return 0;
          await producer.end(false);
          return value;
        },
      };
    },
  },
  'instance-id': ofMember(
    { JoinGroup: 5, Heartbeat: 3 },
    (instanceId) => ({ instanceId }),
    async (member, groupInstanceId) => await member.heartbeat({ groupInstanceId }),
  ),
  'protocol-name': ofMember(
    { SyncGroup: 5 },
    (name) => ({ protocols: [{ name, metadata: new Uint8Array(0) }], protocolType: 'ktck' }),
    async (member, protocolName) => (await member.sync({}, { protocolName })).errorCode,
  ),
  'protocol-type': ofMember(
    { SyncGroup: 5 },
    (protocolType) => ({ protocolType }),
    async (member, protocolType) => (await member.sync({}, { protocolType })).errorCode,
  ),
  'member-id': {
    spellings: asciiSpellings,
    apis: { ...consumerApis, ConsumerGroupHeartbeat: 1 },
    isOnlyLookedUp: true,
    async open(context) {
      const [, member] = await openConsumersOnTopic(context, 1, 1);
      return {
        async write(id) {
          member!.begin(id);
          await untilAssigned(context, [member!], 1);
          return true;
        },
        read: async (memberId) => Number((await member!.beat({ memberId })).errorCode === NONE),
      };
    },
  },
};

export default defineCase({
  id: 'protocol/similar-ids',
  why: 'Applications whose ids a database takes as equal share their offsets, or fence each other.',
  checks: ['WIRE-024'],
  axes: { kind: Object.keys(kinds) },

  async run(context) {
    const kind = String(context.axis.kind);
    await compareNames(context, kind.replace('-', ' '), kinds[kind]!);
  },
});
