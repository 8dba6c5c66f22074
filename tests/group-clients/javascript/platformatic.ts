/** A group member with @platformatic/kafka: commits after every record. */
import { Consumer, stringDeserializers } from '@platformatic/kafka';
import { member, SESSION_TIMEOUT_MS, show, whenAskedToLeave } from './member.ts';

const { servers, topic, groupId, instanceId } = member;
const consumer = new Consumer({
  clientId: 'member',
  groupId,
  bootstrapBrokers: servers,
  deserializers: stringDeserializers,
  maxWaitTime: 200,
  retries: 100,
  retryDelay: 100,
  ...(process.env.GROUP_PROTOCOL === 'consumer'
    ? { groupProtocol: 'consumer' as const }
    : { sessionTimeout: SESSION_TIMEOUT_MS, heartbeatInterval: 500 }),
  ...(instanceId === undefined ? {} : { groupInstanceId: instanceId }),
});
whenAskedToLeave(() => consumer.close(true));
const stream = await consumer.consume({
  topics: [topic],
  mode: 'committed',
  fallbackMode: 'earliest',
  autocommit: false,
});
for await (const { partition, offset, value, commit } of stream) {
  show(partition, offset, `${value}`);
  await commit();
}
