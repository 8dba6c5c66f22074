/** What a user's own case for a client library is made of. The package exports it as `clientKit`. */

export { asList } from '../../driver/client/destinations.ts';
export {
  type ClientCase,
  type ClientContext,
  consumerCase,
  producerCase,
  transactionCase,
} from './client-case.ts';
export { Consumer } from './consumer.ts';
export { expectNone, type Violation, violation } from './expect-none.ts';
export { faultTable as faults } from './fuzz/fault-table.ts';
export { Producer } from './producer.ts';
export { refusal, withPartitions, withRecords, withRows } from './proxy/answers.ts';
export type { Call, Fault, Reaction } from './proxy/fault.ts';
export type { BrokerProxy } from './proxy/proxy.ts';
export { answerTo, answerWith, batchAt } from './situations.ts';
export { Topic } from './topic.ts';
