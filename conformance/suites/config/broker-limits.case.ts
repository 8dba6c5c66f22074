import { defineCase } from '../../case.ts';
import { BROKER } from '../../testkit/admin/configs.ts';
import { expectLimits, fileAtLimits, type Trial, trialsAtLimits, trialsOf } from './limits.ts';

const mebibyte = 1_048_576;

/**
 * A trial is a change with validate_only. `trialsAtLimits` tries both limits and the numbers just outside
 * them; `trialsOf` takes the valid values, the invalid ones, and other settings of the same request. A thread
 * count may at most be halved or doubled: server.properties has 9 I/O, 4 cleaner and 4 network threads.
 */
const threads: readonly Trial[] = [
  ...trialsAtLimits('num.io.threads', 4, 18),
  ...trialsAtLimits('log.cleaner.threads', 2, 8),
];

const others: readonly Trial[] = [
  ...trialsAtLimits('num.network.threads', 2, 8),
  ...trialsAtLimits('background.threads', 5, 20),
  ...trialsAtLimits('num.replica.fetchers', 1, 2),
  ...trialsOf('max.connections', [1], [0]),
  ...trialsOf('max.connection.creation.rate', [1], [0]),
  ...trialsOf('listener.name.plaintext.max.connection.creation.rate', [1], ['fast']),
  ...trialsOf('ssl.keystore.type', [], ['JKS']),
  ...trialsOf('log.local.retention.ms', [-2, 999, 1_000], [-1, 1_001], { 'log.retention.ms': 1_000 }),
  ...trialsOf('log.local.retention.ms', [-1, 1_001], [-3], { 'log.retention.ms': -1 }),
  ...trialsOf('log.local.retention.ms', [5_400_000], [5_400_001]),
  ...trialsOf('log.local.retention.bytes', [-2, 0], [-1, 1], { 'log.retention.bytes': 0 }),
  ...trialsOf('log.local.retention.bytes', [-1, 1], [-3]),
];

/**
 * Values that depend on other settings: each of the 4 cleaner threads needs more than 1 MiB of the buffer.
 */
const combinations: readonly Trial[] = [
  ...trialsOf('log.cleaner.dedupe.buffer.size', [4 * (mebibyte + 1)], [4 * mebibyte + 3]),
  ...trialsOf('log.retention.ms', [-1, 1], [0]),
  ...trialsOf('max.connections.per.ip.overrides', ['127.0.0.1:5'], [''], { 'max.connections.per.ip': 0 }),
];

const overrides = trialsOf(
  'max.connections.per.ip.overrides',
  ['', '127.0.0.1:5,127.0.0.2:0'],
  ['127.0.0.1', '127.0.0.1:5,127.0.0.2:many'],
);

export default defineCase({
  id: 'config/broker-limits',
  why: 'An operator changes a running broker in the largest steps that it allows.',
  checks: ['CFG-025', 'CFG-029', 'CFG-040'],
  since: '3.9',
  apis: { IncrementalAlterConfigs: 0 },
  needs: ['config'],
  config: fileAtLimits,

  async run(context) {
    const broker = [BROKER, String(context.cluster.nodes[0])] as const;
    const refused = ['INVALID_REQUEST'];
    await expectLimits(context, 'CFG-025', broker, refused, threads);
    await expectLimits(context, 'CFG-029', broker, refused, combinations);
    await expectLimits(context, 'CFG-040', broker, refused, [...others, ...overrides]);
    const ofOneBroker = trialsOf('listener.security.protocol.map', [], ['PLAINTEXT:PLAINTEXT']);
    await expectLimits(context, 'CFG-040', [BROKER, ''], refused, ofOneBroker);
    await context.client.expectAlive();
  },
});
