/**
 * A short run of `npm run test:mixed` in ZooKeeper mode: Apache Kafka and reference brokers in one cluster,
 * with either as controller.
 *
 * Shape   part of `npm run test:external`: the last line on standard error is the verdict. Exit 0 sound, 1 or
 *         2 not, 69 a tool is missing.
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
