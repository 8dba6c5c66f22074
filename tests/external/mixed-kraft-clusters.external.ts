/**
 * A short run of `npm run test:mixed` in KRaft mode: brokers of Apache Kafka under reference controllers, the
 * reverse, and quorums of both.
 */
process.argv.splice(
  2,
  0,
  '--mode',
  'kraft',
  '--rounds',
  '2',
  '--records',
  '5000',
  '--moves',
  '2',
  '--kills',
  '4',
);
await import('../../tools/test-mixed.ts');
