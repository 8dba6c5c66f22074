/**
 * A short run of `npm run test:mixed` in ZooKeeper mode: Apache Kafka and reference brokers in one cluster,
 * with either as controller.
 */
process.argv.splice(
  2,
  0,
  '--mode',
  'zk',
  '--rounds',
  '2',
  '--records',
  '5000',
  '--moves',
  '2',
  '--kills',
  '2',
);
await import('../../tools/test-mixed.ts');
